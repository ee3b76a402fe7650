package lint

import (
	"math/bits"
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
)

// root is a constraint, or a part of a message.
type root struct {
	node     node
	examined bool // the scan looks for a row to which it applies, and counts what it reads
	applies  bool // it is not zero on some row
	row      int  // such a row
}

// scan finds the roots that apply to some row, and the main columns and public values that they read there. A root reads a
// cell if its derivative by that cell is not zero. Usually the first and the last row answer all questions. Otherwise the
// scan halves the range of rows again and again, and keeps for each half only the terms that may be other than zero there.
type scan struct {
	t     *table
	roots []*root
	// vanishes marks the nodes that are zero for any values of their leaves. mentioned has the columns on which the roots
	// depend for some values, and unread has those of them for which no such row has been found.
	vanishes          []bool
	mentioned, unread map[column]bool

	// These lists are by node of the graph that is in use.
	values, slopes []field.Elem
	wanted         []bool   // the node lies above an unread column
	reached        []uint64 // the parts of the range on which a root may depend on the node
}

func newScan(t *table) *scan {
	return &scan{t: t, mentioned: map[column]bool{}, unread: map[column]bool{}}
}

func (s *scan) addRoot(id node, examined bool) *root {
	r := &root{node: id, examined: examined}
	s.roots = append(s.roots, r)
	return r
}

// run reports whether the budget has been enough.
func (s *scan) run() bool {
	g := s.begin()
	for _, row := range []int{0, s.t.rows - 1} {
		if !s.try(g, row) {
			return false
		}
		s.dropAnsweredRoots(g)
		g = g.restrict(allParts)
	}
	return len(g.roots) == 0 || s.visitRows(g, 0, s.t.rows)
}

// begin answers the questions that do not depend on the fixed values, and returns the graph of the examined roots.
func (s *scan) begin() *graph {
	t, n := s.t, len(s.t.Nodes)
	s.values, s.slopes = make([]field.Elem, n), make([]field.Elem, n)
	s.wanted, s.reached = make([]bool, n), make([]uint64, n)
	s.vanishes = slices.Repeat([]bool{true}, n)
	g := &graph{nodes: t.Nodes, leaves: t.leaves, nonzero: make([]uint64, n)}
	for _, r := range s.roots {
		g.roots = append(g.roots, graphRoot{r, r.node})
	}
	for trial := range trials {
		s.evaluate(g, func(_ int, leaf air.Node) field.Elem { return t.noise(leaf, trial) })
		for id, value := range s.values {
			if value != 0 {
				s.vanishes[id], g.nonzero[id] = false, allParts
			}
		}
		s.differentiate(g, trial, func(c column) {
			s.mentioned[c] = true
			if c.op == air.OpMain || c.op == air.OpPublic {
				s.unread[c] = true
			}
		})
	}
	g.roots = slices.DeleteFunc(g.roots, func(r graphRoot) bool { return !r.examined })
	return g.restrict(allParts)
}

func (s *scan) evaluate(g *graph, leaf func(int, air.Node) field.Elem) {
	for id, n := range g.nodes {
		switch {
		case n.Op == air.OpConst:
			s.values[id] = n.Value
		case n.Op.Leaf():
			s.values[id] = leaf(id, n)
		default:
			a, b := operands(n)
			s.values[id] = s.t.apply(n.Op, s.values[a], s.values[b])
		}
	}
}

// differentiate calls read for each column by which a random combination of the roots has a derivative other than zero.
func (s *scan) differentiate(g *graph, trial int, read func(column)) {
	f, slopes := s.t.f, s.slopes
	for k, r := range g.roots {
		slopes[r.position] = f.Add(slopes[r.position], s.t.noise(air.Node{A: int32(k)}, trial))
	}
	for id, n := range slices.Backward(g.nodes) {
		slope := slopes[id]
		if slope == 0 {
			continue
		}
		slopes[id] = 0
		switch n.Op {
		case air.OpAdd:
			slopes[n.A] = f.Add(slopes[n.A], slope)
			slopes[n.B] = f.Add(slopes[n.B], slope)
		case air.OpSub:
			slopes[n.A] = f.Add(slopes[n.A], slope)
			slopes[n.B] = f.Sub(slopes[n.B], slope)
		case air.OpMul:
			slopes[n.A] = f.Add(slopes[n.A], f.Mul(slope, s.values[n.B]))
			slopes[n.B] = f.Add(slopes[n.B], f.Mul(slope, s.values[n.A]))
		case air.OpNeg:
			slopes[n.A] = f.Sub(slopes[n.A], slope)
		case air.OpMain, air.OpPrep, air.OpPeriodic, air.OpPublic:
			read(cellOf(n).column)
		}
	}
}

// visitRows tries those rows of a range that may answer a question. It reports whether the budget has been enough.
func (s *scan) visitRows(g *graph, first, rows int) bool {
	if rows == 1 {
		return s.try(g, first)
	}
	if !g.hasListedLeaves() { // All rows between the first and the last are alike.
		return s.try(g, max(first, 1))
	}
	partRows := 1
	for partRows*maskBits < rows {
		partRows *= maskBits
	}
	parts := rows / partRows
	g.divide(s.t, first, parts, partRows)
	return s.visitParts(g, first, partRows, allParts>>(maskBits-parts))
}

// visitParts is like visitRows, for some parts of a divided range.
func (s *scan) visitParts(g *graph, first, partRows int, parts uint64) bool {
	if !s.t.work.spend(g.size()) {
		return false
	}
	s.dropAnsweredRoots(g)
	parts &= s.promisingParts(g)
	if parts == 0 {
		return true
	}
	g = g.restrict(parts)
	count := bits.OnesCount64(parts)
	if count == 1 {
		return s.visitRows(g, first+partRows*bits.TrailingZeros64(parts), partRows)
	}
	later := parts
	for range count / 2 {
		later &= later - 1
	}
	return s.visitParts(g, first, partRows, parts&^later) && s.visitParts(g, first, partRows, later)
}

// dropAnsweredRoots computes s.wanted, and removes the roots that have no open question.
func (s *scan) dropAnsweredRoots(g *graph) {
	for id, n := range g.nodes {
		if n.Op.Leaf() {
			s.wanted[id] = g.leaves[id] == cellLeaves && s.unread[cellOf(n).column]
			continue
		}
		a, b := operands(n)
		s.wanted[id] = s.wanted[a] || s.wanted[b]
	}
	g.roots = slices.DeleteFunc(g.roots, func(r graphRoot) bool { return r.applies && !s.wanted[r.position] })
}

// promisingParts returns the parts of the range on which no factor of zero decides all open questions. It needs s.wanted.
func (s *scan) promisingParts(g *graph) (parts uint64) {
	clear(s.reached[:len(g.nodes)])
	for _, r := range g.roots {
		if !r.applies {
			parts |= g.nonzero[r.position]
		}
		s.reached[r.position] = allParts
	}
	for id, n := range slices.Backward(g.nodes) {
		where := s.reached[id] & g.nonzero[id]
		switch a, b := operands(n); {
		case !s.wanted[id]:
		case n.Op.Leaf():
			parts |= where
		default:
			s.reached[a] |= where
			s.reached[b] |= where
		}
	}
	return parts
}

// try evaluates the roots and their derivatives on one row. It reports whether the budget has been enough.
func (s *scan) try(g *graph, row int) bool {
	t := s.t
	if !t.work.spend(2 * trials * g.size()) {
		return false
	}
	for trial := range trials {
		s.evaluate(g, func(id int, leaf air.Node) field.Elem {
			if g.leaves[id] == cellLeaves {
				return t.noise(leaf, trial)
			}
			return t.fixedValue(leaf, row)
		})
		for _, r := range g.roots {
			if !r.applies && s.values[r.position] != 0 {
				r.applies, r.row = true, row
			}
		}
		s.differentiate(g, trial, func(c column) { delete(s.unread, c) })
	}
	return true
}
