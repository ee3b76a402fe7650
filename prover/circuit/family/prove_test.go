package family

import (
	"bytes"
	"errors"
	"math"
	"runtime/debug"
	"slices"
	"testing"

	"rpp-node/prover/circuit"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/split"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/platform/memory"
)

// A proof follows the first plan that fits its limit. The test recognizes a plan by the buffers that the proof maps.
func TestLimitChoosesThePlan(t *testing.T) {
	defer debug.SetMemoryLimit(math.MaxInt64)
	f := medium()
	plans := must(new(Predictor).Dimensions(f.spec, cpu.Workers())).Plans(engine.Mode{})
	normal, frugal := plans[0].Footprint, plans.Smallest().Footprint
	normalLimit, frugalLimit := engine.Mebibytes(normal.Peak)<<20, engine.Mebibytes(frugal.Peak)<<20
	for _, c := range []struct {
		name   string
		limit  int64
		open   bool
		frugal bool
	}{
		{"all that normal mode needs", normalLimit, false, false},
		{"just too little for normal mode", normalLimit - 1<<20, false, true},
		{"all that frugal mode needs", frugalLimit, false, true},
		{"an open proof that nobody joins", frugalLimit, true, true},
	} {
		memory.Trim()
		before, _ := memory.Mapped()
		var most int64
		o := onCPU
		o.MemoryLimit = c.limit
		o.Begin = func(stark.Stage) {
			mapped, _ := memory.Mapped()
			most = max(most, mapped-before)
		}
		if c.open {
			o.Group = &engine.Group{State: new(engine.StateHolder), Listener: new(split.Listener)}
		}
		made, err := f.make(o)
		if c.open {
			o.Group.State.Release()
		}
		if err != nil || !bytes.Equal(made.File.Encode(), f.file) {
			t.Fatalf("%s: the proof differs (%v)", c.name, err)
		}
		if lean := most <= frugal.Buffers; lean != c.frugal {
			t.Errorf("%s: the proof has mapped %d bytes, and frugal mode may map %d", c.name, most, frugal.Buffers)
		}
	}

	o := onCPU
	o.MemoryLimit = frugalLimit - 1<<20
	_, err := f.make(o)
	if refusal, ok := errors.AsType[*engine.MemoryError](err); !ok || refusal.Need != frugal.Peak {
		t.Errorf("%v, want a refusal that names %d bytes", err, frugal.Peak)
	}
}

// broken is a witness whose first cell is wrong.
type broken struct{ circuit.Witness }

func (b broken) Traces() ([]matrix.Matrix, [][]field.Elem, error) {
	traces, publics, err := b.Witness.Traces()
	if err == nil {
		cell := &traces[0].Row(0)[0]
		*cell = field.KoalaBear.Add(*cell, field.KoalaBear.One())
	}
	return traces, publics, err
}

// If a witness is wrong in both ways, the error is about the circuit.
func TestBrokenAndOfAnotherStatement(t *testing.T) {
	for _, breaks := range []bool{false, true} {
		f := small()
		p := must(Prepare(f.spec.Family, f.witness))
		if breaks {
			p.Witness = broken{p.Witness}
		}
		_, err := p.run(p.job(&f.keys, chain, onCPU), &f.keys, append(slices.Clone(f.spec.Publics), nil), onCPU)
		if invalid, ok := errors.AsType[*engine.InvalidWitness](err); !ok || invalid.Broken != breaks {
			t.Errorf("broken %v: %v", breaks, err)
		}
	}
}

func TestPredictorKeepsNoUnknownName(t *testing.T) {
	var p Predictor
	_, err := p.Dimensions(&spec.Spec{Family: "state", Variant: "block-4", Profile: "fast", Hash: "md5"}, 1)
	if !errors.Is(err, circuit.ErrUnknown) || len(p.known) != 0 {
		t.Errorf("%v, and %d names are kept", err, len(p.known))
	}
}
