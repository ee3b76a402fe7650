package gpu

import (
	"slices"
	"sync"

	"rpp-node/prover/device"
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

// hostChecksum computes the checksum of a matrix on the CPU.
func (r *run) hostChecksum(m matrix.Matrix) checksum {
	sum := r.newSummer(m.Height(), m.Width)
	sum.add(0, sum.lines, func(from, to int) []field.Elem { return m.Values[from:to] })
	return sum.total()
}

// pieceWords bounds the cells that a worker adds at a time, unless a few lines are longer. They fit its second-level cache.
const pieceWords = 1 << 16

// summer computes a checksum on the host's workers.
type summer struct {
	x            *field.Ext
	point        field.E
	workers      device.Device
	lines, words int // as the function lines returns them

	mu    sync.Mutex
	parts []*field.RowSum // guarded by mu; those that no worker is using
}

func (r *run) newSummer(height, width int) *summer {
	s := &summer{x: r.x, point: r.checkPoint, workers: r.workers()}
	s.lines, s.words = lines(height, width)
	return s
}

// add adds a power of two of lines, from a multiple of their number on. It calls cells concurrently for the numbers of the
// cells of each piece, and reads the result at once.
func (s *summer) add(first, count int, cells func(from, to int) []field.Elem) {
	const leastLines = 8 // that a RowSum adds at full speed
	f, n := s.x.Base, min(count, 1<<floorLog(max(pieceWords/s.words, leastLines)))
	parallel.Blocks(s.workers.For, count, n, func(start, end int) {
		part, points, weights := s.take(), make([]field.Elem, n), make([]field.E, n)
		defer s.put(part)
		for from := first + start; from < first+end; from += n {
			f.CosetReversed(points, f.Generator(), ntt.Log(s.lines), from)
			s.x.InverseDifferences(weights, s.point, points)
			part.Add(cells(from*s.words, (from+n)*s.words), s.words, [][]field.E{weights})
		}
	})
}

// take returns a partial sum for one worker.
func (s *summer) take() *field.RowSum {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.parts) == 0 {
		return s.x.NewRowSum(s.words, 1)
	}
	part := s.parts[len(s.parts)-1]
	s.parts = s.parts[:len(s.parts)-1]
	return part
}

func (s *summer) put(part *field.RowSum) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.parts = append(s.parts, part)
}

// total returns the checksum of the lines that have been added.
func (s *summer) total() checksum {
	sum := s.take()
	for _, part := range s.parts {
		sum.Merge(part)
	}
	return sum.Sum(0)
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
