// Package bundle combines a chain of proofs into one statement (docs/formats/container.md). Each
// proof, called a child, begins in the state where the previous child ends. The children are
// ordinary proofs that can be made in parallel. Their public values link them, and this package
// checks the links natively, outside any circuit.
//
// The command line, the voters and prover/proof use this package. The caller supplies the function
// that verifies a child.
//
// All functions are pure and start no goroutines. No input file causes a panic.
package bundle
