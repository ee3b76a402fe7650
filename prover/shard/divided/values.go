package divided

import (
	"rpp-node/prover/field"
	"rpp-node/prover/internal/parallel"
	"rpp-node/prover/matrix"
	"rpp-node/prover/memory"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/system"
)

// CopyValues returns a copy of the values that a table's preprocessed matrix extends, in a buffer with capacity for at
// least rowCapacity rows. In a hiding circuit, a row of zeros follows each row: the columns are public and need no
// masks, but they must have the height of the masked trace. The caller frees the copy with Put.
func CopyValues(s *system.System, table, rowCapacity int, each tree.For) matrix.Matrix {
	const pieceRows = 1 << 10
	t, step := &s.Circuit.Tables[table], 1<<s.LogMasking()
	values := matrix.Matrix{Width: t.PrepWidth, Values: t.Prep}
	height := step * values.Height()
	out := matrix.GetWithin(height, max(height, rowCapacity), values.Width)
	memory.ReadyOn(each, field.Words(out.Values)) // Fault the buffer's pages in, in parallel.
	parallel.Blocks(each, values.Height(), pieceRows, func(from, to int) {
		for r := from; r < to; r++ {
			copy(out.Row(step*r), values.Row(r))
			clear(out.Rows(step*r+1, step*r+step).Values)
		}
	})
	return out
}
