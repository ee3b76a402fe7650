package engine_test

import (
	"slices"
	"sync"
	"testing"

	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/usercircuit/shapetest"
)

func TestKeyReportsItsProgressAndKeepsItsCommitment(t *testing.T) {
	dims := shapetest.Copy{LogRows: 12, Width: 8, PrepWidth: 256, LogBlowup: 2}
	plain := stark.NewKey(dims.System(t), device.NewCPU(1))
	defer plain.Release()
	for workers, kind := range map[int]engine.KeyKind{1: engine.KeyOrdinary, 3: engine.KeyCompact, 4: engine.KeyOrdinary} {
		var mu sync.Mutex
		var shares []float64
		s := dims.System(t)
		k, err := engine.BuildKey(s, kind, engine.WithKeyProgress(s, device.NewCPU(workers), func(done, _ float64) {
			mu.Lock()
			defer mu.Unlock()
			shares = append(shares, done)
		}))
		if err != nil || k.Kind() != kind {
			t.Fatalf("no key of kind %d: %v", kind, err)
		}
		k.Release()
		if !slices.Equal(s.PrepCap, plain.Sys.PrepCap) {
			t.Errorf("%d workers: the commitment differs", workers)
		}
		extending := slices.IndexFunc(shares, func(done float64) bool { return done > 0 })
		if !slices.IsSorted(shares) || extending < 4 || len(slices.Compact(shares)) < 100 || slices.Max(shares) < 0.5 || slices.Max(shares) >= 1 {
			t.Errorf("%d workers: %d reports during the extension, and the shares %.3f", workers, extending, shares)
		}
	}
}
