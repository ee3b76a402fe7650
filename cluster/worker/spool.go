package worker

import (
	"fmt"
	"os"
	"sync"
)

// spool is the memory file of an attached witness, which other participants can read while it arrives.
type spool struct {
	file *os.File

	mu    sync.Mutex
	size  int64         // guarded by mu; the bytes that have been written
	grown chan struct{} // guarded by mu; it is closed when size grows
}

func newSpool(size int64) (*spool, error) {
	file, err := newMemoryFile(size)
	if err != nil {
		return nil, fmt.Errorf("memory file: %w", err)
	}
	return &spool{file: file, grown: make(chan struct{})}, nil
}

// Write appends to the file.
func (s *spool) Write(b []byte) (int, error) {
	n, err := s.file.Write(b)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.size += int64(n)
	close(s.grown)
	s.grown = make(chan struct{})
	return n, err
}

// written returns the size so far, and a channel that is closed when it grows. A nil spool is empty.
func (s *spool) written() (int64, <-chan struct{}) {
	if s == nil {
		return 0, nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.size, s.grown
}

// Close frees the memory. It does not wait, because that takes long for gigabytes. It does nothing for a nil spool.
func (s *spool) Close() {
	if s != nil {
		go s.file.Close()
	}
}
