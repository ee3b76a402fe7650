package tree

import (
	"math/bits"
	"slices"
	"unsafe"

	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/memory"
)

// For calls body over disjoint ranges that cover [0, n), perhaps concurrently, and
// returns when all are done.
type For func(n int, body func(from, to int))

// Sequential is the For of one core.
func Sequential(n int, body func(from, to int)) {
	if n > 0 {
		body(0, n)
	}
}

// Tree is a range of levels of a Merkle tree over a range of rows, from its widest level
// up. The matrices of a large tree must stay unchanged as long as it is asked for nodes.
type Tree struct {
	suite  merkle.Suite
	base   []merkle.Digest
	mats   []matrix.Matrix
	salter Salter            // nil without salts
	salts  []SaltReader      // by matrix; only in the copy that one goroutine uses
	hashed Observer          // nil except during BuildObserved
	width  int               // of the widest level
	layers [][]merkle.Digest // those kept, widest first: without the first `dropped`
	buffer []uint32          // what they lie in
}

// The widest levels of a large tree are three quarters of its nodes, of which a proof
// needs a few hundred: they are hashed again when asked for.
const droppedLevels = 2

// keepAll is the width up to which all levels are kept. Tests lower it.
var keepAll = 1 << 14

// KeptBytes is the memory that a tree of the given width keeps.
func KeptBytes(width int) int64 {
	if width > keepAll {
		width >>= droppedLevels
	}
	return int64(2*width) * int64(unsafe.Sizeof(merkle.Digest{}))
}

// Build makes the tree over mats (each with a power of two of rows, in commitment order)
// up to the level of width stop. With base, the digests of a level made elsewhere, the
// tree grows from there: matrices as high as base is wide are hashed into it, taller
// ones do not occur.
func Build(s merkle.Suite, loop For, base []merkle.Digest, mats []matrix.Matrix, stop int) *Tree {
	return BuildSalted(s, loop, base, mats, nil, stop)
}

// BuildSalted is Build for a tree in which a salt follows each row of each matrix, unless salter is nil.
func BuildSalted(s merkle.Suite, loop For, base []merkle.Digest, mats []matrix.Matrix, salter Salter, stop int) *Tree {
	t := newTree(s, base, mats, salter)
	t.build(loop, t.toDrop(stop), stop)
	return t
}

// An Observer is told that the rows [from, to) of a matrix have just been hashed. It may be called concurrently.
type Observer func(mat, from, to int)

// BuildObserved is BuildSalted without a base. It reports every row to hashed exactly once.
func BuildObserved(s merkle.Suite, loop For, mats []matrix.Matrix, salter Salter, stop int, hashed Observer) *Tree {
	t := newTree(s, nil, mats, salter)
	t.hashed = hashed
	t.build(loop, t.toDrop(stop), stop)
	t.hashed = nil
	return t
}

// BuildVisited returns the tree that Build makes without a base. Before that, it shows every level up to the root
// to visit, the widest first. It hashes each node once, and briefly holds the levels that the tree does not keep.
func BuildVisited(s merkle.Suite, loop For, mats []matrix.Matrix, stop int, visit func(level []merkle.Digest)) *Tree {
	whole, t := newTree(s, nil, mats, nil), newTree(s, nil, mats, nil)
	whole.build(loop, 0, 1)
	defer whole.Release()
	widest := t.width >> t.toDrop(stop)
	take := t.reserve(widest, stop)
	for _, level := range whole.layers {
		visit(level)
		if w := len(level); w <= widest && w >= stop {
			t.layers = append(t.layers, append(take(w)[:0], level...))
		}
	}
	return t
}

// Rebuild returns the tree that Build makes without a base, from a known level of that tree which has at least stop nodes.
// It keeps no wider level. Of the known level it hashes only the first node again, so other first rows give another top.
func Rebuild(s merkle.Suite, loop For, level []merkle.Digest, mats []matrix.Matrix, stop int) *Tree {
	t := newTree(s, nil, mats, nil)
	t.reserveLayers(len(level), stop)
	copy(t.layers[0], level)
	t.fromRows(t.layers[0][:1], logOf(t.width/len(level)), 0)
	t.growLayers(loop)
	return t
}

func newTree(s merkle.Suite, base []merkle.Digest, mats []matrix.Matrix, salter Salter) *Tree {
	t := &Tree{suite: s, base: base, mats: mats, salter: salter, width: len(base)}
	for _, m := range mats {
		t.width = max(t.width, m.Height())
	}
	return t
}

// toDrop returns the number of levels that the tree does not keep.
func (t *Tree) toDrop(stop int) int {
	if t.width <= keepAll {
		return 0
	}
	return min(droppedLevels, bits.Len(uint(t.width/stop))-1)
}

func (t *Tree) build(loop For, dropped, stop int) {
	width := t.width >> dropped
	t.reserveLayers(width, stop)
	wholeBatches(loop, width, t.granule(width, dropped), func(from, to int) { t.private().fromRows(t.layers[0][from:to], dropped, from) })
	t.growLayers(loop)
	if dropped == 0 {
		t.base, t.mats, t.salter = nil, nil, nil // nothing will be hashed again
	}
}

// reserveLayers gives the tree its levels from width to stop, without their contents.
func (t *Tree) reserveLayers(width, stop int) {
	take := t.reserve(width, stop)
	for w := width; len(t.layers) == 0 || w >= stop; w /= 2 {
		t.layers = append(t.layers, take(w))
	}
}

// growLayers computes all kept levels from the first kept level.
func (t *Tree) growLayers(loop For) {
	for k := 1; k < len(t.layers); {
		k += t.grow(loop, k)
	}
}

const (
	// narrow levels cost less than waking a second core.
	narrow = 64
	// batch nodes fill the lanes of the widest kernels: 16 nodes in a 31-bit field, and 64 in Goldilocks.
	batch = field.WordBytes * field.WordBytes
	// fusedLevels without rows are made by one loop. A task then has enough work to be worth handing out.
	fusedLevels = 4
	// saltBlockRows is the number of rows whose salts are derived together.
	saltBlockRows = 1 << 10
)

// granule is the least number of nodes in a task, for a level whose nodes have 2^below rows each. Salts are derived in
// blocks, so a task that reads only a part of a block wastes the rest.
func (t *Tree) granule(width, below int) int {
	const leastTasks = 64
	if t.salter == nil {
		return batch
	}
	return max(batch, min(saltBlockRows>>below, width/leastTasks))
}

// wholeBatches runs a loop whose ranges begin at multiples of a power of two, however finely it cuts.
func wholeBatches(loop For, n, batch int, body func(from, to int)) {
	loop(n, func(from, to int) {
		from, to = (from+batch-1)&^(batch-1), min(n, (to+batch-1)&^(batch-1))
		if from < to {
			body(from, to)
		}
	})
}

// grow makes layer k and perhaps some after it, and returns their number.
func (t *Tree) grow(loop For, k int) (made int) {
	up := func(t *Tree, layers [][]merkle.Digest, from, to int) {
		t.up(layers[1][from:to], layers[0][2*from:2*to], len(layers[1]), from)
	}
	layers, width := t.layers[k-1:], len(t.layers[k])
	if width <= narrow {
		up(t.private(), layers, 0, width)
		return 1
	}
	if t.hasRows(width) {
		wholeBatches(loop, width, t.granule(width, 0), func(from, to int) { up(t.private(), layers, from, to) })
		return 1
	}
	for made < fusedLevels && made+1 < len(layers) && !t.hasRows(width>>made) {
		made++
	}
	first := min(width, batch<<(fusedLevels-1)) // nodes of the first level in a task
	loop(width/first, func(from, to int) {
		for task := from; task < to; task++ {
			for i := range made {
				up(t, layers[i:], task*first>>i, (task+1)*first>>i)
			}
		}
	})
	return made
}

// hasRows reports whether a matrix is hashed into the level of the given width.
func (t *Tree) hasRows(width int) bool {
	return slices.ContainsFunc(t.mats, func(m matrix.Matrix) bool { return m.Height() == width })
}

// reserve takes a buffer for all levels from width down to stop and returns a function
// that hands them out.
func (t *Tree) reserve(width, stop int) (take func(n int) []merkle.Digest) {
	total := 0
	for w := width; w >= stop; w /= 2 {
		total += w
	}
	const words = len(merkle.Digest{})
	t.buffer = memory.Get(total * words)
	rest := unsafe.Slice((*merkle.Digest)(unsafe.Pointer(unsafe.SliceData(t.buffer))), total)
	return func(n int) []merkle.Digest {
		layer := rest[:n:n]
		rest = rest[n:]
		return layer
	}
}

// atOnce nodes are made together, so that the levels below them stay in the first level of
// cache.
const atOnce = 64

// fromRows sets dst to the nodes from `from` on of the level that has 2^below times fewer
// nodes than the widest.
func (t *Tree) fromRows(dst []merkle.Digest, below, from int) {
	if below == 0 {
		for len(dst) > 0 { // A reader holds the salts of all rows that it is asked for.
			n := min(len(dst), saltBlockRows-from%saltBlockRows)
			t.widest(dst[:n], from)
			dst, from = dst[n:], from+n
		}
		return
	}
	n := min(len(dst), atOnce)
	lower, upper := make([]merkle.Digest, n<<below), make([]merkle.Digest, n<<below/2)
	for len(dst) > 0 {
		n := min(len(dst), atOnce)
		t.subtrees(dst[:n], below, from, lower[:n<<below], upper)
		dst, from = dst[n:], from+n
	}
}

// widest sets dst to the nodes from `from` on of the widest level.
func (t *Tree) widest(dst []merkle.Digest, from int) {
	if t.base == nil {
		t.hashRows(dst, t.width, from)
		return
	}
	copy(dst, t.base[from:])
	t.inject(dst, t.width, from)
}

// subtrees is fromRows with space for the levels below.
func (t *Tree) subtrees(dst []merkle.Digest, below, from int, nodes, next []merkle.Digest) {
	t.widest(nodes, from<<below)
	for k := 1; k <= below; k++ {
		up := next[:len(nodes)/2]
		if k == below {
			up = dst
		}
		t.up(up, nodes, t.width>>k, from<<below>>k)
		nodes, next = up, nodes[:cap(nodes)]
	}
}

// up sets dst to parents of nodes, from parent `from` of the level of the given width.
func (t *Tree) up(dst, nodes []merkle.Digest, width, from int) {
	t.suite.CompressPairs(dst, nodes)
	t.inject(dst, width, from)
}

// inject hashes the rows of the matrices that are as high as a level is wide into its
// nodes, from `from` on.
func (t *Tree) inject(nodes []merkle.Digest, width, from int) {
	if !t.hasRows(width) {
		return
	}
	var leaves [narrow]merkle.Digest
	var pairs [2 * narrow]merkle.Digest
	for len(nodes) > 0 {
		n := min(narrow, len(nodes))
		t.hashRows(leaves[:n], width, from)
		for i := range n {
			pairs[2*i], pairs[2*i+1] = nodes[i], leaves[i]
		}
		t.suite.CompressPairs(nodes[:n], pairs[:2*n])
		nodes, from = nodes[n:], from+n
	}
}

// hashRows sets dst to the digests of the rows of all matrices of the given height, from `from` on.
func (t *Tree) hashRows(dst []merkle.Digest, height, from int) {
	t.suite.HashRows(dst, t.at(height, from, len(dst))...)
	if t.hashed == nil {
		return
	}
	for i, m := range t.mats {
		if m.Height() == height {
			t.hashed(i, from, from+len(dst))
		}
	}
}

// at returns n rows of every matrix of the given height, each followed by its salts if there are any.
func (t *Tree) at(height, from, n int) (rows []merkle.Rows) {
	for i, m := range t.mats {
		if m.Height() != height {
			continue
		}
		rows = append(rows, merkle.Rows{Width: m.Width, Values: m.Rows(from, from+n).Values})
		if t.salts != nil {
			rows = append(rows, merkle.Rows(t.salts[i].Rows(from, from+n)))
		}
	}
	return rows
}

// Release gives the levels' buffer back. Nothing that aliases them (Top) may be used
// again.
func (t *Tree) Release() {
	memory.Put(t.buffer)
	*t = Tree{}
}

// Width is the number of nodes of the widest level.
func (t *Tree) Width() int { return t.width }

// Top is the narrowest level: the cap, a root, or what a shard sends up.
func (t *Tree) Top() []merkle.Digest { return t.layers[len(t.layers)-1] }
