// Package unistark contains only tests. They assemble Plonky3's single-table STARK (uni-stark;
// docs/internals/protocol.md §8, §9 and §11) and its polynomial commitment scheme from the components of this
// prover, and check those components against Plonky3's test vectors. The product makes its proofs
// with prover/engine/stark.
//
// The prover in these tests is written for readability: it processes one matrix at a time, and uses
// each formula as the protocol states it. Only the commitments, the NTTs and the transcripts come
// from the product. No package imports this one, and it starts no goroutines of its own.
package unistark
