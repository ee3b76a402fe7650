//width:any

package footprint

import (
	"cmp"
)

// Overload is the factor by which a participant's blocks may exceed its capacity. The participant computes the rows
// of the excess blocks again in every step, but it keeps their Merkle trees and codewords.
const Overload = 2

// ParticipantMemory is the memory of one participant of a split proof, in bytes. The participant holds its committed
// rows in blocks (see shard.Part.Blocks).
type ParticipantMemory struct {
	Blocks int   // of the whole proof
	Traces int64 // by how much the traces exceed the buffers that are made after their last use
	Mapped int64 // what else lies outside the Go heap for any number of blocks, mostly scratch memory
	Other  int64 // the process, the key, the crown and the quotient's values
	Rows   int64 // of one block
	Trees  int64 // the Merkle trees, the FRI codewords and the constants of one block, which lie mostly in the Go heap
	// Relayed is for the copy of the quotient that the participant's worker keeps outside this process, as far as Other
	// does not leave memory for that copy.
	Relayed int64
	// Overlap is the part of Mapped that is freed before the FRI codewords and trees are made, and so shares their memory.
	// It is not subtracted in frugal mode.
	Overlap int64
	// Frugal says that the participant has the trees of all blocks, however few rows it holds.
	Frugal bool
}

// Bytes is the memory of a participant with capacity for the given number of blocks. It may keep the trees of more blocks than that.
func (z ParticipantMemory) Bytes(blocks int) int64 {
	return z.mappedBytes(blocks) + z.Other + z.treesBytes(blocks) + z.Relayed
}

// mappedBytes is the part of Bytes that lies outside the Go heap.
func (z ParticipantMemory) mappedBytes(blocks int) int64 {
	mapped := z.Traces + z.Mapped + int64(blocks)*z.Rows
	if z.Frugal {
		return mapped + z.Rows/8 // for the pruned NTTs of the queries
	}
	return mapped - z.Overlap
}

// WithoutOverlap returns the larger prediction that the Raft log records.
func (z ParticipantMemory) WithoutOverlap() ParticipantMemory {
	z.Overlap = 0
	return z
}

// treesBytes is the memory for the trees of a participant that may hold this many blocks. Unless the participant is overloaded,
// the memory for the further trees holds the garbage of the heap.
func (z ParticipantMemory) treesBytes(blocks int) int64 {
	if z.Frugal {
		blocks = z.Blocks
	}
	return max(WithGarbage(int64(blocks)*z.Trees), int64(min(Overload*blocks, z.Blocks))*z.Trees)
}

// WithGarbage adds what the collector's pace lets the Go heap hold beside live bytes.
func WithGarbage(live int64) int64 { return live + live/4 }

// MaxBlocks is the most blocks that fit a limit, and at least 1. A limit of 0 is no limit.
func (z ParticipantMemory) MaxBlocks(limit int64) int {
	blocks := z.Blocks
	for blocks > 1 && !Fits(z.Bytes(blocks), limit) {
		blocks--
	}
	return blocks
}

// Footprint is Bytes for an admission. With 0 blocks, it covers all blocks.
func (z ParticipantMemory) Footprint(blocks int) Footprint {
	blocks = cmp.Or(blocks, z.Blocks)
	mapped := z.mappedBytes(blocks)
	f := Footprint{Peak: z.Bytes(blocks), Stage: StageFold, Mapped: map[Stage]int64{}, Buffers: mapped}
	for _, stage := range []Stage{StagePrepare, StageFold} {
		f.Mapped[stage] = mapped
	}
	f.Heap = f.Peak - mapped - z.Relayed
	return f
}

// Mebibytes converts bytes to MiB, rounding up.
func Mebibytes(bytes int64) int64 { return (bytes + 1<<20 - 1) >> 20 }

// Fits compares whole mebibytes, as messages print them. A limit of 0 is no limit.
func Fits(need, limit int64) bool { return limit == 0 || Mebibytes(need) <= limit>>20 }
