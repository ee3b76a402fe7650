package feed

import (
	"io"
	"sync"

	"github.com/zeebo/blake3"
)

// A Memory is a store that can offer the place of its next bytes, so that they are received there.
type Memory interface {
	// Window returns the memory for the next n bytes or for all remaining bytes, or nil if the store has no such memory.
	// Writing bytes that already lie there copies nothing.
	Window(n int) []byte
}

// Sink hashes and stores a payload in the background, while its caller receives the next part.
type Sink struct {
	store io.Writer
	// Parts that cannot be received into the store's own memory take turns in these buffers.
	next, previous []byte
	inPlace        bool // the latest result of Buffer is the store's memory

	busy sync.WaitGroup // the goroutines that work on the latest part, which own the next two fields while they run
	hash *blake3.Hasher
	err  error
}

// NewSink returns a Sink that writes to store, which may be a Memory. The caller must call Wait at the end, also after an
// error.
func NewSink(store io.Writer) *Sink { return &Sink{store: store, hash: blake3.New()} }

// Buffer returns the memory into which the next part should be received. It has n bytes, unless the store has space for
// fewer.
func (s *Sink) Buffer(n int) []byte {
	if memory, ok := s.store.(Memory); ok {
		window := memory.Window(n)
		s.inPlace = window != nil
		if s.inPlace {
			return window
		}
	}
	if len(s.next) < n {
		clear(s.next)
		s.next = make([]byte, n)
	}
	return s.next[:n]
}

// Write begins to hash and store a part, or returns the error of an earlier part. Unlike other writers, it
// reads the part until the next call of Write or Wait has returned.
func (s *Sink) Write(part []byte) (int, error) {
	s.busy.Wait()
	if s.err != nil {
		return 0, s.err
	}
	store := func() { _, s.err = s.store.Write(part) }
	if s.inPlace { // This takes no time, and the next window depends on it.
		store()
	} else {
		s.busy.Go(store)
		s.next, s.previous = s.previous, s.next
	}
	s.busy.Go(func() { _, _ = s.hash.Write(part) }) // a hash never fails
	return len(part), nil
}

// Wait returns the digest of all parts, once they are stored. It overwrites the sink's copies of them.
func (s *Sink) Wait() ([32]byte, error) {
	s.busy.Wait()
	clear(s.next)
	clear(s.previous)
	return [32]byte(s.hash.Sum(nil)), s.err
}
