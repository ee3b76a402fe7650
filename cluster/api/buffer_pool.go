package api

import (
	"context"
	"slices"
	"sync"
	"time"
)

// bufferPool keeps the buffers of large bodies for later requests. The page faults of a new buffer cost more than the
// decryption of its bytes. A sync.Pool would rarely help: it keeps a single buffer for the core that returned it.
type bufferPool struct {
	mu    sync.Mutex
	idle  []*pooledBuffer // guarded by mu
	bytes int             // guarded by mu; the capacity of all buffers in the list
}

type pooledBuffer struct {
	buffer []byte
	expiry *time.Timer
}

// get returns a buffer of n bytes with unspecified contents. It occupies at most about twice that memory.
func (s *bufferPool) get(n int) []byte {
	if n < bulkBytesMin {
		return make([]byte, n)
	}
	fits := func(p *pooledBuffer) bool { return n <= cap(p.buffer) && cap(p.buffer) <= 2*n }
	b := s.take(fits)
	if b != nil {
		return b[:n]
	}
	return make([]byte, n, n+bodyOverheadBytes) // The next request may have a longer idempotency key, for example.
}

// put takes a buffer that nobody uses any more. It wipes the buffer's bytes, which can be a secret witness, and keeps
// the buffer for pooledBufferTTL if there is room.
func (s *bufferPool) put(b []byte) {
	clear(b)
	s.mu.Lock()
	defer s.mu.Unlock()
	if cap(b) < bulkBytesMin || s.bytes+cap(b) > pooledBytesMax {
		return
	}
	p := &pooledBuffer{buffer: b}
	p.expiry = time.AfterFunc(pooledBufferTTL, func() { s.take(func(other *pooledBuffer) bool { return other == p }) })
	s.idle, s.bytes = append(s.idle, p), s.bytes+cap(b)
}

// take removes the first buffer that suits, or returns nil.
func (s *bufferPool) take(matches func(*pooledBuffer) bool) (b []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	i := slices.IndexFunc(s.idle, matches)
	if i < 0 {
		return nil
	}
	p := s.idle[i]
	p.expiry.Stop()
	b, p.buffer = p.buffer, nil // A stopped timer may stay reachable for a while.
	s.idle, s.bytes = slices.Delete(s.idle, i, i+1), s.bytes-cap(b)
	return b
}

// BodyRecycler returns a function that wipes the body of the request that a handler serves, and with it the request's
// large byte fields, and lets later requests use that memory. It may be called after the handler has returned, but
// only when nothing reads those fields any more. If it is never called, their memory is left to the garbage collector.
func BodyRecycler(ctx context.Context) func() {
	if c := callOf(ctx); c.recycle != nil {
		return c.recycle
	}
	return func() {}
}
