package planner

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/monitor/load"
	"rpp-node/cmd/rpp-node/internal/capacity"
)

func TestAnInterruptedMeasurementKeepsItsProofs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, interrupt := context.WithCancel(t.Context())
		stuck, proofs := make(chan struct{}), 0
		defer close(stuck)
		times, err := repeat(ctx, func() (time.Duration, error) {
			if proofs++; proofs == 4 {
				interrupt()
				<-stuck
			}
			return time.Duration(proofs) * time.Second, nil
		})
		if want := []time.Duration{2 * time.Second, 3 * time.Second}; !errors.Is(err, context.Canceled) || !slices.Equal(times, want) {
			t.Fatalf("got %v and %v, want %v and an interruption", times, err, want)
		}
	})
}

func TestTheFileHasEachCircuitAsSoonAsItIsFinished(t *testing.T) {
	m := newMeasurement(filepath.Join(t.TempDir(), "rates.jsonl"))
	m.device = load.Device{Name: "local/0", Kernels: "cpu", Threads: 1, MemoryBytes: 1 << 30}
	for finished := 1; finished <= 2; finished++ {
		c := &capacity.Circuit{Key: "registered/koalabear/poseidon2", Cells: uint64(finished), MemoryBytes: 1}
		if err := m.addProofs("mine", c, []time.Duration{time.Second}); err != nil {
			t.Fatal(err)
		}
		b, err := os.ReadFile(m.file)
		if err != nil {
			t.Fatal(err)
		}
		if r, err := load.Decode(b); err != nil || len(r.Jobs) != finished {
			t.Fatalf("after %d circuits: %v, %v", finished, r, err)
		}
	}
}

func TestLongWorkShowsProgressWithoutATerminal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		say, end := showProgress(&out, false, "first")
		time.Sleep(progressPause + time.Second)
		say("brief")
		say("last")
		time.Sleep(progressPause)
		end()
		if want := "first (10s so far)\nlast (20s so far)\n"; out.String() != want {
			t.Errorf("got %q, want %q", out.String(), want)
		}
	})
}
