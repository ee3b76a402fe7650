package leaderstate

import (
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/definition"
)

// recentJobsMax is the capacity of a recentByJob.
const recentJobsMax = 10_000

// recentByJob is a bounded map that evicts its oldest key when it is full. The zero value is ready for use. It keeps
// details of jobs that are available nowhere else: the scheduler forgets a job that has ended, and the Raft log omits
// purely diagnostic data. It also serves as the cache in jobPlans.
type recentByJob[V any] struct {
	values map[fsm.JobID]V
	order  []fsm.JobID // the keys in order of insertion, as a ring buffer
	next   int         // the index of the oldest key, once order is full
}

func (a *recentByJob[V]) add(id fsm.JobID, value V) {
	if a.values == nil {
		a.values = map[fsm.JobID]V{}
	}
	if _, known := a.values[id]; !known {
		if len(a.order) < recentJobsMax {
			a.order = append(a.order, id)
		} else {
			delete(a.values, a.order[a.next])
			a.order[a.next] = id
			a.next = (a.next + 1) % recentJobsMax
		}
	}
	a.values[id] = value
}

// Attempts returns how often a job, live or ended, was given to a device under this leader. It returns 0 if the job
// ended under another leader, or was evicted from t.attempts.
func (t *Term) Attempts(id fsm.JobID) int {
	if v, ok := t.Job(id); ok {
		return v.Attempts
	}
	return t.attempts.values[id]
}

// recordWitnessViolation remembers where a worker found a job's witness invalid, such as the table, row and constraint.
// The latest report wins, as it does for the job's failure reason. A location is dropped if its names are longer than
// any circuit allows. A report is ignored if its job is no longer active (in t.acceptIndexes).
func (t *Term) recordWitnessViolation(id fsm.JobID, r *internalv1.PartReport) {
	if r.Outcome != internalv1.Outcome_OUTCOME_INVALID_WITNESS || t.acceptIndexes[id] == 0 {
		return
	}
	var kept *fsm.Violation
	if v := r.Violation; v != nil && max(len(v.Table), len(v.Bus)) <= definition.MaxNameBytes {
		kept = &fsm.Violation{Table: v.Table, Row: v.Row, Constraint: v.Constraint, Unbalanced: v.Unbalanced, Bus: v.Bus}
	}
	t.violations.add(id, kept)
}

// withViolation upgrades the failure of a job with an invalid witness to a FailInvalid command, which includes the
// recorded location. It returns c unchanged for other failures, if no location is known, or if the cluster's log
// version does not have that command.
func (t *Term) withViolation(c *fsm.FailJob) fsm.Command {
	v, allowed := t.violations.values[c.Job], false
	t.cfg.State.View(func(s *fsm.State) { allowed = s.CheckLogVersion(&fsm.FailInvalid{}) == nil })
	if v == nil || !allowed || c.Code != fault.CodeInvalidWitness {
		return c
	}
	return &fsm.FailInvalid{FailJob: *c, Violation: *v}
}
