package jobs

import (
	"context"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/keys"
)

// inputKind is the kind of the entries of a tree that are not nodes.
const inputKind = "input"

// tree lists the inputs and the nodes of an aggregation, each with the state of its job.
func (svc *Aggregations) tree(ctx context.Context, a *fsm.Aggregation, withSpecs bool) []*rppv1.TreeEntry {
	tree := make([]*rppv1.TreeEntry, 0, len(a.Inputs)+len(a.Nodes))
	for _, in := range a.Inputs {
		tree = append(tree, &rppv1.TreeEntry{Kind: inputKind, Loose: in.Loose})
	}
	for _, n := range a.Nodes {
		e := &rppv1.TreeEntry{Kind: n.Kind.String()}
		for _, child := range n.Children {
			e.Children = append(e.Children, uint32(child))
		}
		tree = append(tree, e)
	}
	jobs := make([]*fsm.Job, len(tree))
	svc.Machine.View(func(s *fsm.State) {
		for place := range jobs {
			jobs[place], _ = s.Job(a.JobAt(place))
		}
	})
	for place, e := range tree {
		e.Job = optionalID(a.JobAt(place))
		j := jobs[place]
		if j == nil || !j.IsKnownTo(a.Tenant) { // another tenant may have submitted the job again after it had expired
			continue
		}
		m := svc.Jobs.StateMessage(ctx, j)
		e.State, e.Device, e.AcceptedMs, e.FinishedMs, e.Attempts = m.State, m.Device, m.AcceptedMs, m.FinishedMs, m.Attempts
		if e.Kind != inputKind {
			continue
		}
		shown, _ := keys.Shown(j.VariantID)
		e.Family, e.Variant = shown.Family, shown.Variant
		if withSpecs {
			e.Spec = j.Spec
		}
	}
	tree[len(tree)-1].Job = a.Root[:]
	return tree
}
