//width:any

package shard

import "rpp-node/prover/system"

// Kind is the operation that a step performs for each shard.
type Kind int

// The kinds of step, in the order of a proof's stages. The shard's result follows the arrow.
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
	Confirm                // masks that only the coordinator applies → checksum, which is the same for every shard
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
