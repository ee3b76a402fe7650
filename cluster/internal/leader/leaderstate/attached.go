package leaderstate

import (
	"slices"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/scheduler"
)

// The cluster does not store the witness of an attached job. The submitting program (the caller) stays connected, and
// sends the witness directly to the worker that gets the lease. That transfer is called a feed.

// CallerPresent records that a caller of an attached job is present, and lets that caller feed the job's next lease. It
// does nothing for other jobs. Presence is not replicated, because callers repeat the call to every leader.
func (t *Term) CallerPresent(id fsm.JobID, caller fsm.NodeID) {
	if j := t.replicatedJob(id); j == nil || jobspec.KindOfJob(&j.Statement).Witness != jobspec.FromCaller {
		return
	}
	// The caller can learn of the job's acceptance before StateChanged reports it to this term.
	t.syncJob(id)
	if t.acceptIndexes[id] == 0 { // The scheduler does not have the job.
		return
	}
	// Move the caller to the end of the list, and keep only the latest feedersMax callers.
	callers := append(slices.DeleteFunc(t.callers[id], func(c fsm.NodeID) bool { return c == caller }), caller)
	t.callers[id] = callers[max(len(callers)-feedersMax, 0):]
	t.step(scheduler.CallerSeen{Job: scheduler.JobID(id)})
}

// Feed returns the worker and the lease to which the caller must send the witness of an attached job. It returns nil
// unless a lease is waiting for the witness. The address is empty if the worker accepts no connections.
func (t *Term) Feed(id fsm.JobID) *rppv1.Feed {
	v, _ := t.Job(id)
	if v.UnfedOn == "" { // UnfedOn is the worker whose lease waits for the witness, and Unfed identifies that lease.
		return nil
	}
	node := t.nodeOf(v.UnfedOn)
	f := &rppv1.Feed{Worker: string(v.UnfedOn), Node: node[:], Term: v.Unfed.Term, Sequence: v.Unfed.Sequence}
	if t.cfg.OutboundOnly == nil || !t.cfg.OutboundOnly(node) {
		t.cfg.State.View(func(s *fsm.State) { f.Address = s.APIAddress(node) })
	}
	return f
}
