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
// The committed rows of a matrix (its low-degree extension) are kept in blocks. A block is one shard, or one coset of
// the trace's height if shards are smaller than that. One block suffices to interpolate the columns, so the participant
// can give up a matrix's original values once it has a block, and computes any further block from a block that it has. A
// matrix that is not sharded is one block. So is every matrix of the witness if participant.alone is set.
//
// A block lives in a slot. If the slots are limited, the last slot is shared: it is converted in place into whichever of
// its blocks is needed. A block never changes its slot, because its subtree refers to the buffer. Frugal mode
// (Part.Frugal) has one slot. For example, with a limit of 2, blocks that are first used in the order 3, 0, 1 get the
// slots 0, 1, 1.
type buffers struct {
	// These are the values from which rows are extended, by matrix: the traces, the lookup columns, the quotient's
	// chunks and, in a hiding proof, their masked copies.
	traces, lookups, chunks []matrix.Matrix
	maskedValues            map[system.RoundKind][]matrix.Matrix
	ownsTraces, ownsChunks  bool // otherwise they are only read

	slotLimit              int         // 0 if there is no limit
	slots                  map[int]int // the slot of each block, which is the same for every matrix
	blocks                 map[slotKey]block
	sharedSlotBlock        int                      // the block that entered the shared slot last; using it first saves an NTT
	sharedSlotBlockByRound map[system.RoundKind]int // likewise, by commitment, because a Query step reads only one
	hasUnfilledSlots       bool                     // some blocks are incomplete: an extension is under way, or was interrupted

	trees       map[treeKey]*tree.Tree
	unusedBytes int64 // memory for the queries' NTTs (pruned.go): what discard has freed, or a fixed allowance
}

// allRows is the shard number and the slot number that stand for all rows of a matrix.
const allRows = -1

type slotKey struct {
	round     system.RoundKind
	mat, slot int
}

// block is the content of a slot.
type block struct {
	matrix.Matrix
	index int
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
