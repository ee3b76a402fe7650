package stark_test

import (
	"bytes"
	"testing"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/usercircuit/shapetest"
)

func TestTablesAreCompiledInTheTraceStage(t *testing.T) {
	d := shapetest.Design{Ext: field.KoalaBear4, Hash: merkle.Keccak, LogBlowup: 1, LogArity: 1, Queries: 4}
	for i := range 4 {
		d.Tables = append(d.Tables, shapetest.Table{LogRows: 5 + i, Free: 4, Derived: 3 + i, Terms: 2, Degree: 3, Lookups: i % 2})
	}
	compiled := stark.NewKey(d.System(t), device.NewCPU(1))
	compiled.Programs.Compile()
	want := proveDesign(t, d, compiled, stark.Options{Device: device.NewCPU(1)})
	for _, workers := range []int{1, 2, 8} {
		dev := device.NewCPU(workers)
		k := stark.NewKey(d.System(t), dev)
		checked := 0
		got := proveDesign(t, d, k, stark.Options{Device: dev, Begin: func(s stark.Stage) {
			if s != stark.StageLookup {
				return
			}
			for i := range k.Sys.Circuit.Tables {
				// A program that was compiled only now would lack the table's constraints.
				table := &k.Sys.Circuit.Tables[i]
				constraints := table.Constraints
				table.Constraints = nil
				if k.Programs.Of(i)[0].Outputs() != compiled.Programs.Of(i)[0].Outputs() {
					t.Fatalf("%d workers: table %d had not been compiled", workers, i)
				}
				table.Constraints = constraints
				checked++
			}
		}})
		if !bytes.Equal(got, want) || checked != len(d.Tables) {
			t.Errorf("%d workers: %d tables were checked; equal proofs: %v", workers, checked, bytes.Equal(got, want))
		}
	}
}
