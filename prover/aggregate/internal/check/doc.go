// Package check compiles the verifier of a system into a program of the machine.
//
// The transcript and the check at ζ are not written here. The native verifier runs them, through
// verifier.Record, on a transcript and an evaluator that record operations instead of computing. The
// native types then carry names of cells instead of values; names.go has the encoding.
//
// Only the Merkle paths, the reduced openings and the folds are written a second time, because the
// native verifier shares work between queries in a way that depends on their indices. Tests pass
// every vector and mutant through both verifiers.
//
// The package knows no circuit family, and starts no goroutines.
package check
