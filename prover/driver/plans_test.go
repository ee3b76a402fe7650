package driver_test

import (
	"testing"

	"rpp-node/prover/definition"
	"rpp-node/prover/driver"
	"rpp-node/prover/shapetest"
	"rpp-node/prover/stark/footprint"
)

// A process loads the values, builds the key and then proves. Each of these phases has the peak for some shapes.
func TestPlanCoversEveryPhaseOfItsProcess(t *testing.T) {
	const otherBytes = 100 << 20
	peaks := map[string]int{}
	for _, c := range []shapetest.Copy{
		{LogRows: 12, Width: 200, PrepWidth: 8, LogBlowup: 2},
		{LogRows: 18, Width: 1, PrepWidth: 256, LogBlowup: 1},
		{LogRows: 18, Width: 1, PrepWidth: 256, LogBlowup: 3},
		{LogRows: 18, Width: 1, PrepWidth: 256, LogBlowup: 2, Hides: true},
		{LogRows: 10, Width: 1, PrepWidth: 1, LogBlowup: 1},
	} {
		sys := c.Body(t)
		for _, kind := range []driver.KeyKind{driver.KeyOrdinary, driver.KeyCompact, driver.KeyDivided} {
			shape := driver.Shape{Sys: sys, Statement: c.Statement(), Workers: 8, Keys: kind, OtherBytes: otherBytes}
			for _, p := range shape.Plans(driver.Mode{}) {
				for phase, need := range map[string]int64{
					"loading":  otherBytes + footprint.LoadedBytes + definition.ValuesBytes(sys),
					"building": otherBytes + footprint.ProcessBytes + p.KeyMemory.Bytes() + p.KeyMemory.Building,
					"proving":  otherBytes + p.KeyMemory.Bytes() + p.KeyMemory.Querying,
				} {
					if p.Footprint.Peak < need {
						t.Errorf("%+v, key %d: the plan has %d bytes, but %s needs %d", c, p.Key, p.Footprint.Peak, phase, need)
					} else if p.Footprint.Peak == need {
						peaks[phase]++
					}
				}
			}
		}
	}
	if peaks["building"] == 0 {
		t.Errorf("no shape has its peak while it builds the key: %v", peaks)
	}
}
