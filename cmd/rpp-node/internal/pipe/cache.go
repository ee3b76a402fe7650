package pipe

import (
	"context"
	"sync"

	"rpp-node/prover/definition"
	"rpp-node/prover/system"
	"rpp-node/store/keycache/lru"
)

// A cache keeps at most so many unused values of at most so many bytes together, or one larger value.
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
type cache struct {
	once   sync.Once
	values *lru.Cache[[32]byte, any]
}

func (c *cache) lru() *lru.Cache[[32]byte, any] {
	c.once.Do(func() {
		c.values = lru.New(lru.Options[[32]byte, any]{CapacityBytes: maxCachedBytes, Free: freeCached})
	})
	return c.values
}

func freeCached(_ [32]byte, value any) {
	if v, ok := value.(interface{ Release() }); ok {
		v.Release()
	}
}

// find returns a value and the function that ends its use, or nil for both.
func (c *cache) find(digest [32]byte) (value any, done func()) {
	// A cancelled load stores nothing, and fails no other caller.
	value, done, _ = c.lru().Acquire(context.Background(), digest, func(context.Context) (any, int64, error) { return nil, 0, context.Canceled })
	return value, done
}

// add takes over a value, and returns the function that ends the caller's use of it.
func (c *cache) add(digest [32]byte, value any, bytes int64) (done func()) {
	added := false
	_, done, _ = c.lru().Acquire(context.Background(), digest, func(context.Context) (any, int64, error) { // it cannot fail
		added = true
		return value, min(max(bytes, maxCachedBytes/maxCached), maxCachedBytes), nil
	})
	if added {
		return done
	}
	done() // another call has added the same value
	return func() { freeCached(digest, value) }
}
