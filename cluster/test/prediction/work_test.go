//go:build linux

package prediction

import (
	"testing"
	"time"

	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/usercircuit/shapetest"
)

// TestWorkMatchesRecordedTimes compares the count of work with CPU times that were recorded on one AVX2 core. One kind of
// work dominates each circuit. The test proves nothing.
func TestWorkMatchesRecordedTimes(t *testing.T) {
	const (
		cellTime  = 110 * time.Nanosecond // what the calibration gave on that core
		tolerance = 1.3
	)
	for name, c := range map[string]struct {
		took time.Duration
		shapetest.Design
	}{
		"more chunks than the blow-up": {5550 * time.Millisecond, shapetest.Design{
			Ext: field.KoalaBear5, Hash: merkle.KeccakBytes, LogBlowup: 2, LogArity: 2, Grinding: 18, Tables: []shapetest.Table{
				{LogRows: 16, Free: 24, Derived: 24, Terms: 4, Degree: 2},
				{LogRows: 15, Free: 395, Derived: 396, Terms: 2, Degree: 7},
				{LogRows: 12, Free: 177, Derived: 178, Terms: 4, Degree: 5},
			},
		}},
		"lookups": {800 * time.Millisecond, shapetest.Design{
			Ext: field.BabyBear5, Hash: merkle.KeccakBytes, LogBlowup: 1, LogArity: 2,
			Tables: []shapetest.Table{{LogRows: 15, Free: 83, Derived: 83, Terms: 2, Degree: 2, Lookups: 24}},
		}},
		"narrow quotient chunks": {250 * time.Millisecond, shapetest.Design{
			Ext: field.KoalaBear4, Hash: merkle.Poseidon2, LogBlowup: 4, LogArity: 3,
			Tables: []shapetest.Table{{LogRows: 13, Free: 8, Derived: 9, Terms: 2, Degree: 7}},
		}},
		"hashing": {1300 * time.Millisecond, light},
	} {
		job, err := jobOf(c.Design, c.System(t))
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		predicted := time.Duration(job.Cost.Cells) * cellTime
		if ratio := float64(c.took) / float64(predicted); ratio > tolerance || ratio < 1/tolerance {
			t.Errorf("%s: predicted %v, but the proof took %v", name, predicted, c.took)
		}
	}
}
