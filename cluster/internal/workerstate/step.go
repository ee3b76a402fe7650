package workerstate

import (
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
)

// The leader must tell a stalled participant of a split proof from one that is merely slow (scheduler/stall.go). The
// device therefore counts its stages, results and pieces of keys. While it runs a part (its work on a job), the worker
// reports that count in each heartbeat. A step lasts until the count changes. It is unrelated to the named steps in
// timeline.go.
//
// A new leader has not seen the current step begin. So the heartbeat also says how old the step is, and whether it
// began before any helper had joined, in which case the leader allows it the time of one device working alone.
//
// Only open groups, which helpers can join while the proof runs, report steps.

// currentStep describes the step that is under way. SetSteps replaces it as a whole.
type currentStep struct {
	finishedCount uint64 // the number of steps that have ended
	startedAt     time.Time
	unaided       bool // no helper had joined when it began
}

// Steps returns the latest count from the part's device, or 0 if the group is not open.
func (p *Part) Steps() uint64 {
	if s := p.step.Load(); s != nil {
		return s.finishedCount
	}
	return 0
}

// SetSteps records the count from a progress message of the device. If the count has changed, a new step begins now.
// The goroutine that runs the part calls it without a lock.
func (p *Part) SetSteps(steps uint64, now time.Time) {
	if steps != p.Steps() {
		p.step.Store(&currentStep{finishedCount: steps, startedAt: now, unaided: len(p.Participants()) == 1})
	}
}

// describeStep adds the current step to a heartbeat.
//
// SteplessMs is the age of the step without pauses. The clock keeps only the sum of the part's pauses, so all of them
// are subtracted, even those of earlier steps. If the part began 25 s ago, the step began 15 s ago, and the pauses add
// up to 4 s, the age is 11 s.
func (p *Part) describeStep(m *internalv1.DeviceState, clock runClock, now time.Time) {
	if s := p.step.Load(); s != nil {
		m.Steps = s.finishedCount
		m.SteplessMs = max(clock.elapsed(now)-s.startedAt.Sub(clock.startedAt), 0).Milliseconds()
		m.StepUnaided = s.unaided
	} else if p.Group.GetOpen() { // There is no count yet, so the first step is as old as the part.
		m.SteplessMs = clock.elapsed(now).Milliseconds()
		m.StepUnaided = len(p.Group.Seats) == 1 // Seats lists the participants, including the coordinator.
	}
}
