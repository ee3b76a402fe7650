package worker

import (
	"os"
	"runtime/debug"
	"slices"
	"unsafe"

	"golang.org/x/sys/unix"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/jobspec"
	"rpp-node/prover/circuit"
	"rpp-node/prover/registered"
)

// A stored witness is a witness that the cluster's voters hold. A worker normally downloads it for its part (its
// device's work on the job). A helper that joins a running split proof pulls it from the other participants instead
// (see pipeline.go), so that a growing group costs the voters nothing. A spool (spool.go) is a buffer, in a memory file
// or in the Go heap, that others can read while it is being filled. A witness is secret, so copies are overwritten.

// forceGCBytes is the size above which a witness that has moved from the Go heap to a memory file is collected at once.
// The collector's next target grows with the live heap, so the witness would otherwise let as much other garbage pile up.
const forceGCBytes = 16 << 20

// fetchStoredWitness gets a stored witness. Where it comes from and where it goes are independent:
//
//   - It comes from the group if the part joins a running proof (Group.Joins), and otherwise from the grant (the
//     leader's message that assigns the part) or the voters.
//   - It goes into a memory file, which the device can take over, if it is large and its circuit is registered
//     (user-defined). Otherwise it goes into in.task, in the Go heap.
func (w *Worker) fetchStoredWitness(p *part, g *internalv1.Grant, in *inputs) (err error) {
	needsFile := func(size int64) bool {
		return jobspec.KindOf(p.Spec).Key == jobspec.RegisteredKey && size > registered.MaxInlineBytes && size <= circuit.MaxWitnessBytes
	}
	if size := int64(g.WitnessBytes); p.Group.GetJoins() && needsFile(size) {
		s, err := w.pullToFile(p, size)
		w.setStoredWitness(p, s)
		return err
	} else if p.Group.GetJoins() {
		in.task.Witness, err = w.pullToHeap(p, in, size)
		return err
	}
	witness, err := w.fetchWitness(p, g)
	// After an error the witness is nil, so it needs no file, and the error is returned at the end.
	if size := int64(len(witness)); needsFile(size) {
		s, err := w.storeInFile(p, witness)
		if size > forceGCBytes {
			debug.FreeOSMemory()
		}
		w.setStoredWitness(p, s)
		return err
	}
	in.task.Witness = witness
	if err == nil && p.Group.GetOpen() { // Helpers may join later, and will pull the witness.
		w.shareStoredWitness(p, in)
	}
	return err
}

// setStoredWitness makes a complete spool (see spool.go) the witness of a part. If the part has already ended, it closes
// the spool instead. A nil spool leaves the part without a witness.
func (w *Worker) setStoredWitness(p *part, s *spool) {
	w.update(func() {
		if p.ctx.Err() != nil {
			s.Close()
			s = nil
		}
		p.witness.spool, p.witness.complete = s, s != nil
	})
}

// storeInFile moves a witness to a memory file, and frees each piece that it has written. It overwrites the witness
// even after an error.
func (w *Worker) storeInFile(p *part, witness []byte) (*spool, error) {
	s, err := w.spoolWitness(p, int64(len(witness)), newFileSpool, func(s *spool) error {
		for piece := range slices.Chunk(witness, registered.MaxInlineBytes) {
			if _, err := s.Write(piece); err != nil {
				return err
			}
			wipePages(piece)
		}
		return nil
	})
	if err != nil {
		clear(witness)
	}
	return s, err
}

// wipePages overwrites bytes in the Go heap, and gives their pages back without waiting for the garbage collector.
func wipePages(b []byte) {
	clear(b)
	page := os.Getpagesize()
	// Only whole pages can be given back, so skip to the first page boundary, which is -address mod page bytes away.
	b = b[min(len(b), int(-uintptr(unsafe.Pointer(unsafe.SliceData(b)))%uintptr(page))):]
	_ = unix.Madvise(b[:len(b)/page*page], unix.MADV_DONTNEED) // A failure only costs memory.
}

// storedWitness lets a spool read and write a witness in the Go heap. It uses the mutex of the part's inputs, so that a
// reader never gets bytes that have been wiped.
type storedWitness struct {
	in     *inputs
	bytes  []byte // guarded by in.mu
	filled int    // guarded by in.mu
}

func (s *storedWitness) Write(b []byte) (int, error) {
	s.in.mu.Lock()
	defer s.in.mu.Unlock()
	n := copy(s.bytes[s.filled:], b)
	s.filled += n
	return n, nil
}

func (s *storedWitness) ReadAt(b []byte, offset int64) (int, error) {
	s.in.mu.Lock()
	defer s.in.mu.Unlock()
	if s.in.wiped || s.bytes == nil {
		return 0, os.ErrClosed
	}
	return copy(b, s.bytes[offset:]), nil
}

// Close does nothing, because the inputs are wiped when their part ends.
func (*storedWitness) Close() error { return nil }

func (s *storedWitness) discard() {
	s.in.mu.Lock()
	defer s.in.mu.Unlock()
	clear(s.bytes)
	s.bytes = nil
}

// shareStoredWitness lets the other participants of the part's group read its stored witness.
func (w *Worker) shareStoredWitness(p *part, in *inputs) {
	s := &spool{store: &storedWitness{in: in, bytes: in.task.Witness}, size: int64(len(in.task.Witness)), finished: true, changed: make(chan struct{})}
	w.update(func() { p.witness.spool = s })
}

// pullToHeap gets a stored witness of size bytes from the part's group into the Go heap. Each try gets a new buffer.
func (w *Worker) pullToHeap(p *part, in *inputs, size int64) ([]byte, error) {
	if size < 0 || size > circuit.MaxWitnessBytes {
		return nil, fault.New(fault.CodeTooBig, "witness: has %d bytes, but the limit is %d", size, circuit.MaxWitnessBytes)
	}
	store := &storedWitness{in: in}
	_, err := w.pullToSpool(p, size, func(size int64) (*spool, error) {
		store.discard() // what an earlier try has left
		store = &storedWitness{in: in, bytes: make([]byte, size)}
		return &spool{store: store, changed: make(chan struct{})}, nil
	})
	if err != nil {
		store.discard()
		return nil, err
	}
	return store.bytes, nil
}
