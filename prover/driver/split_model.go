package driver

import (
	"math"

	"rpp-node/prover/field"
	"rpp-node/prover/shard"
	"rpp-node/prover/split"
	"rpp-node/prover/system"
)

// To decide how many devices should share a proof, the scheduler must know how much memory each participant needs, and
// how much of the work can be divided. This file predicts both from the circuit and the heights of its tables.
//
// The committed rows are divided into shards, which are the units of work. A block is a run of shards whose low-degree
// extension is computed as a whole. One participant, the coordinator, combines the results.

// These costs apply only to a participant of a split proof. Like those in cost.go, they are estimates in nanoseconds of
// one AVX2 core.
const (
	// blockCellCost is the part of extendCost that a participant pays for each cell of a block, even if it has only
	// some of the block's shards.
	blockCellCost = 4.5 * cellFactor
	// wireByteCost is for encoding, hashing and copying a byte of the quotient, at both ends.
	wireByteCost = 4
)

// SplitOf predicts the memory and the time of a proof that is split among devices. memoryOf predicts all memory of a
// participant that has the given number of threads (workers), in a proof with 2^logShards shards.
//
// The work falls into three classes:
//
//   - Split.Repeated is not divided, because every participant does it or waits for it. It is the work on the traces,
//     the lookups and the small matrices, the sending of the quotient, and the encoding of the proof.
//   - Split.Extension is divided by blocks.
//   - The remainder is divided by shards.
func SplitOf(s *system.System, logHeights []int, memoryOf func(workers, logShards int) ParticipantMemory) Split {
	// Predict the memory. The smallest shards are assumed, because their trees take the most. WithoutOverlap selects
	// the more cautious prediction, which is the one that the Raft log records.
	oneThread := memoryOf(1, MaxLogShards).WithoutOverlap()
	m := Split{
		Blocks:    oneThread.Blocks,
		SeatBytes: oneThread.Bytes(0), // the memory without any block
		// A participant may own Overload times as many blocks as it can store. It recomputes the rows of the excess
		// blocks when it needs them, but keeps their Merkle trees.
		BlockBytes: oneThread.Rows + split.Overload*oneThread.Trees,
	}
	twoThreads := memoryOf(2, MaxLogShards).WithoutOverlap()
	m.ThreadBytes = twoThreads.Bytes(0) - m.SeatBytes // No further thread adds more than the second.

	// Add up the repeated work and the extension, in nanoseconds.
	hashing, degree := hashCostsOf(s), float64(s.Ext.D)
	repeated := baseCost + proofByteCost*float64(s.LeastProofBytes(logHeights)) + compileCost*float64(Operations(s))
	extension := 0.0
	for _, r := range s.Rounds(logHeights) {
		if r.Kind == system.Preprocessed && DefaultClusterKey(s) == KeyOrdinary {
			continue // RepeatedKeyCost accounts for this commitment.
		}
		for _, mat := range r.Mats {
			logRows := mat.LogHeight + s.FRI.LogBlowup
			cells := math.Ldexp(float64(mat.Width), logRows)
			isSmall := logRows <= shard.DefaultPlan().LogCrown
			if isSmall { // The coordinator commits to it alone.
				repeated += extendCost*cells + hashing.treeCost(logRows, mat.Width)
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
		rowCost := traceCellCost * float64(t.Width)
		for _, l := range t.Lookups {
			rowCost += fractionCost * degree * degree * float64(len(l.Tuples))
		}
		repeated += math.Ldexp(rowCost, logHeight)
		// WireBytes is the size of the quotient: one extension element for each row of each chunk.
		m.WireBytes += int64(field.WordBytes*s.Ext.D) << (logHeight + s.Layout.Tables[i].LogChunks)
	}
	if m.WireBytes > MaxWireBytes {
		return Split{Blocks: 1} // This forbids a split.
	}

	// Express both as fractions of the whole proof.
	whole := CellCost*float64(Cells(s, logHeights)) - RepeatedKeyCost(s)
	m.Repeated = min((repeated+wireByteCost*float64(m.WireBytes))/whole, 1)
	m.Extension = min(extension/whole, 1-m.Repeated)
	return m
}

// RepeatedKeyCost returns the cost of the proving key that every participant pays, but only for its first proof of a
// circuit. A Split omits that cost. It depends on the kind of key that a cluster uses:
//
//   - An ordinary key stores the extension and the Merkle tree of the preprocessed columns. Each participant builds
//     the whole key.
//   - A divided key stores only the columns' values. The participants share the work on them, which the Split
//     includes, so the result is 0.
func RepeatedKeyCost(s *system.System) float64 {
	if DefaultClusterKey(s) == KeyDivided {
		return 0
	}
	return KeyCost(s)
}
