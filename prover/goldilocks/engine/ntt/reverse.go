package ntt

import (
	"math/bits"

	"rpp-node/prover/goldilocks/field"
)

// logSquare is the log of the number of consecutive rows that reverse moves together.
const logSquare = 4

// reverse sets dst to the rows of src in bit-reversed order. Both may be the same.
//
// A row number has high, middle and low bits. The rows with the same middle bits form a square, whose lines are
// consecutive rows. Each square changes places with one other square, and both stay in the cache meanwhile.
func (t *transform) reverse(dst, src []field.Elem) {
	const side = 1 << logSquare
	logMiddle, width := t.log-2*logSquare, t.width
	line := width << (t.log - logSquare)
	var places [side]int // of the rows of a line, in the other square
	for low := range places {
		places[low] = field.ReverseBits(low, logSquare) * line
	}
	t.each(1<<logMiddle, func(from, to int) {
		for middle := from; middle < to; middle++ {
			other := field.ReverseBits(middle, logMiddle)
			// Either square of a pair does the work, by turns, so that all tasks have some.
			if (middle < other) == (bits.OnesCount(uint(middle))%2 == 0) && middle != other {
				continue
			}
			for high := range side {
				a := high*line + middle*side*width
				first := (other*side + field.ReverseBits(high, logSquare)) * width
				for _, place := range places {
					if b := first + place; middle != other || a <= b {
						exchange(dst[a:][:width], dst[b:][:width], src[a:][:width], src[b:][:width])
					}
					a += width
				}
			}
		}
	})
}

// exchange sets dstA to b and dstB to a.
func exchange(dstA, dstB, a, b []field.Elem) {
	for i, x := range a {
		dstA[i], dstB[i] = b[i], x
	}
}
