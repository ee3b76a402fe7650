package p3_test

import (
	"bytes"
	"context"
	"errors"
	"sync"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/engine"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/p3"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/usercircuit/shapetest"
	"rpp-node/prover/usercircuit/shapetest/plantest"
)

// fixedTable returns a table whose key has memory outside the Go heap, and its only valid trace.
func fixedTable() (*air.Builder, p3.Statement, matrix.Matrix) {
	trace := permutationTraces(field.KoalaBear, 1<<16)[0]
	b := air.NewBuilder(field.KoalaBear, "fixed", 1, 0)
	b.SetPreprocessed(1, trace.Values)
	b.AssertEqual(b.Main(0), b.Prep(0))
	return b, p3.Statement{LogHeights: []int{16}}, trace
}

// interrupting is a context that calls a function at every step of a proof.
type interrupting struct {
	context.Context
	step func()
}

func (c interrupting) Err() error {
	c.step()
	return nil
}

func TestCloseFreesTheMemoryAfterTheRunningProof(t *testing.T) {
	b, st, trace := fixedTable()
	before, _ := memory.Mapped()
	c := must(p3.Compile(p3.Config{}, b))
	copied := *c
	var closing sync.WaitGroup
	ctx := interrupting{t.Context(), func() { closing.Go(func() { copied.Close() }) }}
	made := must(c.Prove(ctx, st, trace))
	closing.Wait()
	if after, _ := memory.Mapped(); after > before {
		t.Errorf("%d bytes stay mapped", after-before)
	}
	if err := c.Verify(st, made); !errors.Is(err, p3.ErrClosed) {
		t.Errorf("after Close: %v", err)
	}
}

func TestMemoryLimitRefusesLargeCalls(t *testing.T) {
	b, _, _ := fixedTable()
	config := p3.Config{MemoryLimit: 1 << 18}
	_, compileErr := p3.Compile(config, b)
	c := must(p3.Compile(config, permutationTables(b.Field())...))
	traces := permutationTraces(b.Field(), 1<<16)
	_, proveErr := c.Prove(t.Context(), heights(16), traces...)
	_, exportErr := c.Export(heights(16), traces...)
	for i, err := range []error{compileErr, proveErr, exportErr} {
		if !errors.Is(err, p3.ErrMemory) {
			t.Errorf("call %d: %v", i, err)
		}
	}
}

func TestBufferThatIsRefusedDuringAProofIsAnError(t *testing.T) {
	f := field.KoalaBear
	c := must(p3.Compile(p3.Config{}, permutationTables(f)...))
	ctx := interrupting{t.Context(), func() { memory.Get(1 << 58) }}
	if _, err := c.Prove(ctx, heights(5), permutationTraces(f, 32)...); !errors.Is(err, p3.ErrMemory) {
		t.Error(err)
	}
}

// Each limit is too low for the previous plan. The first gives the ordinary key and the normal mode.
func TestEveryPlanGivesTheSameProofAndTheSameErrors(t *testing.T) {
	testenv.Long(t)
	shape := shapetest.Copy{LogRows: 13, Width: 8, PrepWidth: 96, LogBlowup: 3}
	c := plantest.Case{Copy: shape, Sys: shape.Body(t), Workers: 2}
	var want p3.Files
	var wantProof []byte
	for i, p := range c.Plans(engine.KeyOrdinary | engine.KeyDivided) {
		limit := engine.Mebibytes(p.Footprint.Peak) << 20
		circuit := must(p3.Compile(p3.Config{Hash: merkle.Keccak, FRI: shape.FRI(), Floor: -1, Threads: 2, MemoryLimit: limit}, shape.Builder()))
		st, trace := *shape.Statement(), shape.Trace()
		proof, files := must(circuit.Prove(t.Context(), st, trace)), must(circuit.Export(st))
		if i == 0 {
			want, wantProof = files, proof
		}
		if !bytes.Equal(proof, wantProof) || !bytes.Equal(files.Definition, want.Definition) {
			t.Errorf("plan %d gives another proof or another definition", i)
		}
		trace.Row(77)[3] = 0
		_, err := circuit.Prove(t.Context(), st, trace)
		if broken, ok := errors.AsType[*air.ConstraintError](err); !ok || broken.Row != 77 {
			t.Errorf("plan %d: %v", i, err)
		}
		circuit.Close()
	}
}
