//go:build linux

package prediction

import (
	"testing"
	"time"

	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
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
		design
	}{
		"more chunks than the blow-up": {5550 * time.Millisecond, design{
			ext: field.KoalaBear5, hash: merkle.KeccakBytes, logBlowup: 2, logArity: 2, grinding: 18, tables: []table{
				{logRows: 16, free: 24, derived: 24, terms: 4, degree: 2},
				{logRows: 15, free: 395, derived: 396, terms: 2, degree: 7},
				{logRows: 12, free: 177, derived: 178, terms: 4, degree: 5},
			},
		}},
		"lookups": {800 * time.Millisecond, design{
			ext: field.BabyBear5, hash: merkle.KeccakBytes, logBlowup: 1, logArity: 2,
			tables: []table{{logRows: 15, free: 83, derived: 83, terms: 2, degree: 2, lookups: 24}},
		}},
		"narrow quotient chunks": {250 * time.Millisecond, design{
			ext: field.KoalaBear4, hash: merkle.Poseidon2, logBlowup: 4, logArity: 3,
			tables: []table{{logRows: 13, free: 8, derived: 9, terms: 2, degree: 7}},
		}},
		"hashing": {1300 * time.Millisecond, light},
	} {
		job, err := c.job(c.system(t))
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		predicted := time.Duration(job.Cost.Cells) * cellTime
		if ratio := float64(c.took) / float64(predicted); ratio > tolerance || ratio < 1/tolerance {
			t.Errorf("%s: predicted %v, but the proof took %v", name, predicted, c.took)
		}
	}
}
