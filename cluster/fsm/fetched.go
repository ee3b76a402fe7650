package fsm

import (
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/wire"
)

// NoteFetched records that a voter has sent the proofs of jobs of registered circuits to their tenants.
// Such a job no longer protects its circuit from eviction. The command ignores every other job.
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

// AwaitsFetch reports whether the job has a proof of a registered circuit that its tenant has not fetched.
func (j *Job) AwaitsFetch() bool { return j.State == Released && j.Owner() != "" && !j.Fetched }

// canForgetEarly reports whether a finished job may be forgotten early, to make room for another circuit.
// Its tenant must have the proof, or must have had time to read why there is no proof.
func (s *State) canForgetEarly(j *Job) bool {
	if j.State == Released {
		return j.Fetched
	}
	return j.FinishedMS+FailureLifetime.Milliseconds() <= s.nowMS
}
