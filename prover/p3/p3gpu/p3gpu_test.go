package p3gpu_test

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"sync"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/engine/capability"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/p3"
	"rpp-node/prover/p3/p3gpu"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system/fri"
)

// prove proves that a column counts from 0.
func prove(t *testing.T, config p3.Config) ([]byte, error) {
	const logRows = 11 // The GPU gets no shorter table.
	f := field.KoalaBear
	b := air.NewBuilder(f, "counter", 1, 0)
	b.When(b.First(), func() { b.AssertZero(b.Main(0)) })
	b.When(b.Transition(), func() { b.AssertEqual(b.Next(0), b.Main(0).AddConst(1)) })
	circuit, err := p3.Compile(config, b)
	if err != nil {
		return nil, err
	}
	defer circuit.Close()
	trace := matrix.New(1<<logRows, 1)
	for i := range trace.Values {
		trace.Values[i] = f.FromUint(uint64(i))
	}
	return circuit.Prove(t.Context(), p3.Statement{LogHeights: []int{logRows}, Publics: [][]field.Elem{nil}}, trace)
}

func TestAbsentGPUIsAnError(t *testing.T) {
	if _, err := p3gpu.Open("cuda:999"); !errors.Is(err, p3.ErrNoGPU) {
		t.Errorf("opening gives %v", err)
	}
	if _, err := prove(t, p3.Config{RequireGPU: true}); !errors.Is(err, p3.ErrNoGPU) {
		t.Errorf("proving gives %v", err)
	}
}

func TestProgramKnowsWhereItsProofsWereMade(t *testing.T) {
	name := os.Getenv("RPP_TEST_GPU")
	if name == "" {
		testenv.SkipToStep(t, "make gate-gpu")
	}
	g, err := p3gpu.Open(name)
	if err != nil {
		t.Fatal(err)
	}
	defer g.Close()
	want, _ := prove(t, p3.Config{Hash: merkle.Keccak})
	var calls sync.WaitGroup
	for range 2 {
		calls.Go(func() {
			if got, err := prove(t, p3.Config{Hash: merkle.Keccak, GPU: g, RequireGPU: true}); err != nil || !bytes.Equal(got, want) {
				t.Errorf("the proof differs from that of the CPU: %v", err)
			}
		})
	}
	calls.Wait()

	wantCPU := func(params fri.Params, cause string) {
		if _, err := prove(t, p3.Config{Hash: merkle.Keccak, FRI: params, GPU: g, RequireGPU: true}); !errors.Is(err, p3.ErrNoGPU) || !strings.Contains(err.Error(), cause) {
			t.Errorf("%s: a call that requires the GPU gives %v", cause, err)
		}
		var log strings.Builder
		if _, err := prove(t, p3.Config{Hash: merkle.Keccak, FRI: params, GPU: g, Logger: slog.New(slog.NewTextHandler(&log, nil))}); err != nil || !strings.Contains(log.String(), cause) {
			t.Errorf("%s: the log is %q: %v", cause, log.String(), err)
		}
	}
	wantCPU(fri.Params{NumQueries: capability.MaxQueries + 1}, "outside the limits")
	if err := g.Close(); err != nil {
		t.Error(err)
	}
	wantCPU(fri.Params{}, "closed")
	if got := g.Statistics(); got != (p3.GPUStatistics{Proofs: 2, Fallbacks: 2}) {
		t.Errorf("the statistics are %+v", got)
	}
	fmt.Printf("gpu-library proofs=%d fallbacks=%d\n", g.Statistics().Proofs, g.Statistics().Fallbacks)
}
