// Package p2lookups is a benchmark for the most expensive part of the circuit families: the shared
// table of Poseidon2 permutations, and the tables that look up their hashes in it. With 2^15 rows,
// it has the size of a consensus proof.
//
// Package prover/circuit lists it with the other benchmarks. Fill uses workers in the way that
// package bench describes.
package p2lookups
