package bytehash

import (
	"encoding/binary"
	"slices"

	"rpp-node/prover/internal/hash/keccak"
)

// A Tail hashes messages that differ only in one word at their end, for a proof of work.
type Tail interface {
	// Ends sets dst[k] to the last word of the digest of the message that has words[k] there.
	Ends(dst, words *[Batch]uint32)
}

// NewTail returns the Tail for messages that begin with prefix, which is a whole number of words.
func (h Hash) NewTail(prefix []byte) Tail {
	if len(prefix)%wordBytes != 0 {
		panic("bytehash: the prefix is not a whole number of words")
	}
	if h == Keccak256 {
		t := &keccakTail{}
		t.Start(prefix)
		return t
	}
	return h.newTail(prefix, nil)
}

// NewTail64 returns the Tail for messages that end in a number of 64 bits, whose lower half varies. The
// prefix is a whole number of such numbers.
func (h Hash) NewTail64(prefix []byte, upper uint32) Tail {
	if len(prefix)%(2*wordBytes) != 0 {
		panic("bytehash: the prefix is not a whole number of 64-bit words")
	}
	if h == Keccak256 {
		t := &keccakTail{}
		t.Start64(prefix, upper)
		return t
	}
	return h.newTail(prefix, []uint32{upper})
}

// newTail returns the Tail of SHA-256 or BLAKE3 for a word between a prefix and a suffix.
func (h Hash) newTail(prefix []byte, suffix []uint32) Tail {
	k := h.kernel(Batch)
	if k == library {
		t := &libraryTail{h, slices.Concat(prefix, make([]byte, wordBytes)), len(prefix)}
		for _, w := range suffix {
			t.message = binary.LittleEndian.AppendUint32(t.message, w)
		}
		return t
	}
	words := make([]uint32, len(prefix)/wordBytes)
	for i := range words {
		words[i] = binary.LittleEndian.Uint32(prefix[wordBytes*i:])
	}
	whole := len(words) / blockWords * blockWords
	t := &groupTail{rest: words[whole:], suffix: suffix}
	t.group.setUp(k, len(words)+1+len(suffix))
	t.group.write(words, 0, whole)
	t.position, t.chain = t.group.position, t.group.chain
	return t
}

type keccakTail struct{ keccak.Tail256 }

func (t *keccakTail) Ends(dst, words *[Batch]uint32) {
	var sums [4][Batch]uint64
	t.Sums(&sums, words)
	for k, lane := range sums[3] {
		dst[k] = uint32(lane >> 32)
	}
}

// groupTail compresses the whole blocks of the prefix only once.
type groupTail struct {
	group group
	// position and chain are those of the group after these blocks, and rest is the remainder of the prefix.
	position position
	chain    chains
	rest     []uint32
	suffix   []uint32
}

func (t *groupTail) Ends(dst, words *[Batch]uint32) {
	g := &t.group
	g.position, g.chain = t.position, t.chain
	g.write(t.rest, 0, len(t.rest))
	g.write(words[:], 1, 1)
	g.write(t.suffix, 0, len(t.suffix))
	g.finish()
	for k := range dst {
		dst[k] = g.chain[(k+1)*digestWords-1]
	}
}

type libraryTail struct {
	hash    Hash
	message []byte
	at      int // where the word lies
}

func (t *libraryTail) Ends(dst, words *[Batch]uint32) {
	for k, w := range words {
		binary.LittleEndian.PutUint32(t.message[t.at:], w)
		sum := t.hash.Sum(t.message)
		dst[k] = binary.LittleEndian.Uint32(sum[len(sum)-wordBytes:])
	}
}
