// Package separator builds the domain separators of Plonky3 0.8 (docs/internals/protocol.md). A separator
// names a protocol, lists the steps of its run, and carries the numbers that fix its shape. The
// transcript absorbs the separator before the run. The steps themselves absorb nothing.
//
// Packages system and fri call it, for the prover and the verifier alike. It starts no goroutines.
package separator
