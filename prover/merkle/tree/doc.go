// Package tree builds the Merkle trees of package merkle, either whole or divided into shards. A
// shard is a complete subtree over a contiguous range of committed rows. The crown is the unsharded
// top of the tree, which is built from the digests of the shards. Build makes both, with different
// bounds.
//
// The prover and key derivation use this package. It starts no goroutines. The caller passes a For
// function, which runs a loop body over ranges on any number of CPU cores.
package tree
