package driver

import (
	"math"

	"rpp-node/prover/field"
	"rpp-node/prover/shard"
	"rpp-node/prover/split"
	"rpp-node/prover/system"
)

// This file gives the scheduler its model of a split proof. A shard is a range of the committed rows, and the unit of
// work. A block is a run of shards whose low-degree extension is computed as a whole.

// These costs apply only to a participant of a split proof. Like those in cost.go, they are estimates in nanoseconds of
// one AVX2 core.
const (
	// blockCellCost is the part of extendCost that a participant pays for each cell of a block, even if it has only
	// some of the block's shards.
	blockCellCost = 4.5 * cellFactor
	// wireByteCost is for encoding, hashing and copying a byte of the quotient, at both ends.
	wireByteCost = 4
)

// SplitOf predicts the memory and the time of a proof that is split among devices. size predicts all memory of a
// participant that has the given number of threads (workers), in a proof with 2^logShards shards.
//
// The work falls into three classes. Every participant repeats, or waits for, the work on the traces and the lookups,
// the small matrices, and the encoding of the proof (Split.Repeated). The extension is divided by blocks of rows
// (Split.Extension). The remainder is divided by shards.
func SplitOf(s *system.System, logHeights []int, size func(workers, logShards int) ParticipantMemory) Split {
	z := size(1, MaxLogShards).WithoutOverlap() // the smallest shards have the most memory in their trees
	// z.Bytes(0) is the memory without any block. A participant may own Overload times as many blocks as it stores rows
	// for, and recomputes the other rows. Each stored block is therefore charged with the trees of Overload blocks.
	m := Split{Blocks: z.Blocks, SeatBytes: z.Bytes(0), BlockBytes: z.Rows + split.Overload*z.Trees}
	m.ThreadBytes = size(2, MaxLogShards).WithoutOverlap().Bytes(0) - m.SeatBytes // No further thread adds more than the second.
	h, d := hashCostsOf(s), float64(s.Ext.D)
	repeated := baseCost + proofByteCost*float64(s.LeastProofBytes(logHeights)) + compileCost*float64(Operations(s))
	extension := 0.0
	for _, r := range s.Rounds(logHeights) {
		if r.Kind == system.Preprocessed && DefaultClusterKey(s) == KeyOrdinary { // See RepeatedKeyCost.
			continue
		}
		for _, mat := range r.Mats {
			logRows := mat.LogHeight + s.FRI.LogBlowup
			cells := math.Ldexp(float64(mat.Width), logRows)
			if logRows <= shard.DefaultPlan().LogCrown { // The coordinator commits to such a small matrix alone.
				repeated += extendCost*cells + h.treeCost(logRows, mat.Width)
				continue
			}
			extension += blockCellCost * cells
			if s.Hides() { // A zero-knowledge proof doubles the height, so half of the rows are masks.
				repeated += math.Ldexp(maskedCellCost*float64(mat.Width), mat.LogHeight-1)
			}
		}
	}
	for i, logHeight := range logHeights {
		t := &s.Circuit.Tables[i]
		row := traceCellCost * float64(t.Width)
		for _, l := range t.Lookups {
			row += fractionCost * d * d * float64(len(l.Tuples))
		}
		repeated += math.Ldexp(row, logHeight)
		// WireBytes is the size of the quotient: one extension element for each row of each chunk.
		m.WireBytes += int64(field.WordBytes*s.Ext.D) << (logHeight + s.Layout.Tables[i].LogChunks)
	}
	if m.WireBytes > MaxWireBytes {
		return Split{Blocks: 1} // This forbids a split.
	}
	whole := CellCost*float64(Cells(s, logHeights)) - RepeatedKeyCost(s)
	m.Repeated = min((repeated+wireByteCost*float64(m.WireBytes))/whole, 1)
	m.Extension = min(extension/whole, 1-m.Repeated)
	return m
}

// RepeatedKeyCost returns the work on the key that a Split omits, because a device does it only for its first proof of
// a circuit. A participant with an ordinary key does all of that work, and participants with divided keys share it. The
// result is 0 if DefaultClusterKey is divided, because the Split then includes the key.
//
// An ordinary key stores the extension and the Merkle tree of the preprocessed columns. A divided key stores just their
// values.
func RepeatedKeyCost(s *system.System) float64 {
	if DefaultClusterKey(s) == KeyDivided {
		return 0
	}
	return KeyCost(s)
}
