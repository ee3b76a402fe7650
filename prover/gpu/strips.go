package gpu

import (
	"math/bits"

	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/source"
	"rpp-node/prover/gpusize"
	"rpp-node/prover/matrix"
	"rpp-node/prover/ntt"
)

// The host has its matrices by rows, and the GPU by columns. A matrix is uploaded in strips of
// rows, so the card holds only two strips by rows, and can work on a strip while the next strip arrives.
//
// Strips of columns would let the whole NTT overlap the upload, and not only its first pass. However, the host would
// visit each page of the trace once for every strip. Gathering 1,312 columns took twice as long as a plain copy with
// strips of 256 columns, and over four times as long with strips of 32.

// copyRunWords are neighbours that the host should copy together. Gathering runs of 82 words took five times as long as a plain copy.
const copyRunWords = 512

// rowsPerCopyRun returns how many neighbouring rows of a matrix in natural order the host copies together, for strips of that height.
// A strip has at least as many runs as a sector of the GPU's memory has words.
func rowsPerCopyRun(height, width int) int {
	return min(1<<bits.Len(uint((copyRunWords-1)/width)), max(1, height>>sectorBits))
}

// strip is rows of equal width that lie at a fixed distance from each other in the host's memory.
type strip struct {
	words                 []uint32 // from the first cell on
	height, width, stride int
}

// contiguousStrip returns words as a strip of one row.
func contiguousStrip(words []uint32) strip { return strip{words, 1, len(words), len(words)} }

// stripOf returns the rows of a matrix that become the committed rows [from, to). They keep the matrix's order. In natural
// order, their number must be a power of two that divides from.
func stripOf(m matrix.Matrix, order ntt.Order, from, to int) strip {
	if order != ntt.Natural || to-from == m.Height() {
		return contiguousStrip(field.Words(m.Rows(from, to).Values))
	}
	first := field.ReverseBits(from, ntt.Log(m.Height()))
	return strip{field.Words(m.Values)[first*m.Width:], to - from, m.Width, m.Height() / (to - from) * m.Width}
}

func (s strip) cells() int { return s.height * s.width }

// read fills dst with the cells from number at on, one row after another.
func (s strip) read(dst []uint32, offset int) {
	for row, column := offset/s.width*s.stride, offset%s.width; len(dst) > 0; row, column = row+s.stride, 0 {
		dst = dst[copy(dst, s.words[row+column:row+s.width]):]
	}
}

// uploadMatrix puts a matrix, whose rows are in that order, into the first rows of views, in committed order.
func (d *Device) uploadMatrix(m matrix.Matrix, order ntt.Order, dst ...view) {
	d.uploadStrips(m, order, dst, func(int, int) {})
}

// uploadStrips is ship, and calls arrived for each range of committed rows that is in place. Two buffers alternate, so the next
// strip is uploaded beside all kernels of a strip, including those that arrived launches. Once a range ends at a multiple
// of a power of two, so many rows before its end are in place.
//
// Each row of a run belongs to another part of the committed rows, so a strip has a range in each part.
func (d *Device) uploadStrips(m matrix.Matrix, order ntt.Order, dst []view, onUploaded func(from, dst int)) {
	stripRows, parts := gpusize.StripRows(m.Height(), m.Width, order, d.stripWords), 1
	if order == ntt.Natural && stripRows < m.Height() {
		parts = rowsPerCopyRun(stripRows, m.Width)
	}
	runs := matrix.Matrix{Width: parts * m.Width, Values: m.Values}
	partHeight, stripCount := runs.Height(), pieces(m.Height(), stripRows) // height is that of a part
	send := d.send
	if d.hides {
		send = d.sendDouble
	}
	d.submit()
	buffers := make([]driver.Buffer, min(stripCount, gpusize.StripBuffers))
	for i := range buffers {
		buffers[i] = d.alloc(stripRows * m.Width)
	}
	defer d.free(buffers...)
	for i := range stripCount {
		b, from, end := buffers[i%len(buffers)], i*stripRows/parts, min((i+1)*stripRows/parts, partHeight)
		last := i == stripCount-1
		send(b, stripOf(runs, order, from, end))
		if i > 0 && !last { // The next strip takes the buffer of the previous strip.
			d.fence()
		}
		sent := byRows(b, end-from, runs.Width)
		for _, v := range dst {
			d.transposeParts(v.rows(from, v.height), sent, reversedBits(order, sent.height), parts, partHeight)
		}
		for part := range parts {
			onUploaded(part*partHeight+from, part*partHeight+end)
		}
		if !last {
			d.flush()
		}
	}
}

// transposeParts is arrange for a power of two of matrices that lie side by side in bit-reversed order. Their copies begin
// partRows rows apart. One launch covers them all, because one part would not fill a large GPU.
func (d *Device) transposeParts(to, from view, bits, parts, partRows int) {
	width := from.width / parts
	d.launch(moving, "transposeParts", from.height, parts*pieces(width, source.Strip), to, from, width, bits, ntt.Log(parts), partRows)
}
