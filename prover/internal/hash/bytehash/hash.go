package bytehash

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"

	"github.com/zeebo/blake3"

	"rpp-node/prover/internal/hash/keccak"
)

// Hash selects a hash function.
type Hash uint8

// The hash functions.
const (
	Keccak256 Hash = iota
	SHA256
	BLAKE3
)

// Segment is the part of several messages that one matrix holds.
type Segment = keccak.Segment

const (
	// Batch is the smallest number of messages that a kernel hashes at once.
	Batch = 8

	wordBytes   = 4
	digestWords = 8
	blockWords  = 16
)

// Sum hashes one message.
func (h Hash) Sum(message []byte) [32]byte {
	switch h {
	case SHA256:
		return sha256.Sum256(message)
	case BLAKE3:
		return blake3.Sum256(message)
	}
	return keccak.Sum256(message)
}

// Segments hashes len(dst)/8 messages. Message i consists of row i of each segment, one after the
// other. dst overlaps no segment.
func (h Hash) Segments(dst []uint32, segments []Segment) {
	if h == Keccak256 {
		keccak.Sum256Segments(dst, segments)
		return
	}
	n, width := digests(dst), 0
	for i, s := range segments {
		if s.Width < 0 || s.Stride < 0 || n > 0 && len(s.Words) < (n-1)*s.Stride+s.Width {
			panic(fmt.Sprintf("bytehash: segment %d has %d words, which are not %d rows of %d at a stride of %d",
				i, len(s.Words), n, s.Width, s.Stride))
		}
		width += s.Width
	}
	k := h.kernel(n)
	if k == library || width == 0 {
		h.sumEach(dst, segments, width)
		return
	}
	var g group
	g.setUp(k, width)
	for from := 0; from < n; from += k.batch() {
		from = min(from, n-k.batch()) // the last group may repeat messages of the group before it
		g.position = position{}
		for _, s := range segments {
			g.write(s.Words[from*s.Stride:], s.Stride, s.Width)
		}
		g.finish()
		copy(dst[digestWords*from:], g.chain[:digestWords*k.batch()])
	}
}

// Pairs hashes pairs of digests: dst[8i : 8i+8] is the digest of src[16i : 16i+16]. dst and src
// do not overlap.
func (h Hash) Pairs(dst, src []uint32) {
	if h == Keccak256 {
		keccak.Sum256Pairs(dst, src)
		return
	}
	n := digests(dst)
	if len(src) != 2*len(dst) {
		panic(fmt.Sprintf("bytehash: %d words are not pairs for %d digests", len(src), n))
	}
	k := h.kernel(n)
	if k == library {
		h.sumEach(dst, []Segment{{Words: src, Width: blockWords, Stride: blockWords}}, blockWords)
		return
	}
	for from := 0; from < n; from += k.batch() {
		from = min(from, n-k.batch())
		out, rows := dst[digestWords*from:], src[blockWords*from:]
		if k.isBLAKE3() {
			k.compressBLAKE3(out, &blake3Start, rows, blockWords, 1, 0, chunkStart, chunkEnd|root, blockWords)
		} else {
			k.compressSHA256(out, &sha256Start, rows, blockWords, 1, &pairPadding)
		}
	}
}

// digests is the number of digests in dst.
func digests(dst []uint32) int {
	if len(dst)%digestWords != 0 {
		panic(fmt.Sprintf("bytehash: %d words are not a whole number of digests", len(dst)))
	}
	return len(dst) / digestWords
}

// sumEach is Segments without kernels, for messages of width words.
func (h Hash) sumEach(dst []uint32, segments []Segment, width int) {
	var short [1024]byte
	message := short[:0]
	if width*wordBytes > len(short) {
		message = make([]byte, 0, width*wordBytes)
	}
	for i := range digests(dst) {
		message = message[:0]
		for _, s := range segments {
			for _, w := range s.Words[i*s.Stride:][:s.Width] {
				message = binary.LittleEndian.AppendUint32(message, w)
			}
		}
		sum := h.Sum(message)
		for k := range digestWords {
			dst[digestWords*i+k] = binary.LittleEndian.Uint32(sum[wordBytes*k:])
		}
	}
}
