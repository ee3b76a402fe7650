package lint

import (
	"math/bits"
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
)

const (
	// blockRows is the number of rows in a mask.
	blockRows = 64
	// trials is the number of points at which a polynomial must vanish to count as zero.
	trials = 2
)

// root is a constraint, or a part of a message.
type root struct {
	node     node
	examined bool // the scan looks for a row to which it applies, and counts what it reads
	applies  bool // it is not zero on some row
}

// scan finds the roots that apply to some row, and the main columns and public values that they read there. A root reads a
// cell if its derivative by that cell is not zero. Usually the first and the last row answer all questions.
type scan struct {
	t     *table
	roots []*root // those that have an open question
	// vanishes marks the nodes that are zero for any values of their leaves. mentioned has the columns on which the roots
	// depend for some values, and unread has those of them for which no such row has been found.
	vanishes          []bool
	mentioned, unread map[column]bool

	// order has the nodes below the roots. Among those that vary by row, fixed has the nodes without cells, and mixed has the others.
	order, fixed, mixed []node
	hasListed           bool

	// These lists are by node. wanted marks the nodes above an unread column. nonzero has the rows of a block on
	// which a node may be other than zero, and reached has those on which a root may depend on it.
	values, slopes   []field.Elem
	wanted, needed   []bool
	nonzero, reached []uint64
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
	s.begin()
	if !s.block(0) {
		return false
	}
	last := (s.t.rows - 1) / blockRows
	if last > 0 && !s.block(last) {
		return false
	}
	for block := 1; block < last && s.hasListed; block++ {
		if !s.block(block) {
			return false
		}
	}
	return true
}

// begin answers the questions that do not depend on the fixed values.
func (s *scan) begin() {
	t, n := s.t, len(s.t.Nodes)
	s.values, s.slopes = make([]field.Elem, n), make([]field.Elem, n)
	s.wanted, s.needed = make([]bool, n), make([]bool, n)
	s.nonzero, s.reached = make([]uint64, n), make([]uint64, n)
	s.vanishes = slices.Repeat([]bool{true}, n)
	s.order = make([]node, n)
	for id := range s.order {
		s.order[id] = node(id)
	}
	for trial := range trials {
		s.evaluate(func(_ node, leaf air.Node) field.Elem { return t.noise(leaf, trial) })
		for id, value := range s.values {
			if value != 0 {
				s.vanishes[id], s.nonzero[id] = false, ^uint64(0)
			}
		}
		s.differentiate(trial, func(c column) {
			s.mentioned[c] = true
			if c.op == air.OpMain || c.op == air.OpPublic {
				s.unread[c] = true
			}
		})
	}
	s.roots = slices.DeleteFunc(s.roots, func(r *root) bool { return !r.examined || s.vanishes[r.node] })
	s.narrow()
}

func (s *scan) evaluate(leaf func(node, air.Node) field.Elem) {
	for _, id := range s.order {
		switch n := s.t.Nodes[id]; {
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
func (s *scan) differentiate(trial int, read func(column)) {
	f, slopes := s.t.f, s.slopes
	for k, r := range s.roots {
		slopes[r.node] = f.Add(slopes[r.node], s.t.noise(air.Node{A: int32(k)}, trial))
	}
	for _, id := range slices.Backward(s.order) {
		n, slope := s.t.Nodes[id], slopes[id]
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

// narrow drops the roots and the nodes that no open question needs.
func (s *scan) narrow() {
	t := s.t
	for _, id := range s.order {
		n := t.Nodes[id]
		s.needed[id] = false
		if n.Op.Leaf() {
			s.wanted[id] = t.leaves[id] == cellLeaves && s.unread[cellOf(n).column]
			continue
		}
		a, b := operands(n)
		s.wanted[id] = !s.vanishes[id] && (s.wanted[a] || s.wanted[b])
	}
	s.roots = slices.DeleteFunc(s.roots, func(r *root) bool { return r.applies && !s.wanted[r.node] })
	for _, r := range s.roots {
		s.needed[r.node] = true
	}
	for _, id := range slices.Backward(s.order) {
		if n := t.Nodes[id]; s.needed[id] && !n.Op.Leaf() {
			a, b := operands(n)
			s.needed[a], s.needed[b] = true, true
		}
	}
	s.order = slices.DeleteFunc(s.order, func(id node) bool { return !s.needed[id] })
	s.fixed, s.mixed, s.hasListed = s.fixed[:0], s.mixed[:0], false
	for _, id := range s.order {
		s.hasListed = s.hasListed || t.leaves[id]&listedLeaves != 0
		switch {
		case t.leaves[id]&^cellLeaves == 0:
		case t.isFixed(id):
			s.fixed = append(s.fixed, id)
		default:
			s.mixed = append(s.mixed, id)
		}
	}
}

// block tries those rows of a block that may answer a question. It reports whether the budget has been enough.
func (s *scan) block(block int) bool {
	t, first := s.t, block*blockRows
	rows := min(blockRows, t.rows)
	if !t.work.spend(rows*len(s.fixed) + 2*len(s.mixed) + len(s.roots)) {
		return false
	}
	for _, id := range s.fixed {
		s.nonzero[id] = 0
	}
	for row := range rows {
		for _, id := range s.fixed {
			n := t.Nodes[id]
			if n.Op.Leaf() {
				s.values[id] = t.fixedValue(n, first+row)
			} else {
				a, b := operands(n)
				s.values[id] = t.apply(n.Op, s.values[a], s.values[b])
			}
			if s.values[id] != 0 {
				s.nonzero[id] |= 1 << row
			}
		}
	}
	for untried := s.promisingRows() & (^uint64(0) >> (blockRows - rows)); untried != 0; {
		if !t.work.spend((2*trials + 2) * (len(s.order) + len(s.roots))) {
			return false
		}
		row := bits.TrailingZeros64(untried)
		s.try(first + row)
		s.narrow()
		untried &= s.promisingRows() &^ (1 << row)
	}
	return true
}

// promisingRows returns the rows of the block on which no factor of zero decides all open questions.
func (s *scan) promisingRows() (rows uint64) {
	t := s.t
	for _, id := range s.mixed {
		n := t.Nodes[id]
		a, b := operands(n)
		s.reached[id] = 0
		switch {
		case s.vanishes[id]:
		case n.Op == air.OpMul:
			s.nonzero[id] = s.nonzero[a] & s.nonzero[b]
		default:
			s.nonzero[id] = s.nonzero[a] | s.nonzero[b]
		}
	}
	reach := func(id node, where uint64) {
		switch {
		case !s.wanted[id]:
		case t.leaves[id] == cellLeaves:
			rows |= where
		default:
			s.reached[id] |= where
		}
	}
	for _, r := range s.roots {
		if !r.applies {
			rows |= s.nonzero[r.node]
		}
		reach(r.node, ^uint64(0))
	}
	for _, id := range slices.Backward(s.mixed) {
		n, where := t.Nodes[id], s.reached[id]
		a, b := operands(n)
		if n.Op == air.OpMul {
			reach(a, where&s.nonzero[b])
			reach(b, where&s.nonzero[a])
		} else {
			reach(a, where)
			reach(b, where)
		}
	}
	return rows
}

// try evaluates the roots and their derivatives on one row.
func (s *scan) try(row int) {
	t := s.t
	for trial := range trials {
		s.evaluate(func(id node, leaf air.Node) field.Elem {
			if t.isFixed(id) {
				return t.fixedValue(leaf, row)
			}
			return t.noise(leaf, trial)
		})
		for _, r := range s.roots {
			r.applies = r.applies || s.values[r.node] != 0
		}
		s.differentiate(trial, func(c column) { delete(s.unread, c) })
	}
}
