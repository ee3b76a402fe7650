package sim

import (
	"context"
	"time"

	"rpp-node/cluster/internal/workerstate"
)

// A helper that is stopped ends its step first. If its worker kills it instead, it loses its traces and its results.

// displacedGrace is how long a helper may try to end its step although another part waits for its device.
const displacedGrace = 200 * time.Millisecond

// beginLastStep returns how long the device of a helper that has just been stopped will still run.
func (m *member) beginLastStep() time.Duration {
	m.slot.stopping = m
	m.limitLastStep()
	if m.hang.kind != notHung {
		return max(m.group.w.swarm.healAt-m.group.w.now, 0)
	}
	return m.TaskLeft()
}

// limitLastStep checks the worker's state regularly for whether the helper may go on.
func (m *member) limitLastStep() {
	pulses := m.part.Pulses.Load()
	m.worker.after(workerstate.TakeoverWait, func() {
		if m.hang.kind != stopped && !m.slot.paused {
			m.part.Pulses.Add(1)
		}
		switch {
		case m.slot.stopping != m:
		case m.part.MayFinishStep(pulses):
			m.group.w.hit(seenLongLastStep)
			m.limitLastStep()
		default:
			m.kill()
		}
	})
}

// displace kills the stopped helpers whose devices other jobs wait for.
func (w *worker) displace() {
	for _, s := range w.slots {
		if m := s.stopping; m != nil && m.part.Device.OtherJobIsReady() {
			m.kill()
		}
	}
}

func (m *member) kill() {
	if m.slot.ends-m.group.w.now <= displacedGrace {
		return
	}
	m.group.w.hit(seenLostTraces)
	m.slot.stopping = nil
	m.slot.kept = keptWitness{}
	m.worker.plan(m.part, ending{took: displacedGrace, err: context.Canceled})
}

// endLastStep is called for every part that ends. A helper keeps its traces from the end of its step.
func (w *worker) endLastStep(p *workerstate.Part) {
	if s := w.slots[p.Device.Index]; s.stopping != nil && s.stopping.part == p {
		s.stopping.EndTask()
		s.stopping = nil
		s.kept.until = w.w.now + workerstate.TakeoverWait
	}
}
