// Package quorum generates the quorums for which simnet requests proofs. It models the validators
// of a chain, whose set changes in each epoch, and signs their votes for successive blocks.
//
// Package harness calls it. Equal options give equal witnesses. A Chain must be used by only one
// goroutine. It signs on all CPU cores, and no goroutine outlives a call.
package quorum
