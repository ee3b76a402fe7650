// Package verifier checks whether a STARK proof is valid. It is small and imports none of the
// proving code. All structural data (tables, widths, heights, parameters and public values) comes
// from the caller and never from the proof. The verifier checks all shapes before it hashes
// anything. Every rejection is an *Error with a stable code, and no input causes a panic.
//
// It accepts exactly those proofs that Plonky3's verifier accepts for the same system and that are
// also canonical. A canonical proof has the honest folding schedule, the shortest length encodings,
// zero for unused proof-of-work witnesses, the heights that the caller expects, and no matrix that
// is shorter than the Merkle cap of its commitment. docs/internals/protocol.md lists these additional rules.
//
// The command line, the voters and tests use this package. It runs on the caller's goroutine and
// keeps no state.
package verifier
