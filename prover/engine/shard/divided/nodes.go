package divided

import (
	"rpp-node/prover/merkle"
	"rpp-node/prover/merkle/tree"
)

// CrownNodes returns the nodes [first, first+n) of one level of t, for use as the lowest level of a crown. The crown is
// the top of a Merkle tree, which a proof's coordinator builds on the subtrees of the shards (ranges of rows). The
// parameter width selects the level by its number of nodes. t must have a wider level.
//
// A tree can commit to matrices of different heights: the rows of a matrix of height 64 are mixed into the level with
// 64 nodes. A shard's subtree ends before that mixing, with the plain compression of two children. CrownNodes therefore
// compresses the children again instead of reading t's own nodes.
func CrownNodes(s merkle.Suite, t *tree.Tree, width, first, n int) []merkle.Digest {
	children := make([]tree.Node, 2*n)
	for i := range children {
		children[i] = tree.Node{Width: 2 * width, Index: 2*first + i}
	}
	nodes := make([]merkle.Digest, n)
	s.CompressPairs(nodes, t.Digests(children))
	return nodes
}
