package shard

import (
	"maps"
	"slices"

	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/system"
)

// buffers owns the memory outside the Go heap that a participant keeps between steps.
//
// The committed rows of a matrix (its low-degree extension) are several times as large as its values, and may not all
// fit in memory. The rows are therefore kept in blocks, each of which is large enough to determine the columns'
// polynomials. Once the participant has one block, it can free the values, and compute any other block with NTTs.
//
// A block is one shard, or one coset of the trace's height if that is larger. With a blow-up of 4 and 8 shards, for
// example, there are 4 blocks of 2 shards each. A matrix that is not sharded is a single block, and so is every matrix
// of the witness if participant.alone is set.
//
// A slot is the buffer for one block of a matrix. Each block gets the next free slot when it is first used. If the
// slots run out, the remaining blocks share the last slot, whose contents are overwritten with the block that is
// needed. With a limit of 2 slots:
//
//	block used  slot 0  slot 1 (shared)
//	3           3       -
//	0           3       0
//	1           3       1, computed from block 3
//	0           3       0, computed again
//
// A block never changes its slot, because its Merkle subtree refers to the buffer. The mode Frugal saves the
// most memory, by having only one slot.
type buffers struct {
	// These are the values from which rows are extended, by matrix: the traces, the lookup columns, the quotient's
	// chunks and, in a zero-knowledge proof, their masked copies.
	traces, lookups, chunks []matrix.Matrix
	maskedValues            map[system.RoundKind][]matrix.Matrix
	ownsTraces, ownsChunks  bool // otherwise they are only read

	slotLimit        int         // the number of slots per matrix, or 0 if there is no limit
	slots            map[int]int // the slot of each block, which is the same for every matrix
	blocks           map[slotKey]block
	hasUnfilledSlots bool // some blocks are incomplete: an extension is under way, or was interrupted

	// sharedSlotBlock is the block that entered the shared slot last. A step begins with that block, which saves a
	// conversion. A Query step reads only one commitment, so the block is also recorded for each commitment (round).
	sharedSlotBlock        int
	sharedSlotBlockByRound map[system.RoundKind]int

	trees map[treeKey]*tree.Tree // the shards' Merkle subtrees
	// unusedBytes is the memory that the queries may spend on recomputing rows (pruned.go). It comes from what discard
	// has freed, or from a fixed allowance.
	unusedBytes int64
}

// allRows is the shard number and the slot number that stand for all rows of a matrix.
const allRows = -1

// slotKey identifies a slot of one matrix of one commitment.
type slotKey struct {
	round     system.RoundKind
	mat, slot int
}

// block is the content of a slot.
type block struct {
	matrix.Matrix
	index int // which block of the matrix it is (Job.blockOf)
}

type treeKey struct {
	id    TreeID
	shard int
}

func newBuffers(traces []matrix.Matrix, ownsTraces bool, slotLimit int) buffers {
	return buffers{
		traces: slices.Clone(traces), ownsTraces: ownsTraces, slotLimit: slotLimit,
		maskedValues:           map[system.RoundKind][]matrix.Matrix{},
		sharedSlotBlockByRound: map[system.RoundKind]int{},
		slots:                  map[int]int{},
		blocks:                 map[slotKey]block{},
		trees:                  map[treeKey]*tree.Tree{},
	}
}

// slotOf returns the slot of a block, and assigns one at the first call.
func (b *buffers) slotOf(blockIndex int) int {
	slot, ok := b.slots[blockIndex]
	if ok {
		return slot
	}
	slot = len(b.slots)
	if b.slotLimit > 0 {
		slot = min(slot, b.slotLimit-1)
	}
	b.slots[blockIndex] = slot
	return slot
}

// sharesSlot reports whether there are more blocks than slots, so that reading a row may take an NTT.
func (b *buffers) sharesSlot() bool { return b.slotLimit > 0 && len(b.slots) > b.slotLimit }

// setSlot records the content of a slot.
func (b *buffers) setSlot(key slotKey, content block) {
	b.blocks[key] = content
	if key.slot == b.slotLimit-1 {
		b.sharedSlotBlock = content.index
		b.sharedSlotBlockByRound[key.round] = content.index
	}
}

// anyBlock returns a block of a matrix, and whether there is one.
func (b *buffers) anyBlock(k system.RoundKind, mat int) (block, bool) {
	for slot := allRows; slot < len(b.slots); slot++ {
		if held, ok := b.blocks[slotKey{k, mat, slot}]; ok {
			return held, true
		}
	}
	return block{}, false
}

// takeBlocks removes the blocks of a commitment, and passes their ownership to take.
func (b *buffers) takeBlocks(k system.RoundKind, take func(slotKey, block)) {
	for key, held := range b.blocks {
		if key.round == k {
			take(key, held)
			delete(b.blocks, key)
		}
	}
}

// discard frees the rows and subtrees of a commitment.
func (b *buffers) discard(k system.RoundKind) {
	for key, t := range b.trees {
		if key.id == (TreeID{Round: k}) {
			b.unusedBytes += tree.KeptBytes(t.Width())
			t.Release()
			delete(b.trees, key)
		}
	}
	b.takeBlocks(k, func(_ slotKey, held block) {
		b.unusedBytes += field.WordBytes * int64(len(held.Values))
		held.Put()
	})
}

// dropTrace forgets a trace, and frees it if the participant owns it.
func (b *buffers) dropTrace(table int) {
	if b.ownsTraces {
		b.traces[table].Put()
	}
	b.traces[table] = matrix.Matrix{}
}

// dropMasked frees the masked matrices. They are computed again when they are needed.
func (b *buffers) dropMasked() {
	for _, mats := range b.maskedValues {
		putAll(mats)
	}
	clear(b.maskedValues)
}

// release frees all owned buffers, except those whose first element's address is in kept.
func (b *buffers) release(kept map[*field.Elem]bool) {
	for _, t := range b.trees {
		t.Release()
	}
	own := slices.Concat(append(slices.Collect(maps.Values(b.maskedValues)), b.lookups)...)
	for _, held := range b.blocks {
		own = append(own, held.Matrix)
	}
	if b.ownsChunks {
		own = append(own, b.chunks...)
	}
	if b.ownsTraces {
		own = append(own, b.traces...)
	}
	putAll(slices.DeleteFunc(own, func(m matrix.Matrix) bool { return len(m.Values) > 0 && kept[&m.Values[0]] }))
	*b = buffers{}
}

func putAll(mats []matrix.Matrix) {
	for _, m := range mats {
		m.Put()
	}
}
