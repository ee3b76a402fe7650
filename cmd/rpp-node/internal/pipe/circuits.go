package pipe

import (
	"slices"
	"sync"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/caller"
	"rpp-node/prover/definition"
	"rpp-node/prover/system"
)

// circuitCache remembers the definitions that were recently sent to the cluster, within the limits
// of the key cache. A definition is needed again if the cluster has dropped its registration.
type circuitCache struct {
	mu     sync.Mutex
	recent []*cachedCircuit // the least recently used first
}

type cachedCircuit struct {
	circuit *caller.Circuit
	digest  [32]byte // of the body as the client sent it
	bytes   int64
}

// get returns the circuit of a body. If the cache lacks the circuit, read decodes it with its values.
func (c *circuitCache) get(body []byte, read func() (*system.System, error)) (*cachedCircuit, error) {
	digest := blake3.Sum256(body)
	if found := c.find(digest); found != nil {
		return found, nil
	}
	s, err := read()
	if err != nil {
		return nil, err
	}
	circuit, err := caller.CircuitOf(s)
	if err != nil {
		return nil, err
	}
	entry := &cachedCircuit{circuit, digest, (bytesPerBodyByte+1)*int64(len(body)) + definition.ValuesBytes(s)}
	c.add(entry)
	return entry, nil
}

func (c *circuitCache) find(digest [32]byte) *cachedCircuit {
	c.mu.Lock()
	defer c.mu.Unlock()
	i := slices.IndexFunc(c.recent, func(e *cachedCircuit) bool { return e.digest == digest })
	if i < 0 {
		return nil
	}
	entry := c.recent[i]
	c.recent = append(slices.Delete(c.recent, i, i+1), entry)
	return entry
}

func (c *circuitCache) add(entry *cachedCircuit) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.recent = append(c.recent, entry)
	var total int64
	for _, e := range c.recent {
		total += e.bytes
	}
	for len(c.recent) > 1 && (len(c.recent) > maxKeys || total > maxKeysBytes) {
		total -= c.recent[0].bytes
		c.recent = slices.Delete(c.recent, 0, 1)
	}
}
