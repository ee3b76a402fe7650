package pipe

import (
	"slices"
	"sync"

	"rpp-node/prover/definition"
	"rpp-node/prover/system"
)

// A cache keeps at most so many values of at most so many bytes together, but always the newest.
const (
	maxCached      = 32
	maxCachedBytes = 256 << 20
)

// definitionBytes is about the memory of a definition that has been decoded from a body and compiled.
func definitionBytes(body []byte, s *system.System) int64 {
	const bytesPerBodyByte = 6
	return bytesPerBodyByte*int64(len(body)) + definition.ValuesBytes(s)
}

// cache remembers recent values by a digest. If a value has a Release method, the cache calls it after the
// value's eviction and last use. The zero value is an empty cache.
//
// Values are made outside the cache, because making them waits for the client, whose thread may in turn
// be waiting for another call with the same definition.
type cache[V any] struct {
	mu     sync.Mutex
	recent []*cached[V] // the least recently used first
}

type cached[V any] struct {
	value  V
	digest [32]byte
	bytes  int64
	users  int // the calls that hold the value, and the cache itself; guarded by cache.mu
}

// find returns a value and the function that ends its use. The function is nil if the cache lacks the value.
func (c *cache[V]) find(digest [32]byte) (value V, done func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	i := slices.IndexFunc(c.recent, func(e *cached[V]) bool { return e.digest == digest })
	if i < 0 {
		return value, nil
	}
	e := c.recent[i]
	c.recent = slices.Delete(c.recent, i, i+1)
	return e.value, c.use(e)
}

// add takes over a value, and returns the function that ends the caller's use of it. Two calls may add the same digest.
func (c *cache[V]) add(digest [32]byte, value V, bytes int64) (done func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	total := bytes
	for _, e := range c.recent {
		total += e.bytes
	}
	for len(c.recent) > 0 && (len(c.recent) >= maxCached || total > maxCachedBytes) {
		total -= c.recent[0].bytes
		c.recent[0].drop()
		c.recent = slices.Delete(c.recent, 0, 1)
	}
	return c.use(&cached[V]{value: value, digest: digest, bytes: bytes, users: 1})
}

// use appends an entry as the newest, and begins a use of it. The caller holds the lock.
func (c *cache[V]) use(e *cached[V]) (done func()) {
	c.recent = append(c.recent, e)
	e.users++
	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		e.drop()
	}
}

// drop ends one use of the value, and frees the value after the last.
func (e *cached[V]) drop() {
	e.users--
	if v, ok := any(e.value).(interface{ Release() }); ok && e.users == 0 {
		v.Release()
	}
}
