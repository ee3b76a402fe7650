package view

import (
	"maps"
	"sync"
)

// Preloads has, for each family, the time of the latest request to load its keys into the devices. A leader passes
// the requests on when nodes report. They are not in the Raft log, but every voter stores the requests that it knows.
type Preloads map[string]int64

// Latest returns the time of the latest request for any family, or 0.
func (p Preloads) Latest() (ms int64) {
	for _, at := range p {
		ms = max(ms, at)
	}
	return ms
}

// preloadRequests holds the requests that a node knows.
type preloadRequests struct {
	mu      sync.Mutex
	known   Preloads      // guarded by mu; it is replaced, never changed
	changed chan struct{} // guarded by mu; closed when known is replaced
}

// RequestPreloads adds requests. It ignores those that are not newer than the known request for their family.
func (vw *View) RequestPreloads(requests Preloads) {
	p := &vw.preloads
	p.mu.Lock()
	defer p.mu.Unlock()
	merged := Preloads{}
	maps.Copy(merged, p.known)
	for family, ms := range requests {
		if ms > merged[family] {
			merged[family] = ms
		}
	}
	if !maps.Equal(merged, p.known) {
		close(p.changed)
		p.known, p.changed = merged, make(chan struct{})
	}
}

// Preloads returns the known requests, which the caller must not change. The channel is closed at the next request.
func (vw *View) Preloads() (Preloads, <-chan struct{}) {
	vw.preloads.mu.Lock()
	defer vw.preloads.mu.Unlock()
	return vw.preloads.known, vw.preloads.changed
}
