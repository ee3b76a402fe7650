// Package vrf implements the validators' verifiable random function (VRF), the index-based VRF of
// Esgin et al. (ePrint 2022/993). A key is a Merkle tree over one secret for each round of each
// slot of an epoch.
//
//	commitment = Hash(VRFCommitment, secret), leaf 7·slot + round of a tree of depth 14
//	input      = Hash(VRFInput, randomness, slot, round)
//	output     = Hash(VRFOutput, secret, input)
//
// An output is unique: the root fixes the secret, and the slot, the round and the epoch's
// randomness fix the input. Others cannot predict the output before the secret is revealed. The
// validator cannot choose the output, provided that its root was registered before the randomness
// was known. A revealed secret has no other use.
//
// Validators use this package, and so does the consensus family, which checks VRF outputs in a
// circuit.
//
// Keys are immutable, and the package starts no goroutines.
package vrf
