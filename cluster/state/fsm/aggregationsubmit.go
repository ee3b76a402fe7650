package fsm

import (
	"cmp"

	"rpp-node/cluster/fault"
)

// SubmitAggregation accepts an Aggregation, which combines the proofs of some jobs (the inputs) into one proof, through
// a tree of further jobs (the nodes). The aggregation is live until it ends, and is released if it ends with a verified
// proof. The leader first checks the request with PrepareAggregation, then plans the tree, and then proposes this
// command. A repeated request returns the existing aggregation, and revives (restarts) it if it has failed or was
// cancelled.
type SubmitAggregation struct {
	Header
	AggregationLayout
}

func (*SubmitAggregation) kind() kind { return kindSubmitAggregation }

func (c *SubmitAggregation) apply(t *transition) *fault.Error {
	if err := c.checkRequest(); err != nil {
		return err
	}
	id := c.ID()
	if a := t.liveOrReleased(id); a != nil {
		t.result.Aggregation, t.result.Existing = a, true
		return nil
	}
	inputs, err := t.admitAggregation(&c.AggregationLayout, id)
	if err != nil {
		return err
	}
	if err := cmp.Or(c.checkTree(), t.checkAggregationLimits(&c.AggregationLayout)); err != nil {
		return err
	}
	// Earlier log versions lack this rule, and their entries must be replayed without it.
	if t.logVersion() >= TenantsVersion {
		if err := t.checkInputsNotWithdrawn(&c.AggregationLayout); err != nil {
			return err
		}
	}
	a := &Aggregation{
		ID: id, AggregationLayout: c.AggregationLayout, Jobs: make([]JobID, len(c.Nodes)), Families: familiesOf(inputs),
		State: Accepted, AcceptedMS: t.nowMS, AcceptIndex: t.applied,
	}
	// An existing record is neither live nor released here, so this request revives it.
	if old := t.aggregations[id]; old != nil {
		a.RevivalCount = old.RevivalCount + 1
		t.result.Existing = true
	}
	t.setAggregation(a)
	t.beginAppend(a)       // This matters only if the aggregation appends to a History.
	t.releaseIfComplete(a) // Without nodes, the root is the only input, which may already be released.
	t.result.Aggregation = t.aggregations[id]
	t.trimOnAdmission()
	return nil
}

// PrepareAggregation is the leader's first step with a request, whose tree is not planned yet. If the request repeats a
// live or released aggregation, PrepareAggregation returns that aggregation. Otherwise it makes the checks that need no
// tree, and returns the inputs' specs (the encoded descriptions of what they prove). If the request appends to a
// History that has a head (the job of its latest aggregate), it modifies l to put that head in front of the inputs.
func (s *State) PrepareAggregation(l *AggregationLayout) (repeated *Aggregation, specs [][]byte, err *fault.Error) {
	if err := cmp.Or(s.CheckAggregatesEnabled(), l.checkRequest()); err != nil {
		return nil, nil, err
	}
	id := l.ID()
	if a := s.liveOrReleased(id); a != nil {
		return a, nil, nil
	}
	if h, _ := s.History(l.Tenant, l.History); h.Head != (JobID{}) {
		l.Inputs, l.OntoHead = append([]Input{{Job: h.Head}}, l.Inputs...), true
	}
	if _, err := s.admitAggregation(l, id); err != nil {
		return nil, nil, err
	}
	return nil, s.InputSpecs(l), cmp.Or(s.checkInputsNotWithdrawn(l), s.checkAggregationLimits(l))
}

// InputSpecs returns the specs of the inputs, whose jobs must exist, as those of a live aggregation do. The specs are
// shared, and must not be modified.
func (s *State) InputSpecs(l *AggregationLayout) [][]byte {
	specs := make([][]byte, len(l.Inputs))
	for i, in := range l.Inputs {
		specs[i] = s.jobs[in.Job].Spec
	}
	return specs
}

// liveOrReleased returns the aggregation with that ID if it is live or released, and nil otherwise.
func (s *State) liveOrReleased(id AggregationID) *Aggregation {
	if a := s.aggregations[id]; a != nil && (a.IsLive() || a.State == Released) {
		return a
	}
	return nil
}

// admitAggregation checks that the tenant may aggregate the inputs of l, and returns their jobs.
func (s *State) admitAggregation(l *AggregationLayout, id AggregationID) ([]*Job, *fault.Error) {
	if err := cmp.Or(s.checkIntakeOpen(l.Tenant), s.checkAppend(l, id)); err != nil {
		return nil, err
	}
	inputs := make([]*Job, len(l.Inputs))
	for i, in := range l.Inputs {
		j := s.jobs[in.Job]
		switch {
		case j == nil || !j.IsKnownTo(l.Tenant):
			return nil, fault.New(fault.CodeNoJob, "%s: tenant %s has no such job", l.DescribePosition(i, in.Job), l.Tenant)
		case j.IsRegistered():
			return nil, fault.New(fault.CodeAggregateInput, "%s: a proof of a registered circuit cannot be aggregated", l.DescribePosition(i, in.Job))
		case !j.IsLive() && j.State != Released:
			err := fault.New(fault.CodeChildFailed, "%s", l.describeFailure(i, j))
			if i == 0 && l.OntoHead { // The proof of the history's head was lost in a restore.
				err.Remedy = "remove the history, and start it again from a file of its head ('--onto FILE') or from its first proofs"
			}
			return nil, err
		}
		inputs[i] = j
	}
	return inputs, s.checkLeavesNotFrozen(familiesOf(inputs))
}

// checkAggregationLimits returns an error if adding l would exceed the tenant's or the cluster's limits on live
// aggregations. The limits bound their number, and their positions (inputs and nodes) in total. The root's proof also
// needs a place among the finished jobs.
func (s *State) checkAggregationLimits(l *AggregationLayout) *fault.Error {
	count, positions := 1, l.PositionCount()
	ownCount, ownPositions := count, positions
	for _, a := range s.LiveAggregations() {
		count++
		positions += a.PositionCount()
		if a.Tenant == l.Tenant {
			ownCount++
			ownPositions += a.PositionCount()
		}
	}
	switch {
	case ownCount > MaxTenantAggregations || ownPositions > maxTenantPositions:
		return fault.New(fault.CodeAggregateQuota, "tenant %s may have %d unfinished aggregations, with %d inputs and nodes in total",
			l.Tenant, MaxTenantAggregations, maxTenantPositions)
	case count > maxLiveAggregations || positions > maxLivePositions:
		return fault.New(fault.CodeAggregateQuota, "the cluster may have %d unfinished aggregations, with %d inputs and nodes in total",
			maxLiveAggregations, maxLivePositions)
	}
	return s.checkPlace(l.Tenant)
}
