package shard

import (
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
)

// ClaimsOf are the opened values with what the reduction needs of them.
type ClaimsOf[T field.Element] struct {
	Alpha T
	// Starts[r][m][k] is the power of α at which the columns of opening k of matrix m of
	// commitment r begin; Sums the same for Σ α^j·value_j.
	Starts, Sums [][][]T
}

// ResultOf is a task's output, as its Kind says.
type ResultOf[T field.Element] struct {
	Digests  []merkle.Digest  // Commit, CommitFold, Query (nodes, in order)
	Values   map[int][]T      // Evaluate: by table; Gather: by log height
	Kept     bool             // Evaluate: the accelerator has kept the values, as Step.Keep allows
	Sums     []OpenSumOf[T]   // Open
	Opened   [][][]field.Elem // Query: for each row asked for, the row of every matrix
	Nonce    uint32           // Grind: the smallest witness of the range, or its end
	Checksum [32]byte         // Confirm
}

// OpenSumOf is a partial sum of the openings of one matrix: for each point, each column.
type OpenSumOf[T field.Element] struct {
	Round  system.RoundKind
	Mat    int
	Points [][]T
}
