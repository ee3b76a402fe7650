package driver

import (
	"cmp"

	"rpp-node/prover/field"
	"rpp-node/prover/internal/crew"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/ntt"
	"rpp-node/prover/shard"
	"rpp-node/prover/stark"
	"rpp-node/prover/system"
)

// MaxLogShards bounds the shards of a split proof. With more, its steps would not fit a journal.
const MaxLogShards = 5

// SeatSize is the memory of one participant of a split proof, in bytes. The participant holds its committed
// rows in blocks (see shard.Part.Blocks).
type SeatSize struct {
	Blocks int   // of the whole proof
	Traces int64 // while they exist beside the first block
	Mapped int64 // what else lies outside the Go heap for any number of blocks, mostly scratch memory
	Other  int64 // the process, the key, the crown and the quotient's values
	Rows   int64 // of one block
	Trees  int64 // the Merkle trees and the FRI codewords of one block
}

// Bytes is the memory of a participant with room for so many blocks. It may keep the trees of more blocks than that.
func (z SeatSize) Bytes(blocks int) int64 {
	return z.Traces + z.Mapped + z.Other + int64(blocks)*z.Rows + int64(min(crew.Overload*blocks, z.Blocks))*z.Trees
}

// Room is the most blocks that fit a limit, and at least 1. A limit of 0 is no limit.
func (z SeatSize) Room(limit int64) int {
	blocks := z.Blocks
	for blocks > 1 && !Fits(z.Bytes(blocks), limit) {
		blocks--
	}
	return blocks
}

// Footprint is Bytes for an admission. With 0 blocks, it has room for all.
func (z SeatSize) Footprint(blocks int) stark.Footprint {
	blocks = cmp.Or(blocks, z.Blocks)
	mapped := z.Traces + z.Mapped + int64(blocks)*z.Rows
	f := stark.Footprint{Peak: z.Bytes(blocks), Stage: stark.StageFold, Mapped: map[stark.Stage]int64{}, Buffers: mapped}
	for _, stage := range []stark.Stage{stark.StagePrepare, stark.StageFold} {
		f.Mapped[stage] = mapped
	}
	f.Heap = f.Peak - mapped
	return f
}

// SeatSizeOf predicts the memory of a participant with so many workers, if the proof has 2^logShards shards.
func SeatSizeOf(s *system.System, logHeights []int, workers, logShards int) SeatSize {
	const (
		processBytes = 24 << 20
		// A worker has a stack, and registers or sums for each column.
		stackBytes, columnBytes = 256 << 10, 256
		// The coordinator has the quotient's values as frames, as results, in order, and as the frames of the chunks.
		quotientCopies = 4
	)
	logBlocks, b := min(logShards, s.FRI.LogBlowup), s.FRI.LogBlowup
	logCrown := shard.Plan{LogShards: logShards, LogCrown: shard.DefaultPlan().LogCrown}.CrownLog(max(s.FRI.CapHeight, s.Protocol().FoldCapHeight))
	z, elementBytes := SeatSize{Blocks: 1 << logBlocks}, int64(field.WordBytes*max(s.Ext.D, field.MaxDegree))
	var heap, scratch, constants int64
	widest, top, heights := 0, 0, map[int]bool{}
	wider := make([]int64, len(logHeights)) // by table, one block of a quotient domain that exceeds the committed domain
	for _, r := range s.Rounds(logHeights) {
		tallest := 0
		for _, m := range r.Mats {
			logRows := m.LogHeight + b
			all := int64(field.WordBytes*m.Width) << logRows
			switch {
			case r.Kind == system.Preprocessed:
				heap += all + field.WordBytes*s.PrepSaltElements(m.Table)
			case logRows <= logCrown:
				heap += 2 * all
			default:
				z.Rows += all >> logBlocks
				traces, other := sourceBytes(s, r.Kind, &m, logBlocks < b)
				z.Traces, z.Mapped = z.Traces+traces, z.Mapped+other
			}
			if s.LogExtension(m.Table) > s.LogCosets() && r.Kind != system.Quotient && r.Kind != system.Random {
				wider[m.Table] += all >> logBlocks
			}
			scratch = max(scratch, int64(ntt.ScratchBytes(m.Width, m.LogHeight, b, workers)))
			constants += ntt.ConstantBytes(m.LogHeight)
			widest, tallest, heights[logRows] = max(widest, m.Width), max(tallest, logRows), true
		}
		if top = max(top, tallest); r.Kind == system.Preprocessed {
			heap += tree.KeptBytes(1 << tallest)
		} else {
			z.Trees += subtreesBytes(tallest, logShards) >> logBlocks
		}
	}
	var words, passing int64
	for logRows := range heights {
		words += elementBytes << logRows
	}
	for _, arity := range s.Arities(logHeights) {
		if words += elementBytes << (top - arity); elementBytes != int64(field.WordBytes*s.Ext.D) {
			words += int64(field.WordBytes*s.Ext.D) << top // a copy without the unused coefficients is hashed
		}
		top -= arity
		z.Trees += subtreesBytes(top, logShards) >> logBlocks
	}
	z.Trees += withGarbage(words) >> logBlocks
	for i, h := range logHeights {
		heap += quotientCopies * elementBytes << (h + s.Layout.Tables[i].LogChunks)
		passing = max(passing, wider[i])
	}
	z.Mapped += scratch + passing
	// Each block has constants of its own, forward and inverse.
	constants = min(2*constants<<logBlocks, ntt.MaxConstantBytes)
	z.Other = processBytes + withGarbage(heap+constants) + int64(workers)*int64(stackBytes+columnBytes*widest)
	return z
}

// sourceBytes is the memory of a matrix's values while they exist beside its first block. That block replaces
// the values if they need no masks, no lookup reads them, and the block has their height.
func sourceBytes(s *system.System, k system.RoundKind, m *system.Mat, tallBlocks bool) (trace, other int64) {
	values := int64(field.WordBytes*m.Width) << m.LogHeight
	if tallBlocks {
		other = values
	}
	switch unmasked := values >> s.LogMasking(); {
	case k == system.Main && (s.Hides() || s.Circuit.HasLookups()):
		trace = unmasked
	case k == system.Permutation && s.Hides():
		other += unmasked
	}
	return trace, other
}

// subtreesBytes is what all shards keep of a tree. Small subtrees lie in the Go heap.
func subtreesBytes(logLeaves, logShards int) int64 {
	logShards = min(logShards, logLeaves)
	return withGarbage(tree.KeptBytes(1<<(logLeaves-logShards))) << logShards
}

// withGarbage adds what the collector's pace lets the Go heap hold beside live bytes.
func withGarbage(live int64) int64 { return live + live/4 }
