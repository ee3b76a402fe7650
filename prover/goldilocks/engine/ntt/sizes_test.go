package ntt

import (
	"testing"

	"rpp-node/prover/goldilocks/field"
	"rpp-node/prover/platform/scratch"
)

func TestTilesHaveProvenHeights(t *testing.T) {
	const proven = 16 // by internal/gen
	for log := range 33 {
		if top := topLog(log); top < 0 || top > log || max(top, log-top) > proven || InBlocks(1, log, 1) != (top < log) {
			t.Errorf("2^%d rows are divided into 2^%d blocks", log, top)
		}
	}
}

// TestWorkersFitThePredictions takes the workers that a transform takes, and looks at their memory.
func TestWorkersFitThePredictions(t *testing.T) {
	for log := range 23 {
		top := topLog(log)
		for buffers, tileLog := range map[int]int{1: log - top, 2: top} {
			memories = scratch.Pool{} // An idle buffer may be larger than this worker needs.
			if bytes := len(scratch.Slice[byte](getWorker(field.Goldilocks, tileLog, buffers).memory)); bytes > BlockBytes(log) || bytes > ScratchBytes(1, log, 0, 1) {
				t.Errorf("2^%d rows: a worker has %d bytes, but %d are predicted", log, bytes, BlockBytes(log))
			}
		}
	}
	if bytes := BlockBytes(20); bytes > 1<<20 {
		t.Errorf("a worker takes %d bytes for 2^20 rows, which is more than 1 MiB", bytes)
	}
}
