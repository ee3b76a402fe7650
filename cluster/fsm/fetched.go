package fsm

import (
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/wire"
)

// A circuit that a tenant has registered can be evicted to stay within a quota, and its finished jobs and their proofs
// are then forgotten with it (see circuitevict.go). The state records which proofs have been fetched, so that an
// eviction never removes a proof before its tenant has downloaded it.

// NoteFetched records that a voter has sent the proofs of jobs of registered circuits to their tenants. Such a job may
// then be forgotten with its circuit (see needsCircuit). The command ignores a job for which AwaitsFetch is false.
type NoteFetched struct {
	Header
	Jobs []JobID
}

func (*NoteFetched) kind() kind { return kindNoteFetched }

func (c *NoteFetched) serialize(w *wire.Coder) {
	wire.List(w, &c.Jobs, MaxFetched, "jobs", func(id *JobID) { w.Fixed(id[:], "job") })
}

func (c *NoteFetched) apply(t *transition) *fault.Error {
	for _, id := range c.Jobs {
		if j := t.jobs[id]; j != nil && j.AwaitsFetch() {
			next := *j
			next.Fetched = true
			t.replaceJob(j, &next)
			t.emit(Event{Kind: JobChanged, Job: id, State: Released})
		}
	}
	return nil
}

// AwaitsFetch reports whether the job has a verified (released) proof of a registered circuit that its tenant has not
// fetched. Owner is empty unless the job's circuit is registered.
func (j *Job) AwaitsFetch() bool { return j.State == Released && j.Owner() != "" && !j.Fetched }

// canForgetEarly reports whether a finished job may be forgotten before its retention period ends, so that its circuit
// can be evicted. Its tenant must have fetched the proof, or must have had time to read why there is no proof.
func (s *State) canForgetEarly(j *Job) bool {
	if j.State == Released {
		return j.Fetched
	}
	return j.FinishedMS+FailureLifetime.Milliseconds() <= s.nowMS
}
