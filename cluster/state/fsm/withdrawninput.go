package fsm

import (
	"slices"

	"rpp-node/cluster/fault"
)

// An aggregation combines the proofs of its input jobs into one proof, through a tree of further jobs called nodes.
// That proof "covers" the witnesses of all inputs. A history is a named aggregate proof that grows by appending, and
// its head is the job with the latest proof. A position is an index into the inputs followed by the nodes.
//
// The rules in this file keep an input out of an aggregation after it was withdrawn, either because its tenant no
// longer wants the job or because an operator has quarantined a witness that it covers.

// checkInputsNotWithdrawn refuses the inputs to which the tenant has no active subscription, and those that cover a
// quarantined witness. When the first input is the head of a history, it is exempt, because only RewindHistory can take
// a proof out of a history.
func (s *State) checkInputsNotWithdrawn(l *AggregationLayout) *fault.Error {
	var quarantinedWitnessOf map[JobID]Digest // computed only if needed, because that can scan all jobs
	// The loop starts at 1 if the first input is a history's head, and otherwise at 0.
	for position := len(l.Inputs) - len(l.requestedInputs()); position < len(l.Inputs); position++ {
		j := s.jobs[l.Inputs[position].Job]
		if !j.IsWantedBy(l.Tenant) {
			return fault.New(fault.CodeChildFailed, "%s", l.describeFailure(position, j.ViewFor(l.Tenant)))
		}
		witness := j.WitnessDigest
		if j.IsNode() { // The input is the result of an earlier aggregation, and has no witness of its own.
			if quarantinedWitnessOf == nil {
				quarantinedWitnessOf = s.jobsCoveringQuarantinedWitness()
			}
			witness = quarantinedWitnessOf[j.ID]
		}
		if err := s.checkWitnessNotQuarantined(witness); err != nil {
			return fault.New(err.Code, "%s: %s", l.DescribePosition(position, j.ID), err.Message)
		}
	}
	return nil
}

// jobsCoveringQuarantinedWitness reads no job unless some witness is quarantined. Its result is never nil.
func (s *State) jobsCoveringQuarantinedWitness() map[JobID]Digest {
	for _, q := range s.quarantine { // The result does not depend on the map's order.
		if q.Kind == QuarantinedWitness {
			return s.jobsCoveringWitness(s.WitnessQuarantined)
		}
	}
	return map[JobID]Digest{}
}

// jobsCoveringWitness finds the jobs that cover a witness for which match returns true, and maps each job to one such
// witness. It can follow only the jobs and the aggregations that have not expired.
func (s *State) jobsCoveringWitness(match func(Digest) bool) map[JobID]Digest {
	found := map[JobID]Digest{}
	for j := range s.allJobs.jobs() {
		if j.HasWitness() && match(j.WitnessDigest) {
			found[j.ID] = j.WitnessDigest
		}
	}
	if len(found) == 0 {
		return found
	}
	// One pass is enough. Aggregations are listed oldest first, an input is older than its aggregation, and each node
	// is listed after its children.
	for _, a := range s.aggregationsWhere(func(*Aggregation) bool { return true }) {
		for i, n := range a.Nodes {
			for _, position := range n.Children {
				// a.Jobs[i] is the job of node i, or zero if the node has no job.
				if witness, ok := found[a.JobAt(int(position))]; ok && a.Jobs[i] != (JobID{}) {
					found[a.Jobs[i]] = witness
				}
			}
		}
	}
	return found
}

// HistoriesCovering lists the histories whose heads are known to cover a witness.
func (s *State) HistoriesCovering(witness Digest) []History {
	found := s.jobsCoveringWitness(func(d Digest) bool { return d == witness })
	return slices.DeleteFunc(s.Histories(""), func(h History) bool {
		_, covers := found[h.Head]
		return !covers
	})
}

// failWithdrawnAggregations fails the live aggregations that need a job, if their tenant has just withdrawn from that
// job. before and after are the job's records before and after the withdrawal.
func (t *transition) failWithdrawnAggregations(before, after *Job) {
	if t.logVersion() < TenantsVersion || !t.isPinned(after.ID) {
		return
	}
	t.failAggregations(func(a *Aggregation) (JobID, *fault.Error) {
		position := a.positionOf(after.ID)
		if position < 0 || !before.IsWantedBy(a.Tenant) || after.IsWantedBy(a.Tenant) {
			return JobID{}, nil
		}
		return after.ID, fault.New(fault.CodeChildFailed, "%s", a.describeFailure(position, after.ViewFor(a.Tenant)))
	})
}

// failQuarantinedAggregations fails the live aggregations that have a requested input which covers a quarantined
// witness.
func (t *transition) failQuarantinedAggregations() {
	if t.logVersion() < TenantsVersion {
		return
	}
	quarantinedWitnessOf := t.jobsCoveringQuarantinedWitness()
	t.failAggregations(func(a *Aggregation) (JobID, *fault.Error) {
		// As in checkInputsNotWithdrawn, a history's head is skipped.
		for position := len(a.Inputs) - len(a.requestedInputs()); position < len(a.Inputs); position++ {
			if id := a.JobAt(position); quarantinedWitnessOf[id] != (Digest{}) {
				return id, fault.New(fault.CodeQuarantined, "%s: witness %s is quarantined", a.DescribePosition(position, id), quarantinedWitnessOf[id])
			}
		}
		return JobID{}, nil
	})
}

// failAggregations fails each live aggregation for which findCulprit returns an error. findCulprit also returns the job
// that caused the failure.
func (t *transition) failAggregations(findCulprit func(*Aggregation) (JobID, *fault.Error)) {
	for _, listed := range t.LiveAggregations() {
		a := t.aggregations[listed.ID] // The end of an earlier aggregation may have ended this aggregation.
		if a == nil || !a.IsLive() {
			continue
		}
		if culprit, err := findCulprit(a); err != nil {
			t.endAggregation(a.withFailure(err.Code, err.Message, culprit), Failed)
		}
	}
}
