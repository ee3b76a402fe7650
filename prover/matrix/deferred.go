package matrix

import (
	"sync"

	"rpp-node/prover/internal/parallel"
)

// Deferred stands for the cells of a trace that have not been written yet. Each row of the trace begins
// with the columns of one or more Poseidon2 permutations of width 16, which follow from their inputs.
// An accelerator can therefore compute the trace from a few of its columns.
type Deferred struct {
	// Given has a row for each row of the trace: the inputs of the permutations, and then the columns
	// that come after the last permutation. It is not changed until the owner of the trace puts it back.
	Given Matrix
	// Fill writes every cell of some rows of the trace, from the same rows of Given.
	Fill func(rows, given Matrix)

	completed sync.Once
}

// completedRows is the number of rows that one task of Complete writes.
const completedRows = 512

// Complete writes the trace in a parallel loop, unless an earlier call has done so. A nil Deferred
// stands for a trace that is complete.
func (d *Deferred) Complete(trace Matrix, loop func(n int, body func(from, to int))) {
	if d == nil {
		return
	}
	d.completed.Do(func() {
		parallel.Blocks(loop, trace.Height(), completedRows, func(from, to int) { d.Fill(trace.Rows(from, to), d.Given.Rows(from, to)) })
	})
}
