package divided

import (
	"maps"
	"slices"
	"sync"

	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
)

// Cache saves a process from extending and hashing a key's preprocessed columns again in every proof. Its user is the
// participant, the prover that computes this process's shards of a proof. It holds two things:
//
//   - Blocks of extended rows. These are large, so they are moved instead of copied. A participant removes the blocks
//     that it needs with Take, computes those that are missing, and returns them with Put if its proof has reached the
//     queries. A block thus has one owner at a time.
//   - Levels of the Merkle tree. These are small, so Digests and PutDigests copy them. A level is identified by its
//     width, the number of its nodes.
//
// There are three ways to free memory:
//
//	        blocks  digests  a later Put
//	Shrink  freed   kept     stores its block
//	Clear   freed   dropped  stores its block
//	Close   freed   kept     frees its block
//
// The zero value is an empty cache. mu guards all fields.
type Cache struct {
	mu     sync.Mutex
	blocks map[Block]matrix.Matrix
	levels map[int][]merkle.Digest // by width (the number of nodes); the zero digest is an unknown node
	closed bool                    // Put frees its block instead of storing it
	// coordinated is set once the key has been used by the coordinator of a split (a proof with several participants).
	coordinated bool
}

// Block names Height extended rows, beginning at row First, of the preprocessed matrix with index Mat.
type Block struct{ Mat, First, Height int }

// Take removes a block from the cache, and reports whether the block was there.
func (c *Cache) Take(b Block) (matrix.Matrix, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	rows, ok := c.blocks[b]
	delete(c.blocks, b)
	return rows, ok
}

// EvictFor makes space for a block that a participant is about to compute. Without it, the cache would grow whenever
// the process got other shards than in its previous proof. It frees cached blocks of b's matrix, beginning with the
// highest rows, until it has freed at least b.Height rows or none are left.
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

// Digests returns n nodes, from index first on, of the level with the given width, or nil if any of them is unknown.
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

// MarkCoordinated records that this process coordinates a split proof with the key, and reports whether it does so for
// the first time. A coordinator normally sends its cached digests to its helpers only if the key is large. The first
// time, it sends them for any key, because they may come from a proof in which no helper took part.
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
