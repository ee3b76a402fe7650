package family

import (
	"bytes"
	"errors"
	"slices"
	"testing"

	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// failing is an accelerator that looks at its job, and then fails every step.
type failing struct {
	permutes bool
	take     func(j *shard.Job, traces []matrix.Matrix)
}

func (a failing) FillsPermutations(*field.Field) bool { return a.permutes }

func (a failing) Take(j *shard.Job, traces []matrix.Matrix) shard.Accelerated {
	a.take(j, traces)
	return shard.Refusal{Err: errors.New("the accelerator has gone")}.Take(j, traces)
}

// An accelerator that fills permutations gets their inputs, and any other gets complete traces. When it
// fails, the processor completes the traces and makes the same proof.
func TestDeferredTraces(t *testing.T) {
	f := small()
	p, err := Prepare(f.spec.Family, f.witness)
	if err != nil {
		t.Fatal(err)
	}
	want, _, err := p.Witness.Traces()
	if err != nil {
		t.Fatal(err)
	}
	defer engine.PutTraces(want)
	for _, permutes := range []bool{false, true} {
		var deferred []string
		o := onCPU
		o.Accelerator = failing{permutes, func(j *shard.Job, traces []matrix.Matrix) {
			for table, trace := range traces {
				name := j.Sys.Circuit.Tables[table].Name
				if given, ok := j.Given(table); ok {
					deferred = append(deferred, name)
					clear(trace.Values) // a buffer that is used again may still hold the right cells
					trace = matrix.New(trace.Height(), trace.Width)
					j.Deferred[table].Fill(trace, given)
				}
				if !slices.Equal(trace.Values, want[table].Values) {
					t.Errorf("permutes %t: table %s has another trace", permutes, name)
				}
			}
		}}
		made, err := Make(&f.keys, f.spec, f.witness, o)
		if err != nil || !bytes.Equal(made.File.Encode(), f.file) {
			t.Errorf("permutes %t: another proof (%v)", permutes, err)
		}
		if slices.Equal(deferred, []string{"p2"}) != permutes {
			t.Errorf("permutes %t: the deferred tables are %v", permutes, deferred)
		}

		// The witness is sound, so the refusal must not blame a constraint of the unwritten table.
		other := f.with(func(s *spec.Spec) { s.Publics[f.first()][0] ^= 1 })
		var invalid *engine.InvalidWitness
		if _, err := Make(&f.keys, other, f.witness, o); !errors.As(err, &invalid) || invalid.Broken {
			t.Errorf("permutes %t: other public values: %v", permutes, err)
		}
	}
}
