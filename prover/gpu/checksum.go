package gpu

import (
	"slices"
	"sync"

	"rpp-node/prover/field"
	"rpp-node/prover/internal/parallel"
	"rpp-node/prover/matrix"
	"rpp-node/prover/ntt"
)

// checksum is a linear digest of a matrix whose height is a power of two. The cells are read row by row, and divided
// into lines. The checksum is the sum of the lines, each times 1/(z - x), where z is a point of the extension and x
// is the point of the committed row with the line's number. Two matrices of n lines have the same checksum for
// fewer than n of the more than 2^120 values of z. That is enough against faults, but not against an enemy.
//
// A checksum depends on secrets, and must not appear in an error.
type checksum []field.E

// lineWords is the least length of a line, unless the matrix is smaller. Long lines need few weights, and fill the
// CPU's vectors even if the matrix is narrow.
const lineWords = 256

// lines returns the number and the length of a matrix's lines.
func lines(height, width int) (count, words int) {
	for width < lineWords && height > 1 {
		height, width = height/2, 2*width
	}
	return height, width
}

// checksumPoint draws z. It lies outside the base field, so that every weight exists.
func checksumPoint(x *field.Ext, s *sequence) (z field.E) {
	for i := range x.D {
		z[i] = field.Elem(1 + s.next()%(x.Base.Modulus()-1))
	}
	return z
}

// hostChecksum computes a checksum on the CPU.
func (r *run) hostChecksum(m matrix.Matrix) checksum {
	const blockLines = 512
	x, f := r.x, r.x.Base
	count, words := lines(m.Height(), m.Width)
	total := x.NewRowSum(words, 1)
	var merging sync.Mutex
	parallel.Blocks(r.workers().For, count, blockLines, func(start, end int) {
		n := min(count, blockLines)
		part, points, weights := x.NewRowSum(words, 1), make([]field.Elem, n), make([]field.E, n)
		for from := start; from < end; from += n {
			f.CosetReversed(points, f.Generator(), ntt.Log(count), from)
			x.InverseDifferences(weights, r.checkPoint, points)
			part.Add(m.Values[from*words:], words, [][]field.E{weights})
		}
		merging.Lock()
		defer merging.Unlock()
		total.Merge(part)
	})
	return total.Sum(0)
}

// columns returns the part of the checksum of a matrix of that width that depends on the columns [from, to).
// It is the checksum of these columns, with as many rows in a line as the whole matrix has.
func (c checksum) columns(width, from, to int) (part checksum) {
	for row := range slices.Chunk(c, width) {
		part = append(part, row[from:to]...)
	}
	return part
}

// deviceChecksum downloads the checksum of a view, for lines of so many words. It reads the rows in the order that was
// passed to ship.
func (r *run) deviceChecksum(v view, in ntt.Order, words int) checksum {
	count := v.height * v.width / words
	cells, weights := r.alloc(count*words), r.reciprocals(r.checkPoint, 0, count)
	defer r.free(cells, weights)
	r.arrange(byRows(cells, v.height, v.width), v, reversedBits(in, v.height))
	return r.weigh(byRows(cells, count, words), oneStripe(0, count), weights)
}
