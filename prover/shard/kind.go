//width:any

package shard

import "rpp-node/prover/system"

// Kind is what a task computes.
type Kind int

// The tasks, in the order of a proof's stages.
const (
	Commit     Kind = iota // rows and subtree of one commitment → digests
	Evaluate               // constraints on the shard's quotient rows → values
	Open                   // what the rows contribute to the openings → partial sums
	Reduce                 // reduced openings of the shard's rows → codewords, kept
	Fold                   // folds the codeword with a challenge, rolls inputs in
	CommitFold             // rows and subtree of the codeword → digests
	Gather                 // the codeword, and the inputs that are not rolled in yet
	Query                  // rows and nodes of one tree
	Grind                  // a range of witnesses for the proof of work → the smallest
	Confirm                // masks that only the coordinator applies → checksum, which is the same for every shard
)

func (k Kind) String() string {
	return [...]string{"commit", "evaluate", "open", "reduce", "fold", "commit-fold", "gather", "query", "grind", "confirm"}[k]
}

// TreeID names a tree that is cut into shards: of a commitment, or of folding round
// Index.
type TreeID struct {
	Round   system.RoundKind
	Folding bool
	Index   int
}

// Work counts what is dear to make again, of the commitments that are cut.
type Work struct{ RowsExtended, LeavesHashed int64 }
