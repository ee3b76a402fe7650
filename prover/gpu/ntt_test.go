package gpu

import (
	"slices"
	"testing"

	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/source"
	"rpp-node/prover/platform/testenv"
)

// Each height has its own passes and windows. At full size, the test goes up to the first height with three passes.
func TestNTT(t *testing.T) {
	d, top := open(t), source.TileBits+5
	if testenv.FullSize(t) && testenv.InGate() {
		top = 2*source.TileBits - sectorBits + 1
	}
	for log := range top + 1 {
		must(t, d.checkNTT(field.KoalaBear4, nttCase{log, max(0, min(log%4, 16-log)), sectorBits, true}))
		if log%3 == 1 {
			must(t, d.checkNTT(field.BabyBear4, nttCase{log, 0, sectorBits, false}))
		}
	}
}

func TestPasses(t *testing.T) {
	for log, want := range map[int][]pass{
		0:  {{0, 0, 0}},
		12: {{0, 12, 0}},
		17: {{0, 12, 0}, {12, 5, 7}},
		21: {{0, 12, 0}, {12, 9, 3}},
		22: {{0, 12, 0}, {12, 9, 3}, {21, 1, 11}},
	} {
		if got := passes(log, sectorBits); !slices.Equal(got, want) {
			t.Errorf("2^%d rows: %v, want %v", log, got, want)
		}
	}
}
