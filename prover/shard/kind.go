//width:any

package shard

import "rpp-node/prover/system"

// The width:any directive above says that this file does not depend on the width of a field element, so the generator
// of prover/goldilocks (the prover for a 64-bit field) does not copy it.

// Kind is the operation that a step performs for each shard. A proof is a sequence of steps, and a shard is a range of
// the committed rows. A participant computes the results of its shards, and the coordinator combines them.
type Kind int

// The kinds of step, roughly in the order of a proof's stages. The shard's result follows the arrow.
const (
	Commit     Kind = iota // rows and subtree of one commitment → digests
	Evaluate               // constraints on the shard's quotient rows → values
	Open                   // what the rows contribute to the openings → partial sums
	Reduce                 // DEEP quotients of the shard's rows; the participant keeps them as FRI's inputs
	Fold                   // folds the FRI codeword with a challenge, and adds the input of the new length
	CommitFold             // rows and subtree of the codeword → digests
	Gather                 // → the codeword, and the inputs that have not been added to it yet
	Query                  // → the queried rows and nodes of one tree
	Grind                  // a range of nonces for the proof of work → the smallest valid nonce
	Confirm                // zero-knowledge masks that only the coordinator applies → checksum, equal for all shards
)

func (k Kind) String() string {
	return [...]string{"commit", "evaluate", "open", "reduce", "fold", "commit-fold", "gather", "query", "grind", "confirm"}[k]
}

// TreeID names a Merkle tree: that of FRI's folding round Index if Folding is set, and otherwise that of the commitment
// Round.
type TreeID struct {
	Round   system.RoundKind
	Folding bool
	Index   int
}

// Work counts the expensive operations that a participant has done for sharded matrices and trees.
type Work struct{ RowsExtended, LeavesHashed int64 }
