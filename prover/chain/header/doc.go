// Package header implements the reference chain's permanent record of its block headers. The record
// is an accumulator: a Merkle tree of fixed depth whose leaf for each slot is the anchor of the
// header made in that slot. An anchor binds a header to its chain and its time. Time is the chain's
// time in the form that circuits use.
//
// The uptime family uses this package, because its heartbeats sign anchors. A program that
// maintains the accumulator uses it to compute the root that uptime proofs name.
//
// An Accumulator is not safe for concurrent use. The other types are plain values. The package
// starts no goroutines.
package header
