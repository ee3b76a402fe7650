package api

import (
	"context"
	"slices"
	"sync"
	"time"

	"rpp-node/cluster/internal/base/share"
)

// bufferPool keeps the buffers of large request bodies for later requests, because the page faults of a new buffer cost
// more than the TLS decryption of its bytes. A sync.Pool would rarely help, because it keeps a single buffer private to
// the core that returned it. The zero value is an empty pool.
type bufferPool struct {
	pressure *share.Pressure // may be nil

	mu    sync.Mutex
	idle  []*pooledBuffer // guarded by mu
	bytes int             // guarded by mu; the total capacity of idle, at most pooledBytesMax
}

type pooledBuffer struct {
	buffer []byte
	expiry *time.Timer // drops the buffer from the pool after pooledBufferTTL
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

// put wipes b, which may hold a secret witness. If b is large and the pool has capacity, put keeps b for
// pooledBufferTTL. While the node is short of memory, it empties the pool instead. The caller must not use b afterwards.
func (s *bufferPool) put(b []byte) {
	clear(b)
	if s.pressure.IsHigh() {
		for s.take(func(*pooledBuffer) bool { return true }) != nil {
		}
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if cap(b) < bulkBytesMin || s.bytes+cap(b) > pooledBytesMax {
		return
	}
	p := &pooledBuffer{buffer: b}
	p.expiry = time.AfterFunc(pooledBufferTTL, func() { s.take(func(other *pooledBuffer) bool { return other == p }) })
	s.idle, s.bytes = append(s.idle, p), s.bytes+cap(b)
}

// take removes and returns the first idle buffer that matches. It returns nil if no buffer matches.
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

// BodyRecycler returns a function that wipes the body of the request in ctx, and makes its memory available to later
// requests. The request's large bytes fields share that memory, so the function may be called only when nothing reads
// them any more. It may be called after the handler has returned. If it is never called, the memory is left to the
// garbage collector. The function does nothing for a body that readBulk has not read.
func BodyRecycler(ctx context.Context) func() {
	if c := callOf(ctx); c.recycle != nil {
		return c.recycle
	}
	return func() {}
}
