package blake3sum

import (
	"encoding/binary"
	"math/bits"
	"slices"

	"lukechampine.com/blake3/guts"

	"rpp-node/prover/internal/parallel"
)

const (
	// bufferBytes is the most that the library compresses in one call.
	bufferBytes = guts.MaxSIMD * guts.ChunkSize
	// segmentBytes is the least work of a worker, which takes about a tenth of a millisecond.
	segmentBytes = 16 * bufferBytes
)

type chainingValue = [8]uint32

// Sum returns the digest of the concatenated pieces. It leaves no copy of their bytes in memory.
func Sum(each parallel.Loop, pieces ...[]byte) (digest [32]byte) {
	m := newMessage(pieces)
	segments := make([]chainingValue, m.size/segmentBytes)
	each(len(segments), func(from, to int) {
		for i := from; i < to; i++ {
			segments[i] = guts.ChainingValue(m.node(i*segmentBytes, (i+1)*segmentBytes))
		}
	})
	m.segments = segments
	root := m.node(0, m.size)
	root.Flags |= guts.FlagRoot
	for i, word := range guts.ChainingValue(root) {
		binary.LittleEndian.PutUint32(digest[4*i:], word)
	}
	return digest
}

// message is a list of pieces that is read as one sequence of bytes.
type message struct {
	pieces   [][]byte // none of them is empty
	ends     []int    // by piece, the offset of its end
	size     int
	segments []chainingValue // of all whole segments; nil until they are hashed
}

func newMessage(pieces [][]byte) *message {
	m := new(message)
	for _, piece := range pieces {
		if len(piece) > 0 {
			m.size += len(piece)
			m.pieces = append(m.pieces, piece)
			m.ends = append(m.ends, m.size)
		}
	}
	return m
}

// node returns the root of the subtree over the bytes [from, to).
func (m *message) node(from, to int) guts.Node {
	if to-from <= bufferBytes {
		return m.bufferNode(from, to)
	}
	middle := from + 1<<(bits.Len(uint(to-from-1))-1)
	return guts.ParentNode(m.chainingValue(from, middle), m.chainingValue(middle, to), &guts.IV, 0)
}

// chainingValue returns what the subtree over the bytes [from, to) contributes to its parent.
func (m *message) chainingValue(from, to int) chainingValue {
	if to-from == segmentBytes && m.segments != nil {
		return m.segments[from/segmentBytes]
	}
	return guts.ChainingValue(m.node(from, to))
}

// bufferNode is node for at most bufferBytes. The library reads a whole buffer, so the bytes are copied unless one
// piece has a whole buffer of them.
func (m *message) bufferNode(from, to int) guts.Node {
	firstChunk := uint64(from / guts.ChunkSize)
	if rest := m.restOfPiece(from); len(rest) >= bufferBytes {
		return guts.CompressBuffer((*[bufferBytes]byte)(rest), bufferBytes, &guts.IV, firstChunk, 0)
	}
	buffer := new([bufferBytes]byte)
	defer clear(buffer[:])
	for at := from; at < to; {
		at += copy(buffer[at-from:], m.restOfPiece(at))
	}
	return guts.CompressBuffer(buffer, to-from, &guts.IV, firstChunk, 0)
}

// restOfPiece returns the bytes from an offset to the end of its piece, or nil at the end of the message.
func (m *message) restOfPiece(offset int) []byte {
	i, _ := slices.BinarySearch(m.ends, offset+1)
	if i == len(m.pieces) {
		return nil
	}
	return m.pieces[i][len(m.pieces[i])-(m.ends[i]-offset):]
}
