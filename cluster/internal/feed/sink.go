package feed

import (
	"io"
	"sync"

	"github.com/zeebo/blake3"
)

// Sink hashes and stores a witness on two goroutines, while its caller receives the next part.
type Sink struct {
	busy  sync.WaitGroup // these goroutines, which own the other fields while they run
	store io.Writer
	hash  *blake3.Hasher
	err   error
}

// NewSink returns a Sink that writes to store. The caller must call Wait at the end, also after an error.
func NewSink(store io.Writer) *Sink { return &Sink{store: store, hash: blake3.New()} }

// Write begins to hash and store a part, or returns the error of an earlier part. Unlike other writers, it
// reads the part until the next call of Write or Wait has returned.
func (s *Sink) Write(part []byte) (int, error) {
	s.busy.Wait()
	if s.err != nil {
		return 0, s.err
	}
	s.busy.Go(func() { _, _ = s.hash.Write(part) }) // a hash never fails
	s.busy.Go(func() { _, s.err = s.store.Write(part) })
	return len(part), nil
}

// Wait returns the digest of all parts, once they are stored.
func (s *Sink) Wait() ([32]byte, error) {
	s.busy.Wait()
	return [32]byte(s.hash.Sum(nil)), s.err
}
