package leaderstate

import (
	"rpp-node/cluster/fsm"
	"rpp-node/scheduler"
)

// Tree is the plan of an aggregation, with the job of each node. It follows from the aggregation's
// request and the specs of its inputs, so every leader with the same set plans the same tree.
type Tree struct {
	Nodes  []TreeNode // each node after its children
	Root   fsm.JobID
	Leaves uint32
}

// TreeNode is a node of a Tree.
type TreeNode struct {
	fsm.TreeNode
	fsm.Statement
	fsm.Demand
	Plans scheduler.Plans
}

// Fill enters the shape of the tree into the layout that it was planned for.
func (t *Tree) Fill(l *fsm.AggregationLayout) {
	l.Root, l.Leaves, l.Nodes = t.Root, t.Leaves, make([]fsm.TreeNode, len(t.Nodes))
	for i, n := range t.Nodes {
		l.Nodes[i] = n.TreeNode
	}
}
