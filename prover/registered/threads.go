package registered

import (
	"math"

	"rpp-node/prover/driver"
	"rpp-node/prover/system"
	"rpp-node/prover/verifier"
)

// roundingBytes covers the rounding in a prediction, which may depend on the statement.
const roundingBytes = 64

// threadCost is the memory of a job with some number of threads.
type threadCost struct {
	normal, least int64 // as from peakBytes
	// lean is normal without the spare buffers that a process keeps.
	lean int64
}

// ModelThreads predicts how the memory of a job depends on the threads of its device. The heights must be those of a
// prepared job. The statement is not needed, because it adds the same amount for every number of threads. Only the spare
// buffers are an exception, so no saving is counted for them.
func ModelThreads(s *system.System, logHeights []int, witnessBytes int64) ThreadModel {
	in := &outline{statement: &verifier.Statement{LogHeights: logHeights}, witnessBytes: witnessBytes}
	o := overheadOf(s, in)
	var costs [plannedWorkers]threadCost
	var most threadCost
	frugalBelow := int64(math.MaxInt64)
	for i := range costs {
		other := o.bytes(i + 1)
		normal, least := proverBytes(s, in, i+1)
		f := shapeOf(s, in, i+1).Footprint(driver.Mode{})
		c := threadCost{normal: normal + other, least: least + other, lean: f.Peak + f.Excess + other}
		frugalBelow = min(frugalBelow, f.Peak+other)
		if c.normal > most.normal {
			most.normal, most.lean = c.normal, c.lean
		}
		costs[i], most.least = c, max(most.least, c.least)
	}
	m := ThreadModel{NormalBytes: most.normal, LeastBytes: most.least, FrugalBelow: frugalBelow, FrugalEven: driver.ExceedsBlowup(s)}
	for _, c := range costs {
		m.Normal = append(m.Normal, max(0, min(most.normal-c.normal, most.lean-c.lean)-roundingBytes))
		m.Least = append(m.Least, max(0, most.least-c.least-roundingBytes))
	}
	z := shapeOf(s, in, 1).SeatSize(driver.MaxLogShards)
	m.BlockBytes = z.Bytes(1) - z.Bytes(0)
	m.AllBlocksSaving = z.Bytes(0) + int64(z.Blocks)*m.BlockBytes - z.Bytes(z.Blocks)
	frugal := z
	frugal.Frugal = true
	m.FrugalSeatBytes = frugal.Bytes(1) - z.Bytes(0)
	m.RepeatedKeyCells = uint64(driver.RepeatedKeyCost(s) / driver.CellCost)
	m.CardBytes, m.TakeoverBytes = gpuBytes(s, in)
	return m
}
