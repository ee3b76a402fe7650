// Package stark is the STARK prover. It makes Plonky3's batch-STARK and uni-STARK proofs in formats
// 0.7 and 0.8, bit for bit (docs/internals/protocol.md).
//
// ProveOf is the only entry point for proving, and Prove is its instance for field.E. It acts as the coordinator of the
// stages of a proof: commit, lookup, quotient, open, reduce, fold, grind and
// query. It distributes the work on shards through a shard.Runner, which may use this process or
// several processes. It computes the crown itself, which is the part of the proof that is too small
// to divide into shards.
//
// A witness that violates the constraints is rejected halfway through the proof, when the
// constraints are checked at the out-of-domain point ζ.
//
// The bytes of a proof do not depend on the plan, the runner or the number of workers. NewKey makes
// a proving key, in which the preprocessed columns are committed once.
//
// Prove runs on the caller's goroutine. Kernels and grinding run on the device's workers.
package stark
