package driver

import (
	"math"

	"rpp-node/prover/field"
	"rpp-node/prover/internal/crew"
	"rpp-node/prover/shard"
	"rpp-node/prover/system"
)

// Split is what a planner must know about a proof to share it among devices. It is zero if the proof is not to be split.
type Split struct {
	// Blocks is the number of independent parts of the extension. A participant extends each block of which it has a shard.
	Blocks int
	// A participant with n blocks needs SeatBytes + n·BlockBytes, and ThreadBytes for each thread after the first.
	SeatBytes, BlockBytes, ThreadBytes int64
	// These are fractions of the time of the whole proof. Every participant does the repeated work, or waits while the
	// coordinator does. The extension is divided by blocks, and all other work by shards.
	Repeated, Extension float64
	// WireBytes is the size of the quotient. The coordinator collects it, and the participants then pass it on to each other.
	WireBytes int64
}

// The costs, like those of Cells, that differ between a participant and a whole proof.
const (
	// blockCellCost is the part of extendCost that a participant pays for a whole block, even if it has only some of the shards.
	blockCellCost = 4.5
	// wireByteCost is for encoding, hashing and copying a byte of the quotient, at both ends.
	wireByteCost = 4
)

// MaxWireBytes bounds the quotient of a proof that a cluster splits. Each worker buffers all of it.
const MaxWireBytes = 1 << 30

// ErrTooFew ends a split whose remaining participants lack the memory for the shards of the lost helpers.
var ErrTooFew = crew.ErrTooFew

// SplitOf models the split of a proof. size predicts all memory of a participant.
func SplitOf(s *system.System, logHeights []int, size func(workers, logShards int) SeatSize) Split {
	z := size(1, MaxLogShards) // the smallest shards have the most memory in their trees
	m := Split{Blocks: z.Blocks, SeatBytes: z.Bytes(0), BlockBytes: z.Rows + crew.Overload*z.Trees}
	m.ThreadBytes = size(2, MaxLogShards).Bytes(0) - m.SeatBytes // no later thread adds more
	h, d := hashCostsOf(s), float64(s.Ext.D)
	repeated, extension := leastCost+proofByteCost*float64(s.LeastProofBytes(logHeights))+compileCost*float64(Operations(s)), 0.0
	for _, r := range s.Rounds(logHeights) {
		for _, mat := range r.Mats {
			logRows := mat.LogHeight + s.FRI.LogBlowup
			cells := math.Ldexp(float64(mat.Width), logRows)
			if r.Kind == system.Preprocessed || logRows <= shard.DefaultPlan().LogCrown { // every key has it, or the coordinator makes it
				repeated += extendCost*cells + h.tree(logRows, mat.Width)
				continue
			}
			if extension += blockCellCost * cells; s.Hides() {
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
		m.WireBytes += int64(field.WordBytes*s.Ext.D) << (logHeight + s.Layout.Tables[i].LogChunks)
	}
	if m.WireBytes > MaxWireBytes {
		return Split{}
	}
	whole := CellCost * float64(Cells(s, logHeights))
	m.Repeated = min((repeated+wireByteCost*float64(m.WireBytes))/whole, 1)
	m.Extension = min(extension/whole, 1-m.Repeated)
	return m
}
