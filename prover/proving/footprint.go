package proving

import (
	"slices"

	"rpp-node/prover/driver"
	"rpp-node/prover/engine"
	"rpp-node/prover/internal/required"
	"rpp-node/prover/stark"
	"rpp-node/prover/system"
)

// SeatBytes bounds the memory of a participant that holds all shards of a proof that takes so much alone.
// With Options.MemoryLimit, a participant can do with less.
func SeatBytes(alone int64, cells uint64) int64 { return driver.SeatBytes(alone, cells) }

// seatSize predicts the memory of a participant in any proof of a variant with these possible heights.
func seatSize(s *system.System, heights [][]int, workers, logShards int) driver.SeatSize {
	return driver.BuiltInSeatSize(s, tallest(heights), workers, logShards)
}

// tallest returns each table's greatest log height among those that a variant may have.
func tallest(heights [][]int) []int {
	most := slices.Clone(heights[0])
	for _, h := range heights[1:] {
		for i := range most {
			most[i] = max(most[i], h[i])
		}
	}
	return most
}

// PeakBytes predicts the memory of a process that proves a system alone, from traces that lie outside the
// Go heap as those of the families do.
func PeakBytes(s *system.System, heights []int, workers int) int64 {
	return driver.BuiltInFootprint(s, heights, workers, driver.Mode{}).Peak
}

// AdmitTraces makes room for such a proof and for otherBytes beside it, and returns the options with
// which to call stark.Prove. If the proof does not fit the memory limit, the error is a *MemoryError.
func (o *Options) AdmitTraces(pk *stark.Key, heights []int, otherBytes int64) (stark.Options, error) {
	if err := required.NonZero("proving key", pk); err != nil {
		return stark.Options{}, err
	}
	f := driver.BuiltInFootprint(pk.Sys, heights, o.Device.Workers(), driver.Mode{Frugal: o.Frugal, GPU: o.Accelerator != nil, Split: o.Seat != nil})
	f.Peak += otherBytes
	tidy, err := engine.Admit(f, o.MemoryLimit, o.KeepMemory)
	how := engine.ProverOptions(o.forEngine())
	how.Begin = func(s stark.Stage) {
		if tidy(s); o.Begin != nil {
			o.Begin(s)
		}
	}
	return how, err
}

// fitsAny refuses, before a witness is expanded, what would not fit the limit at any of
// the heights that its variant may have.
func fitsAny(pk *stark.Key, heights [][]int, m driver.Mode, o engine.Options) error {
	if o.MemoryLimit == 0 {
		return nil
	}
	var err error
	m.LogShards, m.Blocks = min(pk.Sys.FRI.LogBlowup, driver.MaxLogShards), 1 // the least that a split needs
	for _, h := range heights {
		if err = CheckMemory(driver.BuiltInFootprint(pk.Sys, h, o.Device.Workers(), m).Peak, o.MemoryLimit); err == nil {
			return nil
		}
	}
	return err
}
