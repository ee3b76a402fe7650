package engine_test

import (
	"testing"

	"rpp-node/prover/goldilocks/engine"
	"rpp-node/prover/usercircuit/shapetest"
)

func TestMemoryOfShapeHDivides(t *testing.T) {
	shape := engine.Dimensions{Sys: shapetest.H.Body(t), Statement: shapetest.H.Statement(), Workers: 16, Keys: engine.KeyDivided}
	whole := shape.Footprint(engine.Mode{}).Peak
	for mode, most := range map[engine.Mode]float64{
		{Frugal: true}: 0.3,
		{Frugal: true, Split: true, LogShards: 5, Blocks: 1}: 0.3,
		{Split: true, LogShards: 4, Blocks: 1}:               0.15,
	} {
		peak := shape.Footprint(mode).Peak
		t.Logf("%+v: %d of %d MiB", mode, peak>>20, whole>>20)
		if float64(peak) > most*float64(whole) {
			t.Errorf("%+v needs more than %v of the whole proof's memory", mode, most)
		}
	}
}
