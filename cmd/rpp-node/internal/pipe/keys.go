package pipe

import (
	"slices"
	"sync"

	"github.com/zeebo/blake3"

	"rpp-node/prover/definition"
	"rpp-node/prover/proving"
)

// The cache keeps at most so many keys of at most so many bytes together, but always the newest.
const (
	maxKeys      = 32
	maxKeysBytes = 256 << 20
	// bytesPerBodyByte is about what a definition takes once it is decoded and compiled.
	bytesPerBodyByte = 6
)

// keyCache remembers the proving keys of recent definitions.
type keyCache struct {
	mu     sync.Mutex
	recent []*cachedKey // the least recently used first
}

type cachedKey struct {
	*proving.Custom
	digest [32]byte // of the definition's body
	bytes  int64
	users  int // the calls that hold the key, and the cache itself; guarded by keyCache.mu
}

// acquire returns the key of a definition, which build makes if the cache lacks it. The caller
// passes the key to release. Two calls may build the same key at once; both results are right.
func (c *keyCache) acquire(body []byte, build func() (*proving.Custom, error)) (*cachedKey, error) {
	digest := blake3.Sum256(body)
	if k := c.find(digest); k != nil {
		return k, nil
	}
	custom, err := build()
	if err != nil {
		return nil, err
	}
	k := &cachedKey{Custom: custom, digest: digest, users: 2}
	k.bytes = bytesPerBodyByte*int64(len(body)) + definition.ValuesBytes(custom.Sys) + proving.KeyBytes(custom.Sys)
	c.add(k)
	return k, nil
}

func (c *keyCache) find(digest [32]byte) *cachedKey {
	c.mu.Lock()
	defer c.mu.Unlock()
	i := slices.IndexFunc(c.recent, func(k *cachedKey) bool { return k.digest == digest })
	if i < 0 {
		return nil
	}
	k := c.recent[i]
	k.users++
	c.recent = append(slices.Delete(c.recent, i, i+1), k)
	return k
}

func (c *keyCache) add(k *cachedKey) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.recent = append(c.recent, k)
	var total int64
	for _, k := range c.recent {
		total += k.bytes
	}
	for len(c.recent) > 1 && (len(c.recent) > maxKeys || total > maxKeysBytes) {
		total -= c.recent[0].bytes
		c.recent[0].drop()
		c.recent = slices.Delete(c.recent, 0, 1)
	}
}

func (c *keyCache) release(k *cachedKey) {
	c.mu.Lock()
	defer c.mu.Unlock()
	k.drop()
}

// drop ends one use of the key, and frees the key after the last.
func (k *cachedKey) drop() {
	if k.users--; k.users == 0 {
		k.Release()
	}
}
