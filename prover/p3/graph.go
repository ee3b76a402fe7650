package p3

import (
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/authoring"
)

// graph has what is known about the nodes of a valid table without a trace.
type graph struct {
	table  *air.Table
	scales []rowScales // by node
	signs  []signs     // by node
}

func newGraph(f *field.Field, t *air.Table, periodic map[int]authoring.Periodic) *graph {
	g := &graph{table: t, scales: scalesOf(t)}
	g.findSigns(f, periodic)
	return g
}

// reach marks the nodes on which the given nodes depend.
func (g *graph) reach(roots []air.NodeID) []bool {
	reached := make([]bool, len(g.table.Nodes))
	for _, id := range roots {
		reached[id] = true
	}
	for id, n := range slices.Backward(g.table.Nodes) {
		if !reached[id] || n.Op.Leaf() || n.Op == air.OpSub && n.A == n.B {
			continue
		}
		reached[n.A] = true
		if n.Op != air.OpNeg {
			reached[n.B] = true
		}
	}
	return reached
}

// unreadPublics returns the public values that no constraint and no message reads, apart from the exceptions.
func (g *graph) unreadPublics(except []int) (unread []int) {
	read := make([]bool, g.table.Publics)
	for _, i := range except {
		read[i] = true
	}
	for id, reached := range g.reach(g.effectiveRoots()) {
		if n := g.table.Nodes[id]; reached && n.Op == air.OpPublic {
			read[n.A] = true
		}
	}
	for i := range read {
		if !read[i] {
			unread = append(unread, i)
		}
	}
	return unread
}

// effectiveRoots returns the nodes of the constraints and messages, except those that fixed values turn off on every row.
func (g *graph) effectiveRoots() (roots []air.NodeID) {
	for _, constraint := range g.table.Constraints {
		if g.signs[constraint] != 0 {
			roots = append(roots, constraint)
		}
	}
	for _, l := range g.table.Lookups {
		for _, message := range l.Tuples {
			if g.signs[message.Count] != 0 {
				roots = append(roots, message.Count)
				roots = append(roots, message.Fields...)
			}
		}
	}
	return roots
}

// vanishesWith reports whether a count is zero wherever one of the conditions is, because it has all their factors.
// A negative condition belongs to another table.
func (g *graph) vanishesWith(count air.NodeID, conditions []int32) bool {
	if len(conditions) == 0 || g.signs[count] == 0 {
		return true
	}
	own := g.factors(int32(count))
	for _, condition := range conditions {
		if condition < 0 {
			return false
		}
		for _, factor := range g.factors(condition) {
			if !slices.Contains(own, factor) {
				return false
			}
		}
	}
	return true
}

// factors returns the factors of a product that can be zero.
func (g *graph) factors(product int32) (factors []int32) {
	seen := map[int32]bool{}
	for open := []int32{product}; len(open) > 0; open = open[1:] {
		id := open[0]
		switch n := g.table.Nodes[id]; {
		case seen[id], n.Op == air.OpConst && n.Value != 0:
		case n.Op == air.OpMul:
			open = append(open, n.A, n.B)
		case n.Op == air.OpNeg:
			open = append(open, n.A)
		default:
			factors = append(factors, id)
		}
		seen[id] = true
	}
	return factors
}

// signs is the set of signs that a node can have as the count of a message. It is empty for a node that is always zero.
type signs uint8

const (
	positive signs = 1 << iota
	negative
)

func signOf(f *field.Field, e field.Elem) signs {
	switch {
	case e == 0:
		return 0
	case f.Uint(e) > f.Modulus()/2:
		return negative
	}
	return positive
}

func (s signs) negated() signs { return s&positive<<1 | s&negative>>1 }

func (s signs) times(o signs) (product signs) {
	if s&positive != 0 {
		product |= o
	}
	if s&negative != 0 {
		product |= o.negated()
	}
	return product
}

// findSigns takes a main column to be positive if it is a bit, or a multiplicity that no constraint reads. Other
// constraints may be meant to allow both signs, as x² = 1 does.
func (g *graph) findSigns(f *field.Field, periodic map[int]authoring.Periodic) {
	t := g.table
	one := air.Node{Op: air.OpConst, Value: f.One()}
	constrained := g.reach(t.Constraints)
	bit := g.findBits(one)
	preprocessed := make([]signs, t.PrepWidth)
	for i, e := range t.Prep {
		preprocessed[i%t.PrepWidth] |= signOf(f, e)
	}
	g.signs = make([]signs, len(t.Nodes))
	for id, n := range t.Nodes {
		switch {
		case n.Op == air.OpConst:
			g.signs[id] = signOf(f, n.Value)
		case n.Op == air.OpPrep:
			g.signs[id] = preprocessed[n.B]
		case n.Op == air.OpPeriodic && periodic[int(n.A)].Values != nil:
			for _, value := range periodic[int(n.A)].Values {
				g.signs[id] |= signOf(f, f.FromUint(value))
			}
		case bit[id], n.Op == air.OpMain && !constrained[id], n.Op == air.OpSub && t.Nodes[n.A] == one && bit[n.B]:
			g.signs[id] = positive
		case n.Op == air.OpNeg:
			g.signs[id] = g.signs[n.A].negated()
		case n.Op == air.OpAdd:
			g.signs[id] = g.signs[n.A] | g.signs[n.B]
		case n.Op == air.OpSub:
			g.signs[id] = g.signs[n.A] | g.signs[n.B].negated()
		case n.Op == air.OpMul:
			g.signs[id] = g.signs[n.A].times(g.signs[n.B])
		default:
			g.signs[id] = positive | negative
		}
	}
}

// findBits marks each node x that a constraint allows only the values 0 and 1. Such a constraint has the factors x and
// x − 1, or the factor x² − x, with either sign. No other factor has x as an operand.
func (g *graph) findBits(one air.Node) []bool {
	nodes := g.table.Nodes
	bit := make([]bool, len(nodes))
	for _, constraint := range g.table.Constraints {
		factors := g.factors(int32(constraint))
		onlyBit := map[int32]bool{} // by operand of a factor
		for _, id := range factors {
			n := nodes[id]
			if n.Op.Leaf() {
				continue
			}
			for _, operands := range [][2]int32{{n.A, n.B}, {n.B, n.A}} {
				x, other := operands[0], nodes[operands[1]]
				isComplement := other == one && slices.Contains(factors, x)
				isSquare := other == air.Node{Op: air.OpMul, A: x, B: x}
				_, seen := onlyBit[x]
				onlyBit[x] = !seen && n.Op == air.OpSub && (isComplement || isSquare)
			}
		}
		for x, is := range onlyBit { // any order
			bit[x] = bit[x] || is
		}
	}
	return bit
}
