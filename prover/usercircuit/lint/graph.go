package lint

import (
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
)

// maskBits is the number of parts into which a mask divides a range of rows.
const (
	maskBits = 64
	allParts = ^uint64(0)
)

// graph has the expressions of some roots on a range of rows. It omits the terms that are zero on all of these rows,
// so the graph of a short range is small if preprocessed columns select the terms.
type graph struct {
	nodes  []air.Node // their operands are positions in this list
	leaves []leaves   // by node
	// nonzero has, for each node, the parts of the range on which the node may be other than zero.
	nonzero []uint64
	roots   []graphRoot
}

type graphRoot struct {
	*root
	position node
}

func (g *graph) size() int { return len(g.nodes) + len(g.roots) }

func (g *graph) hasListedLeaves() bool { return slices.Contains(g.leaves, listedLeaves) }

func (g *graph) add(n air.Node, kinds leaves, nonzero uint64) node {
	g.nodes = append(g.nodes, n)
	g.leaves = append(g.leaves, kinds)
	g.nonzero = append(g.nonzero, nonzero)
	return node(len(g.nodes) - 1)
}

// restrict returns the graph of some parts of the range.
func (g *graph) restrict(parts uint64) *graph {
	isLive := func(id node) bool { return g.nonzero[id]&parts != 0 }
	needed, count := make([]bool, len(g.nodes)), 0
	for _, r := range g.roots {
		needed[r.position] = isLive(r.position)
	}
	for id, n := range slices.Backward(g.nodes) {
		if !needed[id] {
			continue
		}
		count++
		if !n.Op.Leaf() {
			a, b := operands(n)
			needed[a], needed[b] = isLive(a), isLive(b)
		}
	}

	small := &graph{nodes: make([]air.Node, 0, count), leaves: make([]leaves, 0, count), nonzero: make([]uint64, 0, count)}
	moved := make([]node, len(g.nodes))
	for id, n := range g.nodes {
		if !needed[id] {
			continue
		}
		nonzero := g.nonzero[id]
		switch a, b := operands(n); {
		case n.Op.Leaf():
			moved[id] = small.add(n, g.leaves[id], nonzero)
		case needed[a] && needed[b]:
			a, b = moved[a], moved[b]
			moved[id] = small.add(air.Node{Op: n.Op, A: a, B: b}, small.leaves[a]|small.leaves[b], nonzero)
		case needed[a]:
			moved[id] = moved[a]
		case n.Op == air.OpAdd:
			moved[id] = moved[b]
		default:
			moved[id] = small.add(air.Node{Op: air.OpNeg, A: moved[b]}, small.leaves[moved[b]], nonzero)
		}
	}
	for _, r := range g.roots {
		if needed[r.position] {
			small.roots = append(small.roots, graphRoot{r.root, moved[r.position]})
		}
	}
	return small
}

// combineMasks narrows the mask of an operation to what the masks of its operands permit. restrict relies on that.
func (g *graph) combineMasks(id int) {
	n := g.nodes[id]
	switch a, b := operands(n); {
	case n.Op.Leaf():
	case n.Op == air.OpMul:
		g.nonzero[id] &= g.nonzero[a] & g.nonzero[b]
	default:
		g.nonzero[id] &= g.nonzero[a] | g.nonzero[b]
	}
}

// divide computes the masks for a range of so many parts, each of which has the same number of rows.
func (g *graph) divide(t *table, first, parts, partRows int) {
	valued := g.valuedNodes()
	t.work.spend(parts * len(valued))
	for id := range g.nonzero {
		g.nonzero[id] = allParts
	}
	values, varies := make([]field.Elem, len(g.nodes)), make([]bool, len(g.nodes))
	isZero := func(id node) bool { return values[id] == 0 && !varies[id] }
	for part := 0; part < parts && t.work.left >= 0; part++ {
		for _, id := range valued {
			if n := g.nodes[id]; n.Op.Leaf() {
				values[id], varies[id] = t.valueOnRows(n, first+part*partRows, partRows)
			} else {
				a, b := operands(n)
				hasZeroFactor := n.Op == air.OpMul && (isZero(a) || isZero(b))
				values[id], varies[id] = t.apply(n.Op, values[a], values[b]), (varies[a] || varies[b]) && !hasZeroFactor
			}
			if isZero(id) {
				g.nonzero[id] &^= 1 << part
			}
		}
	}
	for id := range g.nodes {
		g.combineMasks(id)
	}
}

// valuedNodes returns the fixed nodes whose masks need their values. The mask of any other product follows from its factors.
func (g *graph) valuedNodes() (valued []node) {
	inSum := make([]bool, len(g.nodes))
	for id, n := range slices.Backward(g.nodes) {
		isProduct := n.Op == air.OpMul || n.Op == air.OpNeg
		if g.leaves[id]&cellLeaves != 0 || isProduct && !inSum[id] {
			continue
		}
		valued = append(valued, node(id))
		if !n.Op.Leaf() {
			a, b := operands(n)
			inSum[a], inSum[b] = true, true
		}
	}
	slices.Reverse(valued)
	return valued
}

// valueOnRows returns the value of a fixed leaf on the first of some rows, and whether it has another value on a later one.
func (t *table) valueOnRows(leaf air.Node, first, rows int) (value field.Elem, varies bool) {
	value = t.fixedValue(leaf, first)
	if leaf.Op == air.OpConst || rows == 1 {
		return value, false
	}
	equal := 1
	for equal < rows && t.fixedValue(leaf, first+equal) == value {
		equal++
	}
	t.work.spend(equal)
	return value, equal < rows
}
