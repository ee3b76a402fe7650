package steps

import (
	"crypto/aes"
	"crypto/cipher"
	"encoding/binary"
	"slices"
	"sync"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/linesum"
	"rpp-node/prover/internal/parallel"
	"rpp-node/prover/lookup"
	"rpp-node/prover/matrix"
)

// checksum is a digest of a matrix whose height is a power of two. The cells are read row by row, divided into lines, and
// added up as package linesum describes. The weights are drawn from the trees that the device has made before, which is
// enough against faults, but not against an enemy.
//
// A checksum depends on secrets, and must not appear in an error.
type checksum []linesum.Word

// lineCells is the least length of a line, unless the matrix is smaller. Long lines need few weights, and fill the
// CPU's vectors even if the matrix is narrow.
const lineCells = 256

// lines returns the number and the length of a matrix's lines.
func lines(height, width int) (count, cells int) {
	for width < lineCells && height > 1 {
		height, width = height/2, 2*width
	}
	return height, width
}

// lineWeights are the weights of a job's checksums. They are drawn, and uploaded, as far as they are needed.
type lineWeights struct {
	stream   cipher.Stream
	drawn    []field.Elem // whole words, which need not be below the modulus
	buffer   driver.Buffer
	uploaded int // lines whose weights the buffer holds
}

func newLineWeights(s *sequence) lineWeights {
	var key, counter [aes.BlockSize]byte
	for word := range slices.Chunk(key[:], 4) {
		binary.LittleEndian.PutUint32(word, s.next())
	}
	block, _ := aes.NewCipher(key[:]) // fails only for a key of another length
	return lineWeights{stream: cipher.NewCTR(block, counter[:])}
}

// first returns the weights of so many lines.
func (w *lineWeights) first(lines int) []uint32 {
	cells := lines * linesum.Weights / field.ElemWords
	if missing := cells - len(w.drawn); missing > 0 {
		more := make([]field.Elem, missing)
		w.stream.XORKeyStream(field.Bytes(more), field.Bytes(more))
		w.drawn = append(w.drawn, more...)
	}
	return field.Words(w.drawn[:cells])
}

// weightsOnGPU returns a buffer that begins with the weights of so many lines.
func (r *run[T]) weightsOnGPU(lines int) driver.Buffer {
	if w := &r.weights; lines > w.uploaded {
		r.Free(w.buffer)
		w.buffer, w.uploaded = r.Upload(w.first(lines)), lines
	}
	return r.weights.buffer
}

// hostChecksum computes the checksum of a matrix with some changes on the CPU.
func (r *run[T]) hostChecksum(m matrix.Matrix, changes ...lookup.Change) checksum {
	sum := r.newSummer(m.Height(), m.Width)
	sum.add(0, sum.lines, func(from, to int) []field.Elem { return lookup.Changes(changes).Applied(m.Values[from:to], from) })
	return sum.total()
}

// pieceCells bounds the cells that a worker adds at a time, unless a few lines are longer. They fit its second-level cache.
const pieceCells = 1 << 16 / field.ElemWords

// summer computes a checksum on the host's workers.
type summer struct {
	weights      []uint32
	workers      device.Device
	lines, cells int // as the function lines returns them

	mu    sync.Mutex
	parts []*linesum.Sum // guarded by mu; those that no worker is using
}

func (r *run[T]) newSummer(height, width int) *summer {
	s := &summer{workers: r.workers()}
	s.lines, s.cells = lines(height, width)
	s.weights = r.weights.first(s.lines)
	return s
}

// add adds so many lines from the given line on. It calls cells concurrently for the numbers of the cells of each
// piece, and reads the result at once.
func (s *summer) add(first, count int, cells func(from, to int) []field.Elem) {
	n := 1 << floorLog(max(pieceCells/s.cells, linesum.BlockLines))
	parallel.Blocks(s.workers.For, count, n, func(start, end int) {
		part := s.take()
		defer s.put(part)
		for from := first + start; from < first+end; from += n {
			to := min(from+n, first+end)
			part.Add(field.Words(cells(from*s.cells, to*s.cells)), s.weights[from*linesum.Weights:to*linesum.Weights])
		}
	})
}

// take returns a partial sum for one worker.
func (s *summer) take() *linesum.Sum {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.parts) == 0 {
		return linesum.New(s.cells * field.ElemWords)
	}
	part := s.parts[len(s.parts)-1]
	s.parts = s.parts[:len(s.parts)-1]
	return part
}

func (s *summer) put(part *linesum.Sum) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.parts = append(s.parts, part)
}

// total returns the checksum of the lines that have been added.
func (s *summer) total() checksum {
	total := make(checksum, s.cells*field.ElemWords)
	for _, part := range s.parts {
		part.AddTo(total)
	}
	return total
}

// columns returns the part of the checksum of a matrix of that width that depends on the columns [from, to).
// It is the checksum of these columns, with as many rows in a line as the whole matrix has.
func (c checksum) columns(width, from, to int) (part checksum) {
	for row := range slices.Chunk(c, width*field.ElemWords) {
		part = append(part, row[from*field.ElemWords:to*field.ElemWords]...)
	}
	return part
}

// deviceChecksum downloads the checksum of a view, for lines of so many cells. It reads the rows in the order that was
// passed to ship.
func (r *run[T]) deviceChecksum(v view, in ntt.Order, cells int) checksum {
	const sumWords = 2 * linesum.Weights // for each word of a line
	count, words := v.height*v.width/cells, cells*field.ElemWords
	parts := 1 << (floorLog(count) / 2) // The kernels' loops are about as long as the root of the number of lines.
	weights, copied, partial := r.weightsOnGPU(count), r.alloc(count*cells), r.Alloc(parts*words*sumWords)
	defer r.Free(copied, partial)
	r.arrange(byRows(copied, v.height, v.width), v, reversedBits(in, v.height))
	r.mask.sumLines(sumLinesArgs{items: words, columns: parts, parts: partial, lines: copied, count: count / parts, weights: weights})
	halves, sum := make([]uint32, words*sumWords), make(checksum, words)
	r.mask.sumParts(sumPartsArgs{to: halves, parts: partial, count: parts})
	r.then(func() {
		for i := range words * linesum.Weights {
			sum[i/linesum.Weights][i%linesum.Weights] = uint64(halves[2*i]) | uint64(halves[2*i+1])<<32
		}
	})
	return sum
}
