package divided

import (
	"rpp-node/prover/merkle"
	"rpp-node/prover/merkle/tree"
)

// CrownNodes returns the nodes [first, first+n) of the level of t that has width nodes, for use as the lowest level of
// a crown. The crown is the top of a Merkle tree, which a proof's coordinator builds on the subtrees of the shards
// (ranges of rows). t must have a wider level.
//
// A shard's subtree ends with the plain compression of two children, whereas t's own node also includes the row of any
// matrix whose height equals width. CrownNodes therefore compresses the children again instead of reading that node.
func CrownNodes(s merkle.Suite, t *tree.Tree, width, first, n int) []merkle.Digest {
	children := make([]tree.Node, 2*n)
	for i := range children {
		children[i] = tree.Node{Width: 2 * width, Index: 2*first + i}
	}
	nodes := make([]merkle.Digest, n)
	s.CompressPairs(nodes, t.Digests(children))
	return nodes
}
