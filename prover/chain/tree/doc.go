// Package tree implements the reference chain's Merkle tree. The tree has a fixed depth, its inner
// nodes are native.Node, and its leaves are digests made by native.Hash. A leaf that was never set
// is Hash(EmptyLeaf).
//
// Witnesses get their Merkle paths from this package. Package prover/circuit/gadget/path proves
// those paths in a circuit.
//
// A Tree is not safe for concurrent use. Parallel work runs in a native.Loop.
package tree
