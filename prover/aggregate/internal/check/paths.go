package check

import (
	"fmt"
	"maps"
	"slices"

	"rpp-node/prover/aggregate/internal/machine"
	"rpp-node/prover/aggregate/internal/program"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/codec"
	"rpp-node/prover/system/fri"
)

// queries records the work of all queries of one proof.
type queries struct {
	b      *program.Builder
	params fri.Params
	proof  Source
	bits   [][]program.Value // of each query's index in the tallest matrix, the lowest first
	trees  []*tree           // that have been opened
}

// top is the log height of the tallest matrix.
func (q *queries) top() int { return len(q.bits[0]) }

// bitsAt returns the bits of a query's index among 2^logHeight rows or nodes.
func (q *queries) bitsAt(query, logHeight int) []program.Value {
	return q.bits[query][q.top()-logHeight:]
}

// integer returns the value that some bits have in a run, for advisers.
func integer(r *program.Run, bits []program.Value) (n int) {
	for i, bit := range bits {
		if r.Memory[bit.Cell][0] != 0 {
			n |= 1 << i
		}
	}
	return n
}

// tree is the opening of one Merkle tree.
type tree struct {
	name string // for the error of a run that fails
	// leaves holds, for each log height that has matrices, the digest of each query's row.
	leaves   map[int][]program.Cell
	cap      []program.Cell
	siblings func(*codec.Proof) []merkle.Digest
	used     program.Counter // siblings
}

// Paths may end at the four nodes two levels below the root, which are then hashed only once. That
// saves an eighth of the node unit.
const (
	logSharedTop     = 2
	sharedTopQueries = 80
)

// coversTop reports whether the paths end below the root. A proof contains all four nodes unless every
// query falls into the same half of the tree. With n queries, an honest proof is therefore refused with
// probability 2^(1-n).
func (q *queries) coversTop(t *tree, logHeight int) bool {
	return len(t.cap) == 1 && len(q.bits) >= sharedTopQueries && logHeight >= logSharedTop && t.leaves[1] == nil
}

// open walks the whole path of each query, and demands that it ends in the commitment.
func (q *queries) open(t *tree) {
	b, h := q.b, slices.Max(slices.Collect(maps.Keys(t.leaves)))
	b.Section("the siblings of " + t.name)
	t.used = b.Counter()
	nodes, end, ends := t.leaves[h], merkle.LogCap(q.params.CapHeight, h), t.cap
	shared := q.coversTop(t, h)
	if shared {
		end = logSharedTop
	}
	for ; h > end; h-- {
		parents := make([]program.Cell, len(nodes))
		for k, sibling := range q.adviseSiblings(t, h, nodes) {
			parents[k] = b.Climb(nodes[k], q.bitsAt(k, h)[0], sibling)
			if rows := t.leaves[h-1]; rows != nil {
				parents[k] = b.Parent(parents[k], rows[k])
			}
		}
		nodes = parents
	}
	if shared {
		b.Section("the root of " + t.name)
		ends = q.takeTop(t, nodes)
	}
	b.Section("the paths of " + t.name)
	list := b.List(ends)
	for k, node := range nodes {
		b.AssertEntry(list, q.bitsAt(k, end), node)
	}
	q.trees = append(q.trees, t)
}

// checkSiblingCounts refuses a proof with siblings that no path has used. They would do no harm, so
// no assertion is needed, but the native verifier refuses a second encoding of a proof.
func (q *queries) checkSiblingCounts() {
	q.b.Advise(0, func(r *program.Run, _ []program.Block) error {
		for _, t := range q.trees {
			if n, used := len(t.siblings(q.proof(r))), *r.Counter(t.used); n != used {
				r.Refuse(fmt.Errorf("%w: %d, want %d", merkle.ErrSiblingCount, n, used))
			}
		}
		return nil
	})
}

// level returns the nodes of a level that a run knows: those on the paths, and their siblings. A
// proof lists only the siblings that lie on no path, from left to right. Missing siblings are zero.
func (q *queries) level(r *program.Run, t *tree, logHeight int, nodes []program.Cell) map[int]program.Block {
	known := make(map[int]program.Block, 2*len(nodes))
	for k, node := range nodes {
		known[integer(r, q.bitsAt(k, logHeight))] = r.Memory[node]
	}
	siblings, used := t.siblings(q.proof(r)), r.Counter(t.used)
	for _, i := range slices.Sorted(maps.Keys(known)) {
		if _, ok := known[i^1]; !ok {
			if *used < len(siblings) {
				known[i^1] = BlockOf(siblings[*used])
			}
			*used++
		}
	}
	return known
}

func (q *queries) adviseSiblings(t *tree, logHeight int, nodes []program.Cell) []program.Advice {
	return q.b.Advise(len(nodes), func(r *program.Run, out []program.Block) error {
		known := q.level(r, t, logHeight, nodes)
		for k := range out {
			out[k] = known[integer(r, q.bitsAt(k, logHeight))^1]
		}
		return nil
	})
}

// takeTop returns the four nodes two levels below the root, and demands that they hash to the root.
func (q *queries) takeTop(t *tree, nodes []program.Cell) (top []program.Cell) {
	b := q.b
	for _, a := range b.Advise(1<<logSharedTop, func(r *program.Run, out []program.Block) error {
		known := q.level(r, t, logSharedTop, nodes)
		for i := range out {
			out[i] = known[i]
		}
		return nil
	}) {
		top = append(top, b.Take(a, machine.BlockLen))
	}
	b.AssertSame(b.Parent(b.Parent(top[0], top[1]), b.Parent(top[2], top[3])), t.cap[0])
	return top
}
