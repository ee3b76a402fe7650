package device

import (
	"io"
	"testing"

	"rpp-node/prover/usercircuit/custom"
)

// growing is a key that caches rows in its proofs.
type growing struct {
	custom.JobKey
	values, rows int64
	released     bool
}

func (k *growing) Bytes() int64 { return k.values + k.rows }
func (k *growing) Shrink()      { k.rows = 0 }
func (k *growing) Release()     { k.released = true }

func TestLargeKeyStaysUntilAJobNeedsItsMemory(t *testing.T) {
	const gib = 1 << 30
	s := &server{o: Options{MemoryLimit: 8 * gib}, out: io.Discard}
	large, older, newer := &growing{values: gib}, &growing{values: 2 * DefaultKeyCacheBytes}, &growing{values: 1}
	for i, k := range []circuitKey{{JobKey: large, values: new(mappedFile)}, {JobKey: older}, {JobKey: newer}} {
		if err := s.addKey(loadedKey{fingerprint: [32]byte{byte(i)}, prover: k}, &Load{}); err != nil {
			t.Fatal(err)
		}
	}
	if large.released || !older.released {
		t.Fatalf("beyond the budget, the large key is %+v and the ordinary key is %+v", large, older)
	}
	large.rows = 3 * gib
	for _, step := range []struct {
		need int64
		want growing
	}{
		{4 * gib, growing{values: gib, rows: 3 * gib}},
		{5 * gib, growing{values: gib}},
		{8 * gib, growing{values: gib, released: true}},
	} {
		s.freeMemory(step.need, 1)
		if *large != step.want || newer.released {
			t.Fatalf("beside a job of %d GiB, the large key is %+v", step.need/gib, large)
		}
	}
}

func TestQueueHasMemoryForItsQuotient(t *testing.T) {
	const size = 5 << 30
	piece := make([]byte, MaxPieceBytes)
	for announced, overflows := range map[int64]bool{0: true, size: false} {
		q := NewQueue(announced)
		for range size / MaxPieceBytes {
			q.Put(piece)
		}
		if q.ended != overflows {
			t.Errorf("with a quotient of %d bytes, the stream has ended: %t", announced, q.ended)
		}
	}
}
