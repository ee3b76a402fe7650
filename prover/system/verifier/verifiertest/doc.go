// Package verifiertest mutates valid proofs for tests. It changes every list and number of a
// decoded proof, and also the encoded bytes. A verifier must reject every mutated proof.
//
// The tests of the verifier and of the families' proofs use this package. Positions and values come
// from the caller's random source, so a seed reproduces them. The package starts no goroutines.
package verifiertest
