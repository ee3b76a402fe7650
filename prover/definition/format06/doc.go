// Package format06 converts a proof from format 0.7 to the encoding of Plonky3 0.6 (docs/formats/proof.md).
//
// Both releases have one transcript. A proof of 0.6 has a whole Merkle path for each query, where 0.7 has one
// pruned multiproof for each tree, and it writes field elements as varints. The verifier computes every digest
// that a multiproof omits, so the conversion verifies the proof and takes note of those digests.
//
// Only the pipe protocol offers the conversion. Nothing stores or verifies a proof in this encoding.
package format06
