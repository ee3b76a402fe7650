package offline

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/prover/definition"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/matrix"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/usercircuit"
	"rpp-node/prover/usercircuit/shapetest"
	"rpp-node/prover/usercircuit/shapetest/plantest"
)

func TestProveAndInspectGetTheCommonPlan(t *testing.T) {
	for _, c := range plantest.Cases(t) {
		s, err := usercircuit.Body(definition.EncodeBody(c.Sys))
		if err != nil {
			t.Fatal(err)
		}
		st, err := s.ZeroStatement(c.Statement().LogHeights)
		if err != nil {
			t.Fatal(err)
		}
		var cmd ProveCmd
		cmd.Memory = cli.ByteSize(c.Limit)
		got, refusal := cmd.choosePlan(&cli.Env{Err: io.Discard}, s, st, c.Workers, engine.AnyKey)
		c.Check(t, engine.AnyKey, got, refusal)
		fastest, least := expectedMemory(st, c.Workers)
		if engine.Fits(least, c.Limit) != (refusal == nil) || engine.Fits(fastest, c.Limit) && got.Footprint.Peak != fastest {
			t.Errorf("%+v: 'circuits inspect' says %d to %d bytes, but 'prove' takes %d of %d (%v)", c.Copy, least, fastest, got.Footprint.Peak, c.Limit, refusal)
		}
	}
}

func TestEveryPlanGivesTheSameProofWithAnyShards(t *testing.T) {
	testenv.Long(t)
	shape := shapetest.Copy{LogRows: 11, Width: 2, PrepWidth: 64, LogBlowup: 3}
	definitionFile := definition.Encode(shape.System(t))
	var traces bytes.Buffer
	cmd := ProveCmd{Traces: filepath.Join(t.TempDir(), "traces")}
	if err := errors.Join(definition.WriteTraces(&traces, []matrix.Matrix{shape.Trace()}), os.WriteFile(cmd.Traces, traces.Bytes(), 0o600)); err != nil {
		t.Fatal(err)
	}
	var want []byte
	for _, kind := range []engine.KeyKind{engine.KeyOrdinary, engine.KeyCompact, engine.KeyDivided} {
		for _, frugal := range []bool{false, true} {
			for _, logShards := range []int{0, 2, 5} {
				s, err := usercircuit.File(definitionFile)
				if err != nil {
					t.Fatal(err)
				}
				st, err := s.ZeroStatement(shape.Statement().LogHeights)
				if err != nil || kind == engine.KeyCompact && s.KeyMemory(kind, 2).Omitted == 0 {
					t.Fatalf("there is no statement, or no compact key (%v)", err)
				}
				plan := st.Plans(2, kind, engine.Mode{Frugal: frugal})[0]
				o := engine.Options{Plan: shard.DefaultPlan()}
				o.Plan.LogShards = logShards
				proof, err := cmd.makeCircuitProof(s, st, 0, nil, plan, device.NewCPU(2), o, NewStages(nil, "circuit"))
				if want == nil {
					want = proof
				}
				if err != nil || !bytes.Equal(proof, want) {
					t.Errorf("key %d, frugal %t, 2^%d shards: the proof differs (%v)", kind, frugal, logShards, err)
				}
			}
		}
	}
}

func TestTracesThatShrinkUnderAGPUAreAnError(t *testing.T) {
	const size = 1 << 20
	name := filepath.Join(t.TempDir(), "traces")
	for _, workers := range []int{1, 2, 4} {
		if err := os.WriteFile(name, make([]byte, size), 0o600); err != nil {
			t.Fatal(err)
		}
		file, err := fileio.OpenSized(name, fileio.Format{Limit: size})
		if err != nil {
			t.Fatal(err)
		}
		cpu := device.NewCPU(workers)
		_, err = proveFile(file, engine.ProvingPlan{Mode: engine.Mode{GPU: true}}, cpu, func(contents []byte) ([]byte, error) {
			err := os.Truncate(name, 0)
			copied := make([]byte, size)
			cpu.For(size, func(from, to int) { copy(copied[from:to], contents[from:to]) })
			return copied, err
		})
		if file.Close(); !errors.Is(err, definition.ErrFile) {
			t.Errorf("%d workers: %v", workers, err)
		}
	}
}
