// Package tree implements the reference chain's Merkle tree. The tree has a fixed depth, its inner
// nodes are gadget.Node, and its leaves are digests made by gadget.Hash. A leaf that was never set
// is Hash(EmptyLeaf).
//
// Witnesses get their Merkle paths from this package. Package prover/circuit/gadget/path proves
// those paths in a circuit.
//
// This package imports prover/circuit/gadget for the native digest type and hash functions, which
// are defined next to the tables that prove them. The chain and the circuits therefore hash in the
// same way. Those functions are public API, so they stay in that package.
//
// A Tree is not safe for concurrent use. Parallel work runs in a gadget.Loop.
package tree
