// Package system holds the configuration that the prover and the verifier share: the circuit, the
// extension field, the hash, the FRI parameters, the seed of the transcript and the preprocessed
// commitment.
//
// This configuration and the table heights determine the shape of every part of a proof. The shapes
// are computed here for both sides, so no shape is ever read from a proof. For the same reason,
// this package defines the transcript messages up to the out-of-domain point ζ, and the equations
// that must hold at ζ.
//
// A System is immutable after New. The package starts no goroutines.
package system
