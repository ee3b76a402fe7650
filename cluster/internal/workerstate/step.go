package workerstate

import (
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
)

// In a split proof, a step ends whenever the device computes or receives a result. Heartbeats report the number of
// steps and the time since the last step, from which the leader detects a participant that has stalled. A part is
// one participant's work. Its steps here are only counted; the named steps in timeline.go are a separate list.

// currentStep is the step of a group's part that is under way.
type currentStep struct {
	finishedCount uint64 // the number of steps that have ended
	startedAt     time.Time
	unaided       bool // no helper had joined when it began
}

// Steps is the number of results that the part's device has computed or received. It is 0 unless the group is open,
// which means that helpers can join it while it runs.
func (p *Part) Steps() uint64 {
	if s := p.step.Load(); s != nil {
		return s.finishedCount
	}
	return 0
}

// SetSteps records the number that Steps returns. The goroutine that runs the part calls it without a lock.
func (p *Part) SetSteps(steps uint64, now time.Time) {
	if steps != p.Steps() {
		p.step.Store(&currentStep{finishedCount: steps, startedAt: now, unaided: len(p.Participants()) == 1})
	}
}

// describeStep adds the present step to a heartbeat. SteplessMs is the time since the last step ended, minus all pauses
// of the part, which are assumed to lie in the present step. StepUnaided says that the group had no helper when the step
// began.
func (p *Part) describeStep(m *internalv1.DeviceState, clock runClock, now time.Time) {
	if s := p.step.Load(); s != nil {
		m.Steps = s.finishedCount
		m.SteplessMs = max(clock.elapsed(now)-s.startedAt.Sub(clock.startedAt), 0).Milliseconds()
		m.StepUnaided = s.unaided
	} else if p.Group.GetOpen() { // Only an open group reports steps. Its first step is under way.
		m.SteplessMs = clock.elapsed(now).Milliseconds()
		m.StepUnaided = len(p.Group.Seats) == 1 // Seats lists the participants, including the coordinator.
	}
}
