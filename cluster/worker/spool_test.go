package worker

import (
	"bytes"
	"errors"
	"os"
	"runtime"
	"testing"

	"rpp-node/cluster/worker/device"
)

// The plan of a split reserves one copy of the quotient for the worker, and no garbage.
func TestQuotientStaysOutOfTheHeap(t *testing.T) {
	const pieces = 128
	piece, buffer := make([]byte, device.MaxPieceBytes), make([]byte, device.MaxPieceBytes)
	size := int64(pieces * len(piece))
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	s := newGrowingSpool(device.MaxUnreadBytes(size))
	for i := range pieces {
		piece[0] = byte(i)
		if _, err := s.Write(piece); err != nil {
			t.Fatal(err)
		}
	}
	runtime.ReadMemStats(&after)
	if allocated := int64(after.TotalAlloc - before.TotalAlloc); allocated > size/2 {
		t.Errorf("a quotient of %d bytes has allocated %d bytes in the heap", size, allocated)
	}
	for i := range pieces {
		piece[0] = byte(i)
		if got, err := s.readAt(t.Context(), buffer, int64(i*len(piece))); err != nil || !bytes.Equal(got, piece) {
			t.Fatalf("piece %d differs (%v)", i, err)
		}
	}
	if err := s.store.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Write(piece); !errors.Is(err, os.ErrClosed) {
		t.Errorf("a write after Close gives %v", err)
	}
}
