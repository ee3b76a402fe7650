package worker

import (
	"os"
	"runtime/debug"
	"slices"
	"unsafe"

	"golang.org/x/sys/unix"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/prover/circuit"
	"rpp-node/prover/usercircuit/registered"
)

// Before a device can begin its part (its work on a job), the worker must fetch the job's witness. This file does so
// for a stored witness, which the cluster's voters (Raft members) hold, unlike a witness that the client sends itself.
//
// A worker normally gets the witness from the voters. A helper that joins a running split proof pulls it from the other
// participants instead (see pipeline.go), so that a growing group costs the voters nothing. The participants serve it
// from a spool (spool.go), a buffer that can be read while it is still being filled.
//
// A witness is secret, so a copy in the Go heap is overwritten when it is no longer needed.

// forceGCBytes is the size above which a garbage collection follows a witness's move from the Go heap to a memory file.
// The collector sets its next target by the live heap, which may have included the witness. Without a new collection,
// as much other garbage could pile up.
const forceGCBytes = 16 << 20

// fetchStoredWitness gets a stored witness. A large witness of a registered (user-defined) circuit goes into a memory
// file, whose memory the device's process can take over. Any other witness goes into in.task, in the Go heap:
//
//	source                                        to a memory file           to the Go heap
//	the group, if the part joins a running proof  pullToFile                 pullToHeap
//	otherwise the voters, or g if it includes it  fetchWitness, storeInFile  fetchWitness
//
// g is the grant, the leader's message that assigns the part.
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

// storeInFile moves a witness to a memory file. It frees each piece as soon as it is written, so that the witness is not
// in memory twice. It overwrites the witness even after an error.
func (w *Worker) storeInFile(p *part, witness []byte) (*spool, error) {
	s, err := w.spoolWitness(p, int64(len(witness)), w.newWitnessSpool, func(s *spool) error {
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
	// With pages of 4096 bytes and an address of 4000, that is 96 bytes.
	b = b[min(len(b), int(-uintptr(unsafe.Pointer(unsafe.SliceData(b)))%uintptr(page))):]
	_ = unix.Madvise(b[:len(b)/page*page], unix.MADV_DONTNEED) // A failure only costs memory.
}

// heapSpoolStore is the storage of a spool whose witness is in the Go heap. The witness is wiped when its part ends,
// perhaps while another participant still pulls it. Sharing the mutex of the part's inputs ensures that such a reader
// gets an error instead of zeros.
type heapSpoolStore struct {
	in     *inputs
	bytes  []byte // guarded by in.mu
	filled int    // guarded by in.mu
}

func (s *heapSpoolStore) Write(b []byte) (int, error) {
	s.in.mu.Lock()
	defer s.in.mu.Unlock()
	n := copy(s.bytes[s.filled:], b)
	s.filled += n
	return n, nil
}

func (s *heapSpoolStore) ReadAt(b []byte, offset int64) (int, error) {
	s.in.mu.Lock()
	defer s.in.mu.Unlock()
	if s.in.wiped || s.bytes == nil {
		return 0, os.ErrClosed
	}
	return copy(b, s.bytes[offset:]), nil
}

// Close does nothing, because the inputs are wiped when their part ends.
func (*heapSpoolStore) Close() error { return nil }

func (s *heapSpoolStore) discard() {
	s.in.mu.Lock()
	defer s.in.mu.Unlock()
	clear(s.bytes)
	s.bytes = nil
}

// shareStoredWitness lets the other participants of the part's group read its stored witness.
func (w *Worker) shareStoredWitness(p *part, in *inputs) {
	s := &spool{store: &heapSpoolStore{in: in, bytes: in.task.Witness}, size: int64(len(in.task.Witness)), finished: true, changed: make(chan struct{})}
	w.update(func() { p.witness.spool = s })
}

// pullToHeap gets a stored witness of size bytes from the part's group into the Go heap. Each try gets a new buffer.
func (w *Worker) pullToHeap(p *part, in *inputs, size int64) ([]byte, error) {
	if size < 0 || size > circuit.MaxWitnessBytes {
		return nil, fault.New(fault.CodeTooBig, "witness: has %d bytes, but the limit is %d", size, circuit.MaxWitnessBytes)
	}
	store := &heapSpoolStore{in: in}
	_, err := w.pullToSpool(p, size, func(_ *part, size int64) (*spool, error) {
		store.discard() // what an earlier try has left
		store = &heapSpoolStore{in: in, bytes: make([]byte, size)}
		return &spool{store: store, changed: make(chan struct{})}, nil
	})
	if err != nil {
		store.discard()
		return nil, err
	}
	return store.bytes, nil
}
