package sim

import (
	"slices"

	"rpp-node/cluster/state/fsm"
)

// stuck counts accepted jobs that have not ended in time, and probes that have not been
// released.
func (w *world) stuck() (n int) {
	v := w.leading()
	if v == nil {
		w.violate("nobody leads")
		return len(w.requests)
	}
	for _, j := range v.state.LiveJobs() {
		n++
		view, known := v.term.Job(j.ID)
		w.violate("stuck: job %x of kind %d; the scheduler knows it: %v, %+v", j.ID[:4], w.spec(j.ID).kind, known, view)
	}
	if n > 0 && w.trace != nil {
		w.tracef("%+v", v.term.View())
	}
	for _, q := range w.requests {
		if !q.answered {
			n++
			w.violate("stuck: a submit of %s under %s has no answer", q.tenant, q.key)
			continue
		}
		if !q.neverGivesUp {
			continue
		}
		if j, ok := v.state.JobByIdempotencyKey(q.tenant, q.key); ok && !j.IsLive() && j.State != fsm.Released {
			n++
			w.violate("job %x was asked for after the faults, and is %s: %s", j.ID[:4], j.State, j.Reason)
		}
	}
	return n + w.stuckAggregations(v.state)
}

// checkAll holds all voters against each other and against what clients were told.
func (w *world) checkAll() (lost int) {
	if !w.level() {
		for _, v := range w.voters {
			w.violate("%s does not catch up: applied %d, log to %d", v.name, v.applied, v.log.last())
		}
	}
	var checked []fsm.Digest
	for _, v := range w.voters {
		w.oracle.compare(v, v.applied)
		if d := v.state.Digest(); !slices.Contains(checked, d) {
			checked = append(checked, d)
			if err := fsm.CheckInvariants(v.state); err != nil {
				w.violate("%s: %v", v.name, err)
			}
		}
	}
	for _, a := range w.oracle.acks {
		for _, v := range w.voters {
			if j, ok := v.state.JobByIdempotencyKey(a.tenant, a.key); (!ok || j.ID != a.job) && !w.oracle.forgotten[a.job] {
				lost++
				w.violate("lost: %s does not know job %x, accepted for %s under %s", v.name, a.job[:4], a.tenant, a.key)
				break
			}
		}
	}
	w.checkProofs()
	w.checkNotStored()
	return lost + w.lostAggregations()
}

// checkProofs says that every released proof and every registered circuit can still be read.
func (w *world) checkProofs() {
	w.voters[0].state.References(func(k fsm.ArtifactKind, d fsm.Digest) {
		for _, v := range w.voters {
			if _, err := v.disk.read(d); err == nil {
				return
			}
		}
		if k == fsm.ProofArtifact {
			w.violate("released proof %x is on no disk", d[:4])
		} else if k == fsm.CircuitArtifact {
			w.violate("blob %x of a registered circuit is on no disk", d[:4])
		}
	})
}
