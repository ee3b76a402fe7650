//width:any

package shard

import "rpp-node/prover/system"

// The directive above says that this file also serves the 64-bit field, and is not copied to prover/goldilocks.

// Kind is the operation that a step performs. So that several devices can share a proof, the committed rows are divided
// into ranges, called shards, and the prover's work into steps. The coordinator (package stark) requests a step for
// every shard, and combines the results. In a Commit step, for example, each shard is hashed into a Merkle subtree,
// and the coordinator builds the top of the tree from the returned digests.
//
// FRI takes several kinds of step. Reduce makes its inputs, one for each height of table. Each folding round is then a
// CommitFold, which leads to a challenge, and a Fold with that challenge. Once the codeword is too short to divide,
// Gather moves it to the coordinator, which does the remaining rounds alone.
type Kind int

// The kinds of step, roughly in the order of a proof's stages.
const (
	Commit     Kind = iota // extends and hashes the shard's rows of one commitment, and returns digests
	Evaluate               // returns the values of the constraints on the shard's rows of the quotient domain
	Open                   // returns the partial sums that the shard's rows contribute to the opened values
	Reduce                 // computes the DEEP quotients of the shard's rows, and keeps them as FRI's inputs
	Fold                   // folds the shard's part of the FRI codeword, and adds the input of the new length
	CommitFold             // hashes the shard's part of the codeword, and returns digests
	Gather                 // returns the shard's part of the codeword, and of the inputs that are not added to it yet
	Query                  // returns the queried rows and Merkle nodes of one tree
	Grind                  // searches a range of nonces for the proof of work, and returns the smallest valid nonce
	Confirm                // returns a checksum with which the coordinator checks its zero-knowledge masks (confirm.go)
)

func (k Kind) String() string {
	return [...]string{"commit", "evaluate", "open", "reduce", "fold", "commit-fold", "gather", "query", "grind", "confirm"}[k]
}

// TreeID names one of a proof's Merkle trees. For example, {Round: system.Main} is the tree of the main traces, and
// {Folding: true, Index: 0} is the tree of FRI's first folding round.
type TreeID struct {
	Round   system.RoundKind // the commitment, if Folding is false
	Folding bool
	Index   int // the folding round, if Folding is true
}

// Work counts the expensive operations that a participant has done for sharded matrices and trees.
type Work struct{ RowsExtended, LeavesHashed int64 }
