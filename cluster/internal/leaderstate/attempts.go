package leaderstate

import (
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/prover/definition"
)

// recentJobsMax bounds how many jobs that have ended are remembered.
const recentJobsMax = 10_000

// recentByJob remembers one fact about each of the latest jobs. The scheduler forgets a job that
// has ended, and the log does not hold what only people want to know.
type recentByJob[V any] struct {
	values map[fsm.JobID]V
	order  []fsm.JobID // a ring
	next   int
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

// Attempts tells how often a job was given to a device, whether it has ended or not; 0 if
// another leader saw its end.
func (t *Term) Attempts(id fsm.JobID) int {
	if v, ok := t.Job(id); ok {
		return v.Attempts
	}
	return t.attempts.values[id]
}

// recordViolation remembers the place in a report of an invalid witness. The latest such report counts, as it does
// for the job's reason. Names that no circuit can have are dropped.
func (t *Term) recordViolation(id fsm.JobID, r *internalv1.PartReport) {
	if r.Outcome != internalv1.Outcome_OUTCOME_INVALID_WITNESS || t.acceptIndexes[id] == 0 {
		return
	}
	var kept *fsm.Violation
	if v := r.Violation; v != nil && max(len(v.Table), len(v.Bus)) <= definition.MaxNameBytes {
		kept = &fsm.Violation{Table: v.Table, Row: v.Row, Constraint: v.Constraint, Unbalanced: v.Unbalanced, Bus: v.Bus}
	}
	t.violations.add(id, kept)
}

// withViolation adds the reported place to the verdict on an invalid witness, if the log has room for it.
func (t *Term) withViolation(c *fsm.FailJob) fsm.Command {
	v, allowed := t.violations.values[c.Job], false
	t.cfg.State.View(func(s *fsm.State) { allowed = s.CheckLogVersion(&fsm.FailInvalid{}) == nil })
	if v == nil || !allowed || c.Code != fault.CodeInvalidWitness {
		return c
	}
	return &fsm.FailInvalid{FailJob: *c, Violation: *v}
}
