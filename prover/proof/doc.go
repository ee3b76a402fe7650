// Package proof verifies proof files of the built-in circuit families, offline. Use it in a program
// that receives a proof file and needs to know whether the proof is valid and what it proves:
//
//	p, err := proof.Verify(file, chain)
//
// A file cannot supply its own circuit or verifying key. This package derives the key from the
// built-in circuit when a file first needs it, which takes up to half a second, and then caches it.
// Use a [Verifier] to set the minimum security level or the minimum circuit version. Use
// [VerifyBundle] for a bundle, which is a chain of proofs in one file, and [VerifyAggregate] for
// an aggregate, which is one proof of many proofs. [VerifyCircuit] verifies a proof of a user's own
// circuit against the caller's definition and statement.
//
// No input file causes a panic. The package is safe for concurrent use, and leaves no goroutines
// running.
package proof
