package hardware

import "rpp-node/prover/gpu/internal/driver"

// Strip describes Height rows of Width words in the host's memory. Each row begins Stride words after the previous row.
type Strip struct {
	Words                 []uint32 // from the first row on
	Height, Width, Stride int
}

// ContiguousStrip returns words as a strip of one row.
func ContiguousStrip(words []uint32) Strip { return Strip{words, 1, len(words), len(words)} }

// Size is the number of words in the rows.
func (s Strip) Size() int { return s.Height * s.Width }

// Read fills dst with the words of the rows, beginning with the word at offset.
func (s Strip) Read(dst []uint32, offset int) {
	for row, column := offset/s.Width*s.Stride, offset%s.Width; len(dst) > 0; row, column = row+s.Stride, 0 {
		dst = dst[copy(dst, s.Words[row+column:row+s.Width]):]
	}
}

// SendStrip fills the beginning of a buffer beside the kernels.
func (c *GPU) SendStrip(b driver.Buffer, s Strip) {
	if c.readsInPlace(s) {
		c.sendInPlace(b, s)
	} else {
		c.sendDouble(b, s)
	}
}
