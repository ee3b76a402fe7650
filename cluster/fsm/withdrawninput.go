package fsm

import (
	"slices"

	"rpp-node/cluster/fault"
)

// The rules in this file keep an input out of an aggregate after its tenant or an operator has withdrawn it.

// checkInputsNotWithdrawn refuses the inputs that the tenant has cancelled, and those that contain a quarantined witness.
// The head of a history is exempt, because only a rewind can take a proof out of it.
func (s *State) checkInputsNotWithdrawn(l *Layout) *fault.Error {
	var tainted map[JobID]Digest
	for place := len(l.Inputs) - len(l.requested()); place < len(l.Inputs); place++ {
		j := s.jobs[l.Inputs[place].Job]
		if !j.IsWantedBy(l.Tenant) {
			return fault.New(fault.CodeChildFailed, "%s", l.blame(place, j.ViewFor(l.Tenant)))
		}
		witness := j.WitnessDigest
		if j.IsNode() {
			if tainted == nil {
				tainted = s.containing(s.WitnessQuarantined)
			}
			witness = tainted[j.ID]
		}
		if err := s.checkWitnessNotQuarantined(witness); err != nil {
			return fault.New(err.Code, "%s: %s", l.NamePlace(place, j.ID), err.Message)
		}
	}
	return nil
}

// containing returns the jobs whose proofs cover a chosen witness, each with such a witness. It follows
// only the jobs and the aggregations that have not expired.
func (s *State) containing(match func(Digest) bool) map[JobID]Digest {
	found := map[JobID]Digest{}
	for j := range s.all.jobs() {
		if j.HasWitness() && match(j.WitnessDigest) {
			found[j.ID] = j.WitnessDigest
		}
	}
	if len(found) == 0 {
		return found
	}
	for _, a := range s.aggregationsWhere(func(*Aggregation) bool { return true }) { // An input is older than its aggregation.
		for i, n := range a.Nodes {
			for _, place := range n.Children {
				if witness, ok := found[a.JobAt(int(place))]; ok && a.Jobs[i] != (JobID{}) {
					found[a.Jobs[i]] = witness
				}
			}
		}
	}
	return found
}

// HistoriesWith lists the histories whose heads are known to cover a witness.
func (s *State) HistoriesWith(witness Digest) []History {
	found := s.containing(func(d Digest) bool { return d == witness })
	return slices.DeleteFunc(s.Histories(""), func(h History) bool {
		_, covers := found[h.Head]
		return !covers
	})
}

// failWithdrawnAggregations fails the live aggregations of the tenants that have just withdrawn from a job.
func (t *transition) failWithdrawnAggregations(before, after *Job) {
	if t.logVersion() < TenantsVersion || !t.isPinned(after.ID) {
		return
	}
	t.failAggregations(func(a *Aggregation) (JobID, *fault.Error) {
		place := a.placeOf(after.ID)
		if place < 0 || !before.IsWantedBy(a.Tenant) || after.IsWantedBy(a.Tenant) {
			return JobID{}, nil
		}
		return after.ID, fault.New(fault.CodeChildFailed, "%s", a.blame(place, after.ViewFor(a.Tenant)))
	})
}

// failQuarantinedAggregations fails the live aggregations that have a released input with a quarantined witness.
func (t *transition) failQuarantinedAggregations() {
	if t.logVersion() < TenantsVersion {
		return
	}
	tainted := t.containing(t.WitnessQuarantined)
	t.failAggregations(func(a *Aggregation) (JobID, *fault.Error) {
		for place := len(a.Inputs) - len(a.requested()); place < len(a.Inputs); place++ {
			if id := a.JobAt(place); tainted[id] != (Digest{}) {
				return id, fault.New(fault.CodeQuarantined, "%s: witness %s is quarantined", a.NamePlace(place, id), tainted[id])
			}
		}
		return JobID{}, nil
	})
}

// failAggregations fails each live aggregation for which judge returns a culprit and an error.
func (t *transition) failAggregations(findCulprit func(*Aggregation) (JobID, *fault.Error)) {
	for _, listed := range t.LiveAggregations() {
		a := t.aggregations[listed.ID] // The end of an earlier aggregation may have ended this aggregation.
		if a == nil || !a.IsLive() {
			continue
		}
		if culprit, err := findCulprit(a); err != nil {
			t.endAggregation(a.failing(err.Code, err.Message, culprit), Failed)
		}
	}
}
