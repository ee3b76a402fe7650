// Package air describes circuits as data, in the form of an algebraic intermediate representation
// (AIR). A circuit has tables of columns, a graph of expressions over two adjacent rows,
// constraints that must evaluate to zero, and bus interactions that must balance. The prover, the
// verifier, the keys and the rpp-circuit-1 files all use this form.
//
// A circuit is made by a Builder (see prover/circuit) or decoded from a file (prover/definition/interop). It
// is validated once, and all later code trusts it. Four evaluators interpret the graph:
//
//   - EvalPointOf evaluates it at one point of the extension field, for the verifier.
//   - Program compiles it to register code and runs on blocks of columns, for Check and for trace
//     generation.
//   - Package prover/air/packet compiles it for packets of committed rows, for the prover.
//   - Check evaluates it on a whole trace, and reports what is wrong with a witness and where.
//
// The degrees of nodes follow Plonky3's symbolic expressions (air/src/symbolic), including constant
// folding, because they determine the number of quotient chunks in a proof.
//
// The package starts no goroutines. A validated Circuit is immutable and safe to share.
package air
