package divided

import (
	"rpp-node/prover/merkle"
	"rpp-node/prover/merkle/tree"
)

// CrownNodes returns the nodes [first, first+n) of a tree's level of the given width, as the shards' subtrees would
// return them to the coordinator. The tree's own nodes may differ, because they also include the rows of any matrix
// whose height equals width. CrownNodes therefore compresses the children again. The tree must be wider than the level.
func CrownNodes(s merkle.Suite, t *tree.Tree, width, first, n int) []merkle.Digest {
	children := make([]tree.Node, 2*n)
	for i := range children {
		children[i] = tree.Node{Width: 2 * width, Index: 2*first + i}
	}
	nodes := make([]merkle.Digest, n)
	s.CompressPairs(nodes, t.Digests(children))
	return nodes
}
