package steps

import (
	"math/bits"

	"rpp-node/prover/engine/gpusize"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/hardware"
	"rpp-node/prover/matrix"
)

// The host stores a matrix by rows. The GPU stores it by columns, with the rows in committed (bit-reversed) order. This
// file uploads a matrix in strips of rows, which a kernel then transposes into place. The GPU thus needs only two
// row-major buffers of one strip each, and works on one strip while the next strip arrives:
//
//	upload:   | strip 0 -> A | strip 1 -> B | strip 2 -> A |
//	kernels:                 | transpose A  | transpose B  | transpose A |
//
// If the host's rows are already in committed order, a strip is a contiguous range of them. If they are in natural
// order, neighbouring committed rows lie far apart on the host, and must be gathered. Gathering short rows one by one
// is slow, so the host copies runs of neighbouring rows. With runs of k rows, the committed rows fall into k equal
// parts, and each row of a run belongs to a different part. A strip therefore fills one range in each part.
//
// This scaled-down example has 16 rows, strips of 4 rows, and runs of 2 rows. Host row r becomes committed row
// ReverseBits(r, 4):
//
//	strip   runs of host rows   committed rows in part 0   committed rows in part 1
//	0       (0 1) (8 9)         0 1 (host rows 0, 8)        8  9 (host rows 1, 9)
//	1       (4 5) (12 13)       2 3 (host rows 4, 12)      10 11 (host rows 5, 13)
//	2       (2 3) (10 11)       4 5 (host rows 2, 10)      12 13 (host rows 3, 11)
//	3       (6 7) (14 15)       6 7 (host rows 6, 14)      14 15 (host rows 7, 15)
//
// Strips of columns would let the whole NTT overlap the upload, and not only its first pass. However, the host would
// visit each page of the trace once for every strip. Gathering 1,312 columns took twice as long as a plain copy with
// strips of 256 columns, and over four times as long with strips of 32.

// copyRunWords is the number of contiguous words that a run should at least have. Gathering runs of 82 words took five
// times as long as a plain copy.
const copyRunWords = 512

// rowsPerCopyRun returns the number of rows in a run, for strips of that height and width. It is the least power of two
// that gives copyRunWords words, but small enough to leave a strip 2^sectorBits runs. The strip's range of each column
// and part then fills a sector, the smallest unit in which a GPU accesses memory.
func rowsPerCopyRun(height, width int) int {
	return min(1<<bits.Len(uint((copyRunWords-1)/(width*field.ElemWords))), max(1, height>>sectorBits))
}

// stripOf returns the rows of a matrix that become the committed rows [from, to). The strip lists them in the matrix's
// order. For a matrix in natural order, to-from must be a power of two that divides from, so that the rows are evenly
// spaced.
func stripOf(m matrix.Matrix, order ntt.Order, from, to int) hardware.Strip {
	if order != ntt.Natural || to-from == m.Height() {
		return hardware.ContiguousStrip(field.Words(m.Rows(from, to).Values))
	}
	first, rowWords := field.ReverseBits(from, ntt.Log(m.Height())), m.Width*field.ElemWords
	return hardware.Strip{Words: field.Words(m.Values[first*m.Width:]), Height: to - from, Width: rowWords, Stride: m.Height() / (to - from) * rowWords}
}

// uploadMatrix copies a matrix, whose rows are in the given order, into the first rows of each view in dst, in
// committed order.
func (d *Device) uploadMatrix(m matrix.Matrix, order ntt.Order, dst ...view) {
	d.uploadStrips(m, order, dst, func(int, int) {})
}

// uploadStrips is uploadMatrix, and calls onUploaded for each range [from, to) of committed rows whose transposition
// has been launched. Kernels that onUploaded launches can read these rows, and run while the next strip is uploaded.
//
// The ranges of each part arrive in ascending order, and so do the parts within a strip. If a range ends at a multiple
// of 2^n, the 2^n rows before its end are therefore in place.
func (d *Device) uploadStrips(m matrix.Matrix, order ntt.Order, dst []view, onUploaded func(from, to int)) {
	stripRows := gpusize.StripRows(m.Height(), m.Width, order, d.stripCells)
	parts := 1 // also the number of rows in a run
	if order == ntt.Natural && stripRows < m.Height() {
		parts = rowsPerCopyRun(stripRows, m.Width)
	}
	// View the same memory as a matrix in which each row is one run.
	runs := matrix.Matrix{Width: parts * m.Width, Values: m.Values}
	partHeight, stripCount := runs.Height(), hardware.Pieces(m.Height(), stripRows)
	d.Submit() // Pending launches must be submitted before any other copy.
	buffers := make([]driver.Buffer, min(stripCount, gpusize.StripBuffers))
	for i := range buffers {
		buffers[i] = d.alloc(stripRows * m.Width)
	}
	defer d.Free(buffers...)
	for i := range stripCount {
		b := buffers[i%len(buffers)]
		from, end := i*stripRows/parts, min((i+1)*stripRows/parts, partHeight) // the strip's rows within each part
		last := i == stripCount-1
		d.SendStrip(b, stripOf(runs, order, from, end))
		if i > 0 && !last { // The next upload reuses the previous strip's buffer, so it must wait for that strip's kernels.
			d.Fence()
		}
		sent := byRows(b, end-from, runs.Width)
		for _, v := range dst {
			d.transposeParts(v.rows(from, v.height), sent, reversedBits(order, sent.height), parts, partHeight)
		}
		for part := range parts {
			onUploaded(part*partHeight+from, part*partHeight+end)
		}
		if !last {
			d.Flush() // Start this strip's kernels while the host gathers the next strip.
		}
	}
}

// transposeParts copies an uploaded strip, the view from, into place in the view to. The strip has one matrix for each
// part. These lie side by side, in bit-reversed order of the parts, whose number must be a power of two. Each matrix is
// copied as by arrange, and the argument bits says how many bits of each row's number are reversed. The copies begin
// partRows rows apart. One launch covers all parts, because one part would not fill a large GPU.
func (d *Device) transposeParts(to, from view, bits, parts, partRows int) {
	d.move.transposeParts(transposePartsArgs{to: to, from: from, width: from.width / parts, bits: bits, partBits: ntt.Log(parts), partRows: partRows})
}
