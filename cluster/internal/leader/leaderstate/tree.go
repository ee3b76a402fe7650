package leaderstate

import (
	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler/costmodel"
)

// Tree is the plan of an aggregation, which combines several proofs into one by a tree of recursive proofs. The tree
// depends only on the aggregation's request and on what its inputs prove, so every leader with the same set of recursion
// programs (the circuits that verify other proofs) plans the same tree.
type Tree struct {
	Nodes  []TreeNode // each node after its children
	Root   fsm.JobID  // the job whose proof is the result of the aggregation
	Leaves uint32     // the number of original proofs that the result covers
}

// TreeNode is one recursive proof of a Tree: its place in the tree, the statement and the resource demand of its job,
// and the ways in which a device can prove it.
type TreeNode struct {
	fsm.TreeNode
	fsm.Statement
	fsm.Demand
	Plans costmodel.Plans
}

// Fill copies the root, the number of leaves and the structure of the tree into l, which is the aggregation's
// description for the Raft log. l must hold the request that the tree was planned for.
func (t *Tree) Fill(l *fsm.AggregationLayout) {
	l.Root, l.Leaves, l.Nodes = t.Root, t.Leaves, make([]fsm.TreeNode, len(t.Nodes))
	for i, n := range t.Nodes {
		l.Nodes[i] = n.TreeNode
	}
}
