package leaderstate

import (
	"fmt"
	"time"

	"rpp-node/cluster/internal/leader/majority"
	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

// This file has the means to observe a Term, which is the leader's state during one Raft term: hooks around its
// components, and checks for leaked state.

// Scheduler is the subset of scheduler.Scheduler that a Term uses. It is an interface so that Seams can wrap it.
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
	AddDecision(d scheduler.Decision)
	View() scheduler.View
	TakeDecisions() ([]scheduler.Decision, scheduler.Counters)
}

// Gather is the subset of majority.Gather, which collects the voters' receipts for a proof, that a Term uses.
type Gather interface {
	Next(now time.Time) ([]majority.Asking, time.Time)
	Signed(r fsm.Receipt) majority.Verdict
	Rejected(id fsm.NodeID, code string) majority.Verdict
	Failed(id fsm.NodeID, now time.Time)
	SetVoters(ids []fsm.NodeID)
	Verdict() majority.Verdict
	Receipts() []fsm.Receipt
	Rejection() (code, reason string)
}

// Seams holds optional hooks that wrap the components of a Term. The real leader uses them to record the cluster's
// load. The simulator uses them to check invariants and to inject bugs. A nil hook leaves its component unwrapped.
type Seams struct {
	Scheduler func(*scheduler.Scheduler) Scheduler
	Gather    func(*majority.Gather) Gather
}

func (s *Seams) scheduler(inner *scheduler.Scheduler) Scheduler {
	if s.Scheduler == nil {
		return inner
	}
	return s.Scheduler(inner)
}

func (s *Seams) gather(inner *majority.Gather) Gather {
	if s.Gather == nil {
		return inner
	}
	return s.Gather(inner)
}

// CheckInvariants returns an error if the term has leaked state, such as proofs or leases of jobs that are no longer in
// the scheduler. t.acceptIndexes has an entry for each job that the term knows, and t.parts has one for each lease.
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

// RetainedCounts returns the number of leases that the term tracks, and the number of reported proofs among which the
// scheduler has not chosen yet.
func (t *Term) RetainedCounts() (parts, proofs int) {
	for _, list := range t.receivedProofs {
		proofs += len(list)
	}
	return len(t.parts), proofs
}
