package steps

import (
	"rpp-node/prover/engine/gpusize"
	"rpp-node/prover/engine/mask"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system"
)

// Masks and salts reach their places in two steps. The host uploads them in the order of their streams, into the
// columns that they are meant for. Kernels then transpose them within those columns, before anything else is written there.

// randomMatrix is a matrix of masks or salts.
type randomMatrix struct {
	to     view      // its place
	in     ntt.Order // of its rows
	stream mask.Stream
	first  int // the position of its first cell in the stream
}

func (m randomMatrix) cells() int { return m.to.height * m.to.width }

// randomColumns are whole columns of a buffer, with the random matrices whose places lie in their first rows.
type randomColumns struct {
	columns view
	rows    int
	mats    []randomMatrix
}

// uploadRandom puts the random matrices one after another at the beginning of their columns, and returns their checksums.
// No launch since the last fence may use the columns.
func (r *run[T]) uploadRandom(c randomColumns) (sums []checksum) {
	r.Flush() // The GPU works meanwhile.
	at := c.columns.column * c.columns.across
	for _, m := range c.mats {
		sums = append(sums, r.derive(m, c.columns.buffer, at))
		at += m.cells()
	}
	return sums
}

// derive uploads a random matrix row by row to a buffer, from cell at on, and returns its checksum. No launch since
// the last fence may use these cells. Each piece is derived straight into pinned memory, and added to the checksum while
// it is in the cache.
func (r *run[T]) derive(m randomMatrix, b driver.Buffer, at int) checksum {
	sum := r.newSummer(m.to.height, m.to.width)
	lines := min(sum.lines, 1<<floorLog(max(r.DoubleWords/(sum.cells*field.ElemWords), 1))) // of an upload
	for first := 0; first < sum.lines; first += lines {
		pinned := r.StageDouble(lines * sum.cells * field.ElemWords)
		if r.Err != nil {
			break
		}
		cells, offset := matrix.Over(pinned, 1).Values, first*sum.cells
		sum.add(first, lines, func(from, to int) []field.Elem {
			piece := cells[from-offset : to-offset]
			r.job.Masks.Fill(piece, m.stream, m.first+from)
			return piece
		})
		r.UploadDouble(b, (at+offset)*field.ElemWords, pinned)
	}
	return sum.total()
}

// uploadOnce is uploadRandom for a matrix of a commitment, unless that has been done ahead. It keeps the checksums.
func (r *run[T]) uploadOnce(c randomColumns, k system.RoundKind, mat int) {
	if len(c.mats) == 0 || r.shipped[maskKey{c.mats[0].stream.Purpose, k, mat}] != nil {
		return
	}
	for i, sum := range r.uploadRandom(c) {
		r.shipped[maskKey{c.mats[i].stream.Purpose, k, mat}] = sum
	}
}

// placeRandom moves uploaded random matrices to their places, and leaves anything in the other cells of the columns.
// The cells whose places lie in the columns that the upload covers pass through a copy of those columns.
func (r *run[T]) placeRandom(c randomColumns) {
	v, cells := c.columns, 0
	for _, m := range c.mats {
		cells += m.cells()
	}
	if cells == 0 {
		return
	}
	covered, spare := gpusize.CoveredColumns(cells, v.height, v.width)
	copied := v.rows(c.rows, 2*c.rows).columns(covered, 2*covered)
	if !spare {
		copied = r.newColumns(c.rows, covered)
		defer r.Free(copied.buffer)
	}
	at := 0
	for _, m := range c.mats {
		top, left, width := m.to.row, m.to.column-v.column, m.to.width
		uploaded := byRows(v.buffer, m.to.height, width)
		uploaded.row, uploaded.column = at/width, at%width
		split, bits := min(max(covered-left, 0), width), reversedBits(m.in, m.to.height)
		r.transposeStream(copied.rows(top, c.rows).columns(left, covered), uploaded.columns(0, split), bits, v)
		r.transposeStream(m.to.columns(split, width), uploaded.columns(split, width), bits, v)
		at += m.cells()
	}
	r.arrange(v, copied, 0)
}

// transposeStream is arrange for a view, perhaps without columns, whose origin is the first column of another view.
func (d *Device) transposeStream(to, from view, bits int, origin view) {
	if from.width > 0 {
		d.move.transposeStream(transposeStreamArgs{to: to, from: from, width: from.width, bits: bits, skipped: origin.column, height: origin.across})
	}
}
