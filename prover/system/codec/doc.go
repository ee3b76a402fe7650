// Package codec defines the proof data structure and its binary encoding. The encoding is bit for
// bit that of Plonky3's BatchProof or uni-stark Proof, version 0.7 or 0.8, in postcard 1.x
// (docs/formats/proof.md).
//
// The decoder allocates no more than the remaining input could contain. It rejects field elements
// that are not below the modulus, over-long length encodings and trailing bytes, so each accepted
// input is the unique encoding of its result. The verifier, not the decoder, checks that the
// lengths match the circuit.
//
// The package starts no goroutines.
package codec
