package gpu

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
	"rpp-node/prover/gpu/internal/source"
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
	if missing := lines*linesum.Weights - len(w.drawn); missing > 0 {
		more := make([]field.Elem, missing)
		w.stream.XORKeyStream(field.Bytes(more), field.Bytes(more))
		w.drawn = append(w.drawn, more...)
	}
	return field.Words(w.drawn[:lines*linesum.Weights])
}

// weightsOnGPU returns a buffer that begins with the weights of so many lines.
func (r *run) weightsOnGPU(lines int) driver.Buffer {
	if w := &r.weights; lines > w.uploaded {
		r.free(w.buffer)
		w.buffer, w.uploaded = r.upload(w.first(lines)), lines
	}
	return r.weights.buffer
}

// hostChecksum computes the checksum of a matrix with some changes on the CPU.
func (r *run) hostChecksum(m matrix.Matrix, changes ...lookup.Change) checksum {
	sum := r.newSummer(m.Height(), m.Width)
	sum.add(0, sum.lines, func(from, to int) []field.Elem { return lookup.Changes(changes).Applied(m.Values[from:to], from) })
	return sum.total()
}

// pieceWords bounds the cells that a worker adds at a time, unless a few lines are longer. They fit its second-level cache.
const pieceWords = 1 << 16

// summer computes a checksum on the host's workers.
type summer struct {
	weights      []uint32
	workers      device.Device
	lines, words int // as the function lines returns them

	mu    sync.Mutex
	parts []*linesum.Sum // guarded by mu; those that no worker is using
}

func (r *run) newSummer(height, width int) *summer {
	s := &summer{workers: r.workers()}
	s.lines, s.words = lines(height, width)
	s.weights = r.weights.first(s.lines)
	return s
}

// add adds so many lines from the given line on. It calls cells concurrently for the numbers of the cells of each
// piece, and reads the result at once.
func (s *summer) add(first, count int, cells func(from, to int) []field.Elem) {
	n := 1 << floorLog(max(pieceWords/s.words, linesum.BlockLines))
	parallel.Blocks(s.workers.For, count, n, func(start, end int) {
		part := s.take()
		defer s.put(part)
		for from := first + start; from < first+end; from += n {
			to := min(from+n, first+end)
			part.Add(field.Words(cells(from*s.words, to*s.words)), s.weights[from*linesum.Weights:to*linesum.Weights])
		}
	})
}

// take returns a partial sum for one worker.
func (s *summer) take() *linesum.Sum {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.parts) == 0 {
		return linesum.New(s.words)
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
	total := make(checksum, s.words)
	for _, part := range s.parts {
		part.AddTo(total)
	}
	return total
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
	const sumWords = 2 * linesum.Weights // for each word of a line
	count, program := v.height*v.width/words, source.Mask.For(r.x)
	parts := 1 << (floorLog(count) / 2) // The kernels' loops are about as long as the root of the number of lines.
	weights, cells, partial := r.weightsOnGPU(count), r.alloc(count*words), r.alloc(parts*words*sumWords)
	defer r.free(cells, partial)
	r.arrange(byRows(cells, v.height, v.width), v, reversedBits(in, v.height))
	r.launch(program, "sumLines", words, parts, partial, cells, count/parts, weights)
	halves, sum := make(result, words*sumWords), make(checksum, words)
	r.launch(program, "sumParts", words*linesum.Weights, 1, halves, partial, parts)
	r.then(func() {
		for i := range words * linesum.Weights {
			sum[i/linesum.Weights][i%linesum.Weights] = uint64(halves[2*i]) | uint64(halves[2*i+1])<<32
		}
	})
	return sum
}
