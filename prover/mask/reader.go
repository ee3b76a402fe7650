package mask

import (
	"slices"

	"rpp-node/prover/matrix"
)

// windowRows rows are derived at a time. With salts of 4 or 8 elements they are whole blocks.
const windowRows = BlockElements / 4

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
	if from == to {
		return matrix.Matrix{Width: r.Width}
	}
	if from < r.at || to > r.at+r.window.Height() {
		r.at = from &^ (windowRows - 1)
		n := r.Width * (min((to+windowRows-1)&^(windowRows-1), r.Height) - r.at)
		r.window = matrix.Matrix{Width: r.Width, Values: slices.Grow(r.window.Values[:0], n)[:n]}
		r.Generator.Fill(r.window.Values, r.Stream, (r.First+r.at)*r.Width)
	}
	return r.window.Rows(from-r.at, to-r.at)
}
