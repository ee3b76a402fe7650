package divided

import (
	"maps"
	"slices"
	"sync"

	"rpp-node/prover/field"
	"rpp-node/prover/internal/hidden"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
)

// Cache holds the extended rows and Merkle digests of a key's preprocessed columns that earlier proofs have computed. A
// block has one owner at a time: Take passes it to a participant (a prover that computes a share of a proof), and Put
// passes it back. The zero value is empty. mu guards all fields.
type Cache struct {
	mu     sync.Mutex
	blocks map[Block]matrix.Matrix
	levels map[int][]merkle.Digest // by width (the number of nodes); the zero digest is an unknown node
	closed bool                    // Put frees its block instead of storing it
	// coordinated is set once the key has been used by the coordinator of a split (a proof with several participants).
	coordinated bool
}

// Block names a range of committed rows of one preprocessed matrix.
type Block struct{ Mat, First, Height int }

// CacheOf returns the cache of a *shard.Preprocessed, or nil if the key is not divided (see the package comment).
func CacheOf(prep hidden.Carrier) *Cache {
	c, _ := hidden.Of(prep).(*Cache)
	return c
}

// Take removes a block from the cache, and reports whether the block was there.
func (c *Cache) Take(b Block) (matrix.Matrix, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	rows, ok := c.blocks[b]
	delete(c.blocks, b)
	return rows, ok
}

// EvictFor frees cached blocks of b's matrix, the last first, until it has freed at least b.Height rows or none are
// left, so that the key does not grow when a participant needs other rows than in its previous proof.
func (c *Cache) EvictFor(b Block) {
	c.mu.Lock()
	defer c.mu.Unlock()
	lastFirst := func(x, y Block) int { return y.First - x.First }
	for _, old := range slices.SortedFunc(maps.Keys(c.blocks), lastFirst) {
		if old.Mat == b.Mat && b.Height > 0 {
			c.blocks[old].Put() // Matrix.Put frees the buffer.
			delete(c.blocks, old)
			b.Height -= old.Height
		}
	}
}

// Put takes the ownership of a block's buffer. It frees the buffer if the block is already cached, or the cache is
// closed.
func (c *Cache) Put(b Block, rows matrix.Matrix) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if _, has := c.blocks[b]; has || c.closed {
		rows.Put()
		return
	}
	if c.blocks == nil {
		c.blocks = map[Block]matrix.Matrix{}
	}
	c.blocks[b] = rows
}

// Digests returns n nodes of the level with the given width, or nil if any of them is unknown.
func (c *Cache) Digests(width, first, n int) []merkle.Digest {
	c.mu.Lock()
	defer c.mu.Unlock()
	level := c.levels[width]
	if level == nil || slices.Contains(level[first:first+n], merkle.Digest{}) {
		return nil
	}
	return slices.Clone(level[first : first+n])
}

// PutDigests records nodes of a level. The caller must have checked that they hash to the circuit's commitment.
func (c *Cache) PutDigests(width, first int, nodes []merkle.Digest) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.levels == nil {
		c.levels = map[int][]merkle.Digest{}
	}
	if c.levels[width] == nil {
		c.levels[width] = make([]merkle.Digest, width)
	}
	copy(c.levels[width][first:], nodes)
}

// Bytes is the memory of the rows, which lie outside the Go heap.
func (c *Cache) Bytes() (n int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, rows := range c.blocks {
		n += field.WordBytes * int64(len(rows.Values))
	}
	return n
}

// Shrink frees the rows. It keeps the digests, which are small and take most of the time to recompute.
func (c *Cache) Shrink() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, rows := range c.blocks {
		rows.Put()
	}
	c.blocks = nil
}

// MarkCoordinated records that the key coordinates a split, and reports whether that split is its first. In the
// first split, the coordinator sends its cached digests of the key to the other participants, however small the key is.
func (c *Cache) MarkCoordinated() (first bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	first = !c.coordinated
	c.coordinated = true
	return first
}

// Clear empties the cache.
func (c *Cache) Clear() {
	c.Shrink()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.levels = nil
}

// Close frees the rows, including those that a participant gives back later.
func (c *Cache) Close() {
	c.mu.Lock()
	c.closed = true
	c.mu.Unlock()
	c.Shrink()
}
