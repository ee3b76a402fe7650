package steps

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"

	"rpp-node/prover/definition"
	"rpp-node/prover/engine"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/usercircuit/shapetest"
)

// After an invalid proof, the participants repeat each other's steps. That must not look like a failure of the GPU.
func testUsersCircuitInAGroup(t *testing.T, d *Device) {
	for _, hides := range []bool{false, true} {
		design := shapetest.Design{
			Ext: field.KoalaBear4, Hash: merkle.Keccak, LogBlowup: 2, LogArity: 2, Queries: 4, Hides: hides,
			Tables: []shapetest.Table{{LogRows: 7, Free: 5, Derived: 6, Terms: 1, Degree: 3, Lookups: 1, Preprocessed: true, Period: 4}},
		}
		traces := design.Traces(rand.New(rand.NewPCG(1, 2)))
		newJob := func() order {
			var file bytes.Buffer
			must(t, definition.WriteTraces(&file, traces))
			o := newOrder(t, design.System(t), design.Statement(), file.Bytes())
			o.TracesInMemory = file.Bytes()
			return o
		}
		valid := newJob()
		traces[0].Row(9)[7] ^= 1
		invalid := newJob()
		want, err := valid.locally(nil)
		must(t, err)
		testDividedKey(t, d, design, want)
		for _, g := range []team{{3, 0, 2, false}, {3, 1, 2, false}, {3, 2, 4, false}, {3, 2, 4, true}, {1, 0, 5, false}} {
			what := fmt.Sprintf("hiding=%v, %+v", hides, g)
			if got, err := valid.inGroup(t, d, g); !bytes.Equal(got, want) {
				t.Errorf("%s: the proof differs from the whole proof: %v", what, err)
			}
			wantOnGPU(t, d, what)
			if g.size == 1 { // Nobody could repeat its steps.
				continue
			}
			if _, err := invalid.inGroup(t, d, g); !errors.As(err, new(*engine.InvalidWitness)) {
				t.Errorf("%s: an invalid witness gives %v", what, err)
			}
			wantOnGPU(t, d, what+", invalid")
		}
	}
}

func testDividedKey(t *testing.T, d *Device, design shapetest.Design, want []byte) {
	key, err := engine.NewDividedKey(design.System(t), cpu)
	must(t, err)
	defer key.Release()
	traces := design.Traces(rand.New(rand.NewPCG(1, 2)))
	job := engine.Job{Key: key, Policy: engine.Local, Statement: design.Statement(), Traces: engine.LentTraces(traces), Seed: &[32]byte{7}, Plan: &engine.ProvingPlan{Mode: engine.Mode{GPU: true}}}
	got, err := job.Prove(engine.Options{Device: cpu, Plan: lowCrown, Accelerator: d})
	if !bytes.Equal(got, want) {
		t.Errorf("%v: the proof with a divided key differs: %v", design, err)
	}
	wantOnGPU(t, d, "a divided key")
}
