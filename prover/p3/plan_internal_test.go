package p3

import (
	"testing"

	"rpp-node/prover/driver"
	"rpp-node/prover/engine"
	"rpp-node/prover/shapetest/plantest"
)

func TestCompileAndProveGetTheCommonPlan(t *testing.T) {
	for _, c := range plantest.Cases(t) {
		config := Config{Threads: c.Workers, MemoryLimit: c.Limit}
		got := config.plans(c.Sys, c.Statement(), config.keyKinds(c.Sys)[0])[0]
		c.Check(t, driver.KeyOrdinary|driver.KeyDivided, got, engine.CheckMemory(got.Footprint.Peak, c.Limit))
	}
}
