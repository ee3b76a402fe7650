// Package stark makes proofs: Plonky3's batch-STARK and uni-STARK in the formats of 0.7 and
// 0.8, bit for bit (docs/protocol.md). Prove is the one prove function: it conducts
// the stages of a proof (commit, lookup, quotient, open, reduce, fold, grind, query) over
// shards, through a shard.Runner that may be this process or many, and makes what is too
// small to cut, the crown, itself.
//
// A witness that breaks the circuit is refused halfway, by what the proof says at ζ.
//
// The proof's bytes do not depend on the plan, the runner or the number of workers.
// Proving keys (preprocessed columns committed once) are made by NewKey.
//
// Prove runs on the caller's goroutine; kernels and grinding use the device's workers.
package stark
