package bytehash

import (
	"encoding/binary"
	"slices"

	"rpp-node/prover/keccak"
)

// A Tail hashes messages that differ only in their last word, for a proof of work.
type Tail interface {
	// Ends sets dst[k] to the last word of the digest of the message that ends in words[k].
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
	k := h.kernel()
	if k == library {
		return &libraryTail{h, slices.Concat(prefix, make([]byte, wordBytes))}
	}
	words := make([]uint32, len(prefix)/wordBytes)
	for i := range words {
		words[i] = binary.LittleEndian.Uint32(prefix[wordBytes*i:])
	}
	whole := len(words) / blockWords * blockWords
	t := &groupTail{rest: words[whole:]}
	t.group.setUp(k, len(words)+1)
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
}

func (t *groupTail) Ends(dst, words *[Batch]uint32) {
	g := &t.group
	g.position, g.chain = t.position, t.chain
	g.write(t.rest, 0, len(t.rest))
	g.write(words[:], 1, 1)
	g.finish()
	for k := range dst {
		dst[k] = g.chain[(k+1)*digestWords-1]
	}
}

type libraryTail struct {
	hash    Hash
	message []byte
}

func (t *libraryTail) Ends(dst, words *[Batch]uint32) {
	for k, w := range words {
		binary.LittleEndian.PutUint32(t.message[len(t.message)-wordBytes:], w)
		sum := t.hash.Sum(t.message)
		dst[k] = binary.LittleEndian.Uint32(sum[len(sum)-wordBytes:])
	}
}
