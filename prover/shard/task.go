package shard

import (
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
)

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
)

func (k Kind) String() string {
	return [...]string{"commit", "evaluate", "open", "reduce", "fold", "commit-fold", "gather", "query", "grind"}[k]
}

// TreeID names a tree that is cut into shards: of a commitment, or of folding round
// Index.
type TreeID struct {
	Round   system.RoundKind
	Folding bool
	Index   int
}

// ClaimsOf are the opened values with what the reduction needs of them.
type ClaimsOf[T field.Element] struct {
	Alpha T
	// Starts[r][m][k] is the power of α at which the columns of opening k of matrix m of
	// commitment r begin; Sums the same for Σ α^j·value_j.
	Starts, Sums [][][]T
}

// ResultOf is a task's output, as its Kind says.
type ResultOf[T field.Element] struct {
	Digests []merkle.Digest  // Commit, CommitFold, Query (nodes, in order)
	Values  map[int][]T      // Evaluate: by table; Gather: by log height
	Kept    bool             // Evaluate: the accelerator has kept the values, as Step.Keep allows
	Sums    []OpenSumOf[T]   // Open
	Opened  [][][]field.Elem // Query: for each row asked for, the row of every matrix
	Nonce   uint32           // Grind: the smallest witness of the range, or its end
}

// OpenSumOf is a partial sum of the openings of one matrix: for each point, each column.
type OpenSumOf[T field.Element] struct {
	Round  system.RoundKind
	Mat    int
	Points [][]T
}
