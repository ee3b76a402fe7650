package shard

import (
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
)

// ClaimsOf holds the opened values, combined with powers of α for the DEEP reduction (see reduce.go).
type ClaimsOf[T field.Element] struct {
	Alpha T
	// Both are indexed by commitment, matrix and opening point. Starts is the power of α that multiplies the opening's
	// first column. Sums is Σ α^j·value_j over the opening's columns j.
	Starts, Sums [][][]T
}

// ResultOf is the output of a step (one stage of a proof) for one shard (a range of the committed rows). The comment on
// each field names the kinds of step that set it; see Kind.
type ResultOf[T field.Element] struct {
	// Commit, CommitFold: the top of the shard's Merkle subtree.
	// Query: the nodes of Step.Nodes that lie in that subtree, in the same order.
	Digests []merkle.Digest
	// Evaluate: the quotient's values, keyed by table index.
	// Gather: the shard's part of FRI's current codeword and of each shorter sharded input, keyed by log height.
	Values map[int][]T

	Kept     bool             // Evaluate: the accelerator has kept the values, as Step.Keep allows
	Sums     []OpenSumOf[T]   // Open
	Opened   [][][]field.Elem // Query: [queried leaf in the shard][matrix][column]; an unsharded matrix has a nil row
	Nonce    uint32           // Grind: the smallest valid nonce of the range, or the range's end if there is none
	Checksum [32]byte         // Confirm: covers the masks that only the coordinator applies
}

// OpenSumOf is a partial sum of the openings of one matrix: for each point, each column.
type OpenSumOf[T field.Element] struct {
	Round  system.RoundKind
	Mat    int
	Points [][]T
}
