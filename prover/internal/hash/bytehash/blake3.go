package bytehash

import (
	"math/bits"

	"rpp-node/prover/internal/hash/bytehash/internal/constants"
)

// The flags of BLAKE3's compression function.
const (
	chunkStart = 1 << iota
	chunkEnd
	parent
	root
)

// blake3Start is the chaining value before the first block of a chunk, and of a parent node.
var blake3Start = repeated(constants.IV)

// blake3Tree holds the left edge of the tree over the chunks of each message.
type blake3Tree struct {
	// subtrees has the roots of the complete subtrees that wait for a right sibling, the largest first.
	// There is one for each bit that is set in the number of finished chunks. Messages of up to a
	// chunk need none, so it grows on demand.
	subtrees []chains
}

// blocksBLAKE3 is compress for BLAKE3. The last block of the messages may be incomplete.
func (g *group) blocksBLAKE3(rows []uint32, stride, blocks int) {
	chunk, end := g.blocks/chunkBlocks, g.blocks+blocks
	from, first := &g.chain, uint32(0)
	if g.blocks%chunkBlocks == 0 {
		from, first = &blake3Start, chunkStart
	}
	ends := end*blockWords >= g.words
	last, lastWords := uint32(0), min(blockWords, g.words-(end-1)*blockWords)
	switch {
	case ends && chunk == 0:
		last = chunkEnd | root
	case ends || end%chunkBlocks == 0:
		last = chunkEnd
	}
	g.kernel.compressBLAKE3(g.chain[:], from, rows, stride, blocks, chunk, first, last, lastWords)
	if ends || last == 0 {
		return
	}
	depth := bits.OnesCount(uint(chunk))
	for range bits.TrailingZeros(uint(chunk + 1)) {
		depth--
		g.join(&g.subtrees[depth], parent)
	}
	g.subtrees = append(g.subtrees[:depth], g.chain)
}

// finishBLAKE3 is finish for BLAKE3. It leaves the subtrees as they are.
func (g *group) finishBLAKE3() {
	if g.held > 0 {
		g.blocksBLAKE3(g.block[:], pitch, 1)
	}
	lastChunk := (g.words - 1) / (chunkBlocks * blockWords)
	for depth := bits.OnesCount(uint(lastChunk)) - 1; depth >= 0; depth-- {
		flags := uint32(parent)
		if depth == 0 {
			flags |= root
		}
		g.join(&g.subtrees[depth], flags)
	}
}

// join replaces the chaining values by their parents, whose left children are given. It overwrites the block.
func (g *group) join(left *chains, flags uint32) {
	g.kernel.gather(g.block[:], left[:], digestWords, digestWords)
	g.kernel.gather(g.block[digestWords:], g.chain[:], digestWords, digestWords)
	g.kernel.compressBLAKE3(g.chain[:], &blake3Start, g.block[:], pitch, 1, 0, flags, 0, blockWords)
}
