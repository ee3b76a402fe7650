// Package validator defines the reference chain's validators and the data that they sign: a
// validator's record, the digest of a validator set, the message of a vote, and the signature leaf
// that each duty uses.
//
// The consensus family uses this package to prove quorums of votes. Other programs use it to
// compute the digests that consensus proofs name.
//
// This package imports prover/circuit/gadget for the native digest type and hash functions, which
// are defined next to the tables that prove them. The chain and the circuits therefore hash in the
// same way. Those functions are public API, so they stay in that package.
//
// All functions are pure and start no goroutines.
package validator
