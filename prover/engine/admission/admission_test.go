package admission

import (
	"testing"

	"rpp-node/prover/stark"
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
