package mask

import (
	"slices"

	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// windowRows is the number of rows that are derived at a time. They have at most two blocks, so long salts
// take no more memory than usual ones. With salts of 4, 8, 16 or 32 elements they are whole blocks.
func windowRows(width int) int {
	rows := BlockElements / 4
	for rows > 1 && rows*width > 2*BlockElements {
		rows /= 2
	}
	return rows
}

// Reader reads a part of a stream as the rows of a matrix, without holding the whole matrix. It is
// fastest if rows are read in ascending order. It belongs to one goroutine.
type Reader struct {
	Generator Generator
	Stream    Stream
	// The matrix has Height rows of Width elements, and begins at row First of the stream.
	Width, Height, First int

	window matrix.Matrix
	at     int // the first row of the window
}

// Rows returns rows [from, to). They are valid until the next call.
func (r *Reader) Rows(from, to int) matrix.Matrix {
	return r.read(from, to, r.Height)
}

// Row returns one row, which is valid until the next call. It derives no later row, so it is fastest for scattered rows
// in descending order.
func (r *Reader) Row(row int) []field.Elem { return r.read(row, row+1, row+1).Values }

// read is Rows, and derives no row from end on.
func (r *Reader) read(from, to, end int) matrix.Matrix {
	if from == to {
		return matrix.Matrix{Width: r.Width}
	}
	if from < r.at || to > r.at+r.window.Height() {
		low := windowRows(r.Width) - 1
		r.at = from &^ low
		n := r.Width * (min((to+low)&^low, end) - r.at)
		r.window = matrix.Matrix{Width: r.Width, Values: slices.Grow(r.window.Values[:0], n)[:n]}
		r.Generator.Fill(r.window.Values, r.Stream, (r.First+r.at)*r.Width)
	}
	return r.window.Rows(from-r.at, to-r.at)
}
