package shard

import (
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
)

// The committed rows of a proof are divided into ranges, called shards, so that several processes can work on them. A
// coordinator runs the transcript, and requests one step at a time from all shards (step.go). This file defines a
// shard's answer, and the claims that the coordinator derives from the answers to the step Open.

// ResultOf is one shard's answer to a step. All kinds of step (see Kind) share this type, and each field's comment begins
// with the kinds that set it. Reduce and Fold set nothing, because their output stays with the participant.
type ResultOf[T field.Element] struct {
	// Commit, CommitFold: the top of the shard's Merkle subtree, from which the coordinator hashes the levels above.
	// Query: the nodes of Step.Nodes that lie in that subtree, in the same order.
	Digests []merkle.Digest
	// Evaluate: the quotient's values, keyed by table index.
	// Gather: the shard's part of FRI's current codeword, and of each sharded input of FRI that has yet to be added to
	// it, keyed by log height. The coordinator does the remaining folding rounds with these.
	Values map[int][]T

	// Evaluate: an accelerator, such as a GPU, has kept quotient values in its own memory instead of returning them.
	// It may do so only if Step.Keep is set.
	Kept bool
	// Open: one entry for each matrix to whose openings the shard contributes.
	Sums []OpenSumOf[T]
	// Query: the queried rows that lie in the shard, indexed by query, matrix and column. The row of a matrix that is
	// too short to be sharded is nil.
	Opened [][][]field.Elem
	// Grind: the smallest nonce in the shard's range that solves the proof of work, or the range's end if none does.
	Nonce uint32
	// Confirm: a checksum of zero-knowledge masks that the coordinator applies alone. The coordinator compares it with
	// its own, because a proof that lacks a mask may still verify.
	Checksum [32]byte
}

// OpenSumOf is one shard's contribution to the openings of one matrix. A column's value at an opening point is a
// weighted sum over rows, so each shard sums its own rows, and the coordinator combines these partial sums.
type OpenSumOf[T field.Element] struct {
	Round  system.RoundKind // the commitment
	Mat    int              // the matrix's index in that commitment
	Points [][]T            // the partial sums, indexed by opening point and column
}

// ClaimsOf holds the opened values in the form that the DEEP reduction needs (reduce.go). The reduction weights the
// columns with successive powers of the challenge α, so one weighted sum is enough for each opening, which is one matrix
// at one point.
//
// For example, take the first two openings of one height. The first has the values a, b and c, and the second d and e:
//
//	opening  Starts  Sums
//	first    1       a + α·b + α²·c
//	second   α³      d + α·e
type ClaimsOf[T field.Element] struct {
	Alpha T
	// Both are indexed by commitment, matrix and opening point. Starts is the weight of the opening's first column, and
	// Sums is Σ α^j·value_j over the opening's columns j.
	Starts, Sums [][][]T
}
