package admission

import (
	"runtime"
	"runtime/debug"
	"testing"

	"rpp-node/prover/engine/stark"
)

// What is kept for the next proof never takes a process over its limit, whatever its heap holds.
func TestRetainedBytes(t *testing.T) {
	f := stark.Footprint{Peak: 500, Mapped: map[stark.Stage]int64{stark.StageTrace: 300, stark.StageFold: 420}}
	for _, c := range []struct{ limit, heap, want int64 }{
		{0, 10_000, 560}, {2000, 20, 560}, {1000, 20, 500}, {1000, 500, 420},
	} {
		if got := retainedBytes(f, c.limit, c.heap); got != c.want {
			t.Errorf("limit %d, heap %d: %d kept, want %d", c.limit, c.heap, got, c.want)
		}
	}
}

func TestRecycledBytes(t *testing.T) {
	f := stark.Footprint{Peak: 500, Buffers: 400}
	for _, c := range []struct{ witness, limit, want int64 }{{50, 0, 350}, {50, 2000, 350}, {50, 500, 75}, {300, 500, 0}} {
		if got := recycledBytes(f, c.witness, c.limit); got != c.want {
			t.Errorf("witness %d, limit %d: %d bytes, want %d", c.witness, c.limit, got, c.want)
		}
	}
}

// array keeps the compiler from placing a test's allocation on the stack.
var array []byte

// Go's latest live heap includes the array in each case, because the last collection saw it.
func TestRetainWithinPeakCollectsLargeArrays(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(-1))
	const arrayBytes = 32 << 20
	leaveGarbage := func() {
		array = make([]byte, arrayBytes)
		runtime.GC()
		array = nil
	}
	RetainWithinPeak(stark.Footprint{}, 0, 1<<40)
	leaveGarbage()
	onStage := RetainWithinPeak(stark.Footprint{}, 0, 1<<40)
	if held, limit := runtimeHeldBytes(), debug.SetMemoryLimit(-1); max(held, limit) >= arrayBytes {
		t.Errorf("after a large proof, the heap of a small proof holds %d bytes and may hold %d", held, limit)
	}
	array = make([]byte, arrayBytes)
	RetainWithinPeak(stark.Footprint{Peak: arrayBytes}, 0, 1<<40)
	array = nil
	RetainWithinPeak(stark.Footprint{}, 0, 1<<40)
	if held := runtimeHeldBytes(); held >= arrayBytes {
		t.Errorf("after a proof with a large input, the heap of a small proof holds %d bytes", held)
	}
	for _, stage := range []stark.Stage{stark.StageCommit, stark.StageReduce} {
		leaveGarbage()
		onStage(stage)
		if live := liveHeapBytes(); live >= arrayBytes {
			t.Errorf("%s begins with %d bytes in the heap", stage, live)
		}
	}
}
