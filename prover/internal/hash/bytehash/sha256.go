package bytehash

import (
	"math/bits"

	"rpp-node/prover/internal/hash/bytehash/internal/constants"
)

// sha256Start is the chaining value before the first block.
var sha256Start = func() chains {
	c := repeated(constants.IV)
	for i := range c {
		c[i] = bits.ReverseBytes32(c[i])
	}
	return c
}()

// A schedule is what the rounds of SHA-256 add for one block: its message schedule plus the round
// constants. Messages of one length share the schedule of a block that has only padding.
type schedule [len(constants.K)]uint32

// pairPadding is the block that follows a pair of digests.
var pairPadding = paddingSchedule(blockWords)

// paddingSchedule returns the block that follows a message whose words fill whole blocks.
func paddingSchedule(words int) (w schedule) {
	length := uint64(words) * 32
	w[0], w[blockWords-2], w[blockWords-1] = 1<<31, uint32(length>>32), uint32(length)
	for i := blockWords; i < len(w); i++ {
		x, y := w[i-15], w[i-2]
		w[i] = w[i-16] + w[i-7] +
			(bits.RotateLeft32(x, -7) ^ bits.RotateLeft32(x, -18) ^ x>>3) +
			(bits.RotateLeft32(y, -17) ^ bits.RotateLeft32(y, -19) ^ y>>10)
	}
	for i, k := range constants.K {
		w[i] += k
	}
	return w
}

// sha256Padding is what follows every message of one length.
type sha256Padding struct {
	// suffix is the padding if it begins inside a block. Otherwise suffixWords is 0, and last is the padding.
	suffix      [blockWords + 2]uint32
	suffixWords int
	last        schedule
}

func (p *sha256Padding) set(words int) {
	*p = sha256Padding{}
	if words%blockWords == 0 {
		p.last = paddingSchedule(words)
		return
	}
	const least = 3 // the word with the first bit, and the length
	n := least + -(words+least)&(blockWords-1)
	length := bits.ReverseBytes64(uint64(words) * 32)
	p.suffix[0], p.suffix[n-2], p.suffix[n-1] = 0x80, uint32(length), uint32(length>>32)
	p.suffixWords = n
}

// blocksSHA256 is compress for SHA-256.
func (g *group) blocksSHA256(rows []uint32, stride, blocks int) {
	from := &g.chain
	if g.blocks == 0 {
		from = &sha256Start
	}
	var last *schedule
	if (g.blocks+blocks)*blockWords == g.words {
		last = &g.last
	}
	g.kernel.compressSHA256(g.chain[:], from, rows, stride, blocks, last)
}
