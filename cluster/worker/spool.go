package worker

import (
	"context"
	"fmt"
	"io"
	"os"
	"sync"

	"rpp-node/cluster/process/rusage"
)

// spool is a buffer with one writer, whose readers can follow the writer while it is still writing. A worker uses it to
// pass a witness or a quotient on to other workers while it is still receiving it.
//
// A spool starts open, and a reader at its end waits for more. After finish, such a reader gets io.EOF. After Close,
// all reads fail with os.ErrClosed. A witness can also arrive out of file order, in panel order, which is a
// few columns of a table at a time (spool_panels.go).
type spool struct {
	store interface {
		io.WriteCloser
		io.ReaderAt
	}
	file *memoryFile // the store, if that is a memory file

	mu       sync.Mutex
	size     int64         // guarded by mu; the bytes that have been written
	placed   []placedPiece // guarded by mu; what has arrived in panel order
	finished bool          // guarded by mu; no more will be written
	closed   bool          // guarded by mu
	changed  chan struct{} // guarded by mu; closed and replaced when one of the fields above changes
}

// newFileSpool returns an empty spool in a memory file of the given size.
func newFileSpool(size int64) (*spool, error) {
	file, err := newMemoryFile(size)
	if err != nil {
		return nil, fmt.Errorf("memory file: %w%s", err, rusage.LimitHint(err))
	}
	return spoolIn(file), nil
}

// spoolIn returns an empty spool in an empty file.
func spoolIn(file *memoryFile) *spool {
	return &spool{store: file, file: file, changed: make(chan struct{})}
}

// newGrowingSpool returns an empty spool for at most so many bytes. It takes memory only for the bytes that are written.
func newGrowingSpool(maxBytes int64) *spool {
	return &spool{store: &growingStore{maxBytes: maxBytes}, changed: make(chan struct{})}
}

// Window implements feed.Memory. Only the writer may close a spool whose window it uses.
func (s *spool) Window(n int) []byte {
	if s.file == nil {
		return nil
	}
	return s.file.window(n)
}

// Write appends bytes.
func (s *spool) Write(b []byte) (int, error) {
	n, err := s.store.Write(b)
	s.update(int64(n), false)
	return n, err
}

// finish says that the contents are complete.
func (s *spool) finish() {
	if s.file != nil { // Bytes that came in panel order bypassed Write, so take the size from the file.
		s.mu.Lock()
		s.size = s.file.size
		s.mu.Unlock()
	}
	s.update(0, true)
}

// update adds written bytes to the size, optionally marks the spool as finished, and wakes the readers.
func (s *spool) update(written int64, finished bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.size, s.finished = s.size+written, s.finished || finished
	close(s.changed)
	s.changed = make(chan struct{})
}

// status returns the size so far, and a channel that is closed at the next change. The error is io.EOF after finish,
// and os.ErrClosed after Close. A nil spool is empty.
func (s *spool) status() (size int64, changed <-chan struct{}, err error) {
	if s == nil {
		return 0, nil, nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.closed:
		return 0, nil, os.ErrClosed
	case s.finished:
		err = io.EOF
	}
	return s.size, s.changed, err
}

func (s *spool) isClosed() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.closed
}

// readAt waits for bytes at an offset, and returns those that fit the buffer. It returns io.EOF at the end.
func (s *spool) readAt(ctx context.Context, buffer []byte, offset int64) ([]byte, error) {
	for {
		switch size, changed, err := s.status(); {
		case offset < size:
			n, err := s.store.ReadAt(buffer[:min(size-offset, int64(len(buffer)))], offset)
			if s.isClosed() { // The memory may have been freed during the read, so the bytes cannot be trusted.
				return nil, os.ErrClosed
			}
			return buffer[:n], err
		case err != nil:
			return nil, err
		default:
			select {
			case <-changed:
			case <-ctx.Done():
				return nil, ctx.Err()
			}
		}
	}
}

// Close frees the memory in the background, because freeing gigabytes is slow. It does nothing for a nil spool.
func (s *spool) Close() {
	if s == nil {
		return
	}
	s.stopReaders()
	go s.store.Close()
}

// stopReaders makes all reads fail, including those that are under way.
func (s *spool) stopReaders() {
	s.mu.Lock()
	s.closed = true
	s.mu.Unlock()
	s.update(0, false) // Wake the readers.
}

// growingStore is a spool's store in a memory file, which the first Write creates. A slice in the Go heap would take
// several times its size while it grows. It is safe for concurrent use.
type growingStore struct {
	maxBytes int64

	mu     sync.RWMutex
	file   *memoryFile // guarded by mu
	closed bool        // guarded by mu
}

func (g *growingStore) Write(b []byte) (_ int, err error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.closed {
		return 0, os.ErrClosed
	}
	if g.file == nil {
		g.file, err = newGrowingFile(g.maxBytes)
		if err != nil {
			return 0, fmt.Errorf("memory file: %w%s", err, rusage.LimitHint(err))
		}
	}
	return g.file.Write(b)
}

// ReadAt reads bytes that have been written.
func (g *growingStore) ReadAt(b []byte, offset int64) (int, error) {
	g.mu.RLock()
	defer g.mu.RUnlock()
	if g.file == nil {
		return 0, os.ErrClosed
	}
	return g.file.ReadAt(b, offset)
}

func (g *growingStore) Close() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	file := g.file
	g.file = nil
	g.closed = true
	if file == nil {
		return nil
	}
	return file.Close()
}
