package leader

import (
	"errors"
	"runtime"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/leader/leaderstate"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobplan"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/prover/aggregate"
	"rpp-node/prover/circuit/bundle"
	"rpp-node/prover/definition/spec"
)

var nodeKinds = map[aggregate.Kind]fsm.NodeKind{
	aggregate.Lift: fsm.LiftNode, aggregate.Join: fsm.JoinNode, aggregate.Adopt: fsm.AdoptNode, aggregate.Seal: fsm.SealNode,
}

// nodePlanner keeps the few lists of plans that all nodes share.
var nodePlanner jobplan.BuiltInPlanner

// planTree plans an aggregation from the specs of its inputs. An error names the input that is at fault.
func planTree(set *aggregate.Set, l *fsm.AggregationLayout, specs [][]byte) (*leaderstate.Tree, error) {
	inputs := make([]aggregate.JobInput, len(specs))
	for i, encoded := range specs {
		sp, err := spec.Decode(encoded)
		if err != nil {
			return nil, fault.New(fault.CodeAggregateInput, "%s: %w", l.DescribePosition(i, l.Inputs[i].Job), err)
		}
		inputs[i] = aggregate.JobInput{Spec: sp, Loose: l.Inputs[i].Loose}
	}
	plan, err := set.PlanJobs(inputs, l.Seal)
	if bad, ok := errors.AsType[*bundle.ChildError](err); ok {
		why := fault.Of(jobspec.AggregateError(bad.Err))
		named := fault.New(why.Code, "%s: %s", l.DescribePosition(bad.Child-1, l.Inputs[bad.Child-1].Job), why.Message)
		if named.Remedy = why.Remedy; why.Code == fault.CodeLink && l.OntoHead {
			named.Remedy += "; if the chain has replaced a block of the history, first run 'rpp-node validator histories rewind'"
		}
		return nil, named
	} else if err != nil {
		return nil, jobspec.AggregateError(err)
	}
	tree := &leaderstate.Tree{Root: fsm.JobID(plan.Root), Leaves: plan.Record.Count}
	for _, job := range plan.Jobs {
		n, err := planNode(set, job, l.Class)
		if err != nil {
			return nil, jobspec.AggregateError(err)
		}
		tree.Nodes = append(tree.Nodes, n)
	}
	return tree, nil
}

func planNode(set *aggregate.Set, job aggregate.Job, class uint8) (leaderstate.TreeNode, error) {
	sp := job.Spec
	cost, err := set.Cost(sp, runtime.GOMAXPROCS(0))
	n := leaderstate.TreeNode{
		TreeNode: fsm.TreeNode{Kind: nodeKinds[job.Kind]},
		Statement: fsm.Statement{
			Spec: sp.Encode(), Fingerprint: sp.Fingerprint,
			VariantID: fsm.VariantID{Family: sp.Family, Variant: sp.Variant, Profile: sp.Profile, Hash: sp.Hash},
		},
		Demand: fsm.Demand{Class: class, Cells: cost.Cells, MemoryBytes: uint64(cost.PeakBytes)},
	}
	for _, place := range job.Children {
		n.Children = append(n.Children, uint16(place))
	}
	if err == nil {
		n.Plans, err = nodePlanner.Plans(sp)
	}
	return n, err
}
