package leaderstate

import (
	"fmt"
	"time"

	"rpp-node/cluster/fsm"
	"rpp-node/cluster/release"
	"rpp-node/scheduler"
)

// Scheduler is what a leader uses of scheduler.Scheduler.
type Scheduler interface {
	Step(now time.Time, e scheduler.Event) []scheduler.Action
	Admit(now time.Time, a scheduler.AdmissionRequest) scheduler.Verdict
	CheckAdmission(now time.Time, a scheduler.AdmissionRequest) scheduler.Verdict
	Need(a scheduler.AdmissionRequest) scheduler.Need
	Full(now time.Time, tenant string, c scheduler.Class) scheduler.Verdict
	Release(reservation uint64)
	Job(id scheduler.JobID) (scheduler.JobView, bool)
	PausedFor(preemptor scheduler.Fence) (scheduler.Fence, bool)
	TakeDeviceTime() []scheduler.DeviceTime
	View() scheduler.View
	TakeDecisions() ([]scheduler.Decision, scheduler.Counters)
}

// Gather is what a leader uses of release.Gather.
type Gather interface {
	Next(now time.Time) ([]release.Asking, time.Time)
	Signed(r fsm.Receipt) release.Verdict
	Rejected(id fsm.NodeID, code string) release.Verdict
	Failed(id fsm.NodeID, now time.Time)
	SetVoters(ids []fsm.NodeID)
	Verdict() release.Verdict
	Receipts() []fsm.Receipt
	Rejection() (code, reason string)
}

// Seams wrap the pieces of a term, for the record of the load, the simulator's oracle and its planted
// bugs. What is nil is taken as it is.
type Seams struct {
	Scheduler func(*scheduler.Scheduler) Scheduler
	Gather    func(*release.Gather) Gather
}

func (s *Seams) scheduler(inner *scheduler.Scheduler) Scheduler {
	if s.Scheduler == nil {
		return inner
	}
	return s.Scheduler(inner)
}

func (s *Seams) gather(inner *release.Gather) Gather {
	if s.Gather == nil {
		return inner
	}
	return s.Gather(inner)
}

// CheckInvariants says what the term keeps that nothing will ever need.
func (t *Term) CheckInvariants() error {
	for _, id := range sortedJobIDs(t.receivedProofs) {
		if n := len(t.receivedProofs[id]); n > receivedProofsMax || t.acceptIndexes[id] == 0 {
			return fmt.Errorf("%d proofs are kept for job %s (job known: %v)", n, id, t.acceptIndexes[id] != 0)
		}
	}
	if n := max(len(t.pendingReleases), len(t.timelines), len(t.audits), len(t.callers)); n > len(t.acceptIndexes) {
		return fmt.Errorf("%d proofs, timelines, audits or callers are kept for %d jobs", n, len(t.acceptIndexes))
	}
	if len(t.parts) > 0 && len(t.acceptIndexes) == 0 {
		return fmt.Errorf("%d parts are tracked, but there are no jobs", len(t.parts))
	}
	return nil
}

// RetainedCounts counts the leases that the term remembers, and the proofs that it has not settled.
func (t *Term) RetainedCounts() (parts, proofs int) {
	for _, list := range t.receivedProofs {
		proofs += len(list)
	}
	return len(t.parts), proofs
}
