// Package nonces lets a test binary give the challenger the recorded results of its proof-of-work
// searches. It is a package of its own so that package testenv can set the table, and no program
// that uses the prover can.
package nonces

// Table holds the smallest nonce that solves each of its puzzles.
type Table interface {
	Lookup(puzzle []uint32, bits int) (nonce uint64, found bool)
	Add(puzzle []uint32, bits int, nonce uint64)
}

// Recorded is nil in the product. A test binary sets it before its first proof.
var Recorded Table
