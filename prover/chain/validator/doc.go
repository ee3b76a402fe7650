// Package validator defines the reference chain's validators and the data that they sign: a
// validator's record, the digest of a validator set, the message of a vote, and the signature leaf
// that each duty uses.
//
// The consensus family uses this package to prove quorums of votes. Other programs use it to
// compute the digests that consensus proofs name.
//
// All functions are pure and start no goroutines.
package validator
