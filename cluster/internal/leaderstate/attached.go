package leaderstate

import (
	"slices"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/jobspec"
	"rpp-node/scheduler"
)

// CallerPresent records that a caller of an attached job is present, and lets that caller feed the job's next lease.
// It does nothing for other jobs. Presence is not replicated, because callers repeat the call to every leader.
func (t *Term) CallerPresent(id fsm.JobID, caller fsm.NodeID) {
	if j := t.job(id); j == nil || jobspec.KindOfJob(&j.Statement).Witness != jobspec.FromCaller {
		return
	}
	if t.syncJob(id); t.acceptIndexes[id] == 0 { // the caller can know of the acceptance before this term does
		return
	}
	callers := append(slices.DeleteFunc(t.callers[id], func(c fsm.NodeID) bool { return c == caller }), caller)
	t.callers[id] = callers[max(len(callers)-feedersMax, 0):]
	t.step(scheduler.CallerSeen{Job: scheduler.JobID(id)})
}

// Feed says where the witness of an attached job must go. It is nil unless a lease waits for the witness.
func (t *Term) Feed(id fsm.JobID) *rppv1.Feed {
	v, _ := t.Job(id)
	if v.UnfedOn == "" {
		return nil
	}
	node := t.nodeOf(v.UnfedOn)
	f := &rppv1.Feed{Worker: string(v.UnfedOn), Node: node[:], Term: v.Unfed.Term, Sequence: v.Unfed.Sequence}
	if t.cfg.OutboundOnly == nil || !t.cfg.OutboundOnly(node) {
		t.cfg.State.View(func(s *fsm.State) { f.Address = s.APIAddress(node) })
	}
	return f
}
