package engine

import (
	"math"
	"slices"
	"testing"
	"testing/synctest"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/split"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/usercircuit/shapetest"
)

func TestProgressCoversTheProofByStagesAndShards(t *testing.T) {
	for mode, traceSteps := range map[Mode]int{{}: 1, {Frugal: true}: 8, {Split: true}: 8} {
		m := newTeam(t, shapetest.Design{
			Ext: field.KoalaBear4, Hash: merkle.Keccak, LogBlowup: 3, LogArity: 1, Queries: 4,
			Tables: []shapetest.Table{{LogRows: 8, Free: 4, Derived: 4, Terms: 1, Degree: 3}},
		}, 1)
		synctest.Test(t, func(t *testing.T) {
			job := m.job(&m.members[0])
			o := stark.Options{Device: device.NewCPU(1), Plan: shard.Plan{LogCrown: 3, LogGather: 3}, Frugal: mode.Frugal}
			if mode.Split {
				m.members[0].Listener = &split.Listener{Joins: make(chan split.Joiner)}
			} else {
				job.group = nil
			}
			var marks []float64
			var last float64
			job.options.Progress = func(done, begun float64) {
				if done > last+1e-9 || begun < done {
					t.Errorf("%+v: %v to %v, although only %v had begun", mode, done, begun, last)
				}
				marks = slices.Compact(append(marks, done))
				last = begun
			}
			before := map[stark.Stage]int{}
			o.Begin = func(s stark.Stage) { before[s] = len(marks) }
			if _, err := job.prove(o); err != nil {
				t.Fatal(err)
			}
			if !slices.IsSorted(marks) || math.Abs(last-1) > 1e-9 || before[stark.StageQuotient]-before[stark.StageTrace] != traceSteps {
				t.Errorf("%+v: the marks are %v, and end at %v", mode, marks, last)
			}
		})
	}
}
