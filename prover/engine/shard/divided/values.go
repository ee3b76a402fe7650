package divided

import (
	"rpp-node/prover/field"
	"rpp-node/prover/internal/parallel"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/system"
)

// CopyValues returns a copy of a table's preprocessed columns, as the input for their low-degree extension (LDE). A
// divided proving key saves memory by not storing that LDE, so the prover computes the rows that it needs from the
// circuit's values. The copy can be extended in place, because its buffer has capacity for at least rowCapacity rows. If
// rowCapacity is 0, the buffer only has to hold the copy. The caller frees the copy with Put.
//
// A hiding (zero-knowledge) proof doubles the height of a trace by putting a random row after each row. The preprocessed
// columns must have the same height, but they are public, so they get rows of zeros instead:
//
//	circuit's rows      a b c d
//	copy, not hiding    a b c d
//	copy, hiding        a 0 b 0 c 0 d 0
func CopyValues(s *system.System, table, rowCapacity int, each tree.For) matrix.Matrix {
	const rowsPerTask = 1 << 10
	t, stride := &s.Circuit.Tables[table], 1<<s.LogMasking() // stride is 2 if the proof is hiding, and otherwise 1.
	values := matrix.Matrix{Width: t.PrepWidth, Values: t.Prep}
	height := stride * values.Height()
	out := matrix.GetWithin(height, max(height, rowCapacity), values.Width)
	memory.ReadyOn(each, field.Words(out.Values)) // Fault the buffer's pages in, in parallel.
	parallel.Blocks(each, values.Height(), rowsPerTask, func(from, to int) {
		for r := from; r < to; r++ {
			copy(out.Row(stride*r), values.Row(r))
			clear(out.Rows(stride*r+1, stride*r+stride).Values)
		}
	})
	return out
}
