package engine

import (
	"math"

	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/split"
	"rpp-node/prover/field"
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

// SplitOf predicts the memory and the time of a proof that is split among devices. memoryOf must predict the memory of
// one participant that has the given number of threads (workers), in a proof with 2^logShards shards.
//
// The time is modelled as in Amdahl's law, with three classes of work:
//
//   - Split.Repeated does not shrink, because every participant does it or waits for it. It is the work on the traces,
//     the lookups and the small matrices, the sending of the quotient, and the encoding of the proof.
//   - Split.Extension is divided by blocks. A participant pays for a whole block even if it owns only one of its shards.
//   - The remainder is divided by shards.
//
// For example, let Repeated be 0.1 and Extension 0.3, with 4 blocks of 2 shards each. A participant that owns one shard
// then needs 0.1 + 0.3/4 + 0.6/8 = 0.25 of the time of the whole proof.
func SplitOf(s *system.System, logHeights []int, memoryOf func(workers, logShards int) ParticipantMemory) Split {
	// Predict the memory, as a base amount, an amount per block and an amount per thread. Assume the smallest shards,
	// because their Merkle trees take the most memory. WithoutOverlap selects the more cautious prediction, which is the
	// one that the Raft log records.
	oneThread := memoryOf(1, MaxLogShards).WithoutOverlap()
	model := Split{
		Blocks:    oneThread.Blocks,
		SeatBytes: oneThread.Bytes(0), // the memory without any block
		// For each block whose rows it stores, a participant may own Overload blocks. It recomputes the rows of the
		// others when it needs them, but keeps the Merkle trees of all of them.
		BlockBytes: oneThread.Rows + split.Overload*oneThread.Trees,
	}
	twoThreads := memoryOf(2, MaxLogShards).WithoutOverlap()
	model.ThreadBytes = twoThreads.Bytes(0) - model.SeatBytes // No further thread adds more than the second.

	// Add up the repeated work and the extension, in nanoseconds.
	hashing, degree := hashCostsOf(s), float64(s.Ext.D)
	repeated := baseCost + proofByteCost*float64(s.LeastProofBytes(logHeights)) + compileCost*float64(Operations(s))
	extension := 0.0
	for _, r := range s.Rounds(logHeights) {
		if r.Kind == system.Preprocessed && DefaultClusterKey(s) == KeyOrdinary {
			continue // This commitment is part of the proving key; see RepeatedKeyCost.
		}
		for _, mat := range r.Mats {
			logRows := mat.LogHeight + s.FRI.LogBlowup
			cells := math.Ldexp(float64(mat.Width), logRows)
			isSmall := logRows <= shard.DefaultPlan().LogCrown
			if isSmall { // The matrix is not divided into shards, so the coordinator commits to it alone.
				repeated += extendCost*cells + hashing.treeCost(logRows, mat.Width)
				continue
			}
			extension += blockCellCost * cells
			if s.Hides() { // A zero-knowledge proof doubles the height, so half of the rows are masks.
				repeated += math.Ldexp(maskedCellCost*float64(mat.Width), mat.LogHeight-1)
			}
		}
	}
	// Add the work on each table's trace and lookups, which is repeated too.
	for i, logHeight := range logHeights {
		t := &s.Circuit.Tables[i]
		rowCost := traceCellCost * float64(t.Width)
		for _, l := range t.Lookups {
			rowCost += fractionCost * degree * degree * float64(len(l.Tuples))
		}
		repeated += math.Ldexp(rowCost, logHeight)
		// WireBytes is the size of the quotient: one extension element for each row of each chunk.
		model.WireBytes += int64(field.WordBytes*s.Ext.D) << (logHeight + s.Layout.Tables[i].LogChunks)
	}
	if model.WireBytes > MaxWireBytes {
		return Split{Blocks: 1} // This forbids a split.
	}

	// Express both as fractions of the whole proof.
	wholeCost := CellCost*float64(Cells(s, logHeights)) - RepeatedKeyCost(s)
	model.Repeated = min((repeated+wireByteCost*float64(model.WireBytes))/wholeCost, 1)
	model.Extension = min(extension/wholeCost, 1-model.Repeated)
	return model
}

// RepeatedKeyCost returns the time that every participant spends on building the proving key. A Split omits it, because
// a participant pays it only for its first proof of a circuit. It depends on the kind of key that a cluster uses:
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
