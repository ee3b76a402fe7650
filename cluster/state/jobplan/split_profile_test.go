package jobplan

import (
	"slices"
	"testing"

	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/engine"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/usercircuit/shapetest"
)

// The leader assumes a shape for a job without one, so a job that must stay whole needs a shape that says so.
func TestTooLargeQuotientStaysWhole(t *testing.T) {
	const tables, logRows = 64, 25
	table := shapetest.Table{LogRows: logRows, Free: 9, Derived: 1, Terms: 1, Degree: 9}
	d := shapetest.Design{Ext: field.BabyBear5, Hash: merkle.Keccak, LogBlowup: 3, LogArity: 1, Tables: slices.Repeat([]shapetest.Table{table}, tables)}
	profile := SplitProfileOf(engine.SplitOf(d.System(t), slices.Repeat([]int{logRows}, tables), func(int, int) engine.ParticipantMemory { return engine.ParticipantMemory{Blocks: 8} }))
	if profile == (fsm.StoredSplitProfile{}) || SchedulerSplitProfile(profile).Valid() {
		t.Errorf("the shape is %+v", profile)
	}
}
