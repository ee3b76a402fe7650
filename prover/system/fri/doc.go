// Package fri implements the FRI low-degree test and the polynomial commitment scheme that is built
// on it: the parameters, the folding schedule, the arithmetic of one fold, and verification
// (fri/src in Plonky3; docs/internals/protocol.md §7).
//
// Codewords are folded in bit-reversed order, with arities up to 2^MaxLogArity. When folding
// reaches the height of a shorter input, that input is multiplied by an unused power of the round's
// challenge and added to the codeword.
//
// The prover's side is in prover/engine/stark and prover/engine/shard, which call Schedule and FoldRows. The
// verifier folds the rows of all queries of a round with FoldRowsAt. The package starts no
// goroutines.
package fri
