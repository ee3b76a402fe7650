package divided

import (
	"rpp-node/prover/merkle"
	"rpp-node/prover/merkle/tree"
)

// CrownNodes returns n nodes of a tree's level as shards end in them, which is before the rows of a matrix with that height are
// hashed into them. The tree must be wider than the level.
func CrownNodes(s merkle.Suite, t *tree.Tree, width, first, n int) []merkle.Digest {
	children := make([]tree.Node, 2*n)
	for i := range children {
		children[i] = tree.Node{Width: 2 * width, Index: 2*first + i}
	}
	nodes := make([]merkle.Digest, n)
	s.CompressPairs(nodes, t.Digests(children))
	return nodes
}
