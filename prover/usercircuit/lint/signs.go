package lint

import (
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
)

// signs is the set of signs that an author means a count to have. It is empty for a count that is always zero.
type signs uint8

const (
	positive signs = 1 << iota
	negative
)

func (t *table) signOf(e field.Elem) signs {
	switch {
	case e == 0:
		return 0
	case t.integer(e) < 0:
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

// findSigns returns the signs of the counts, by node. It takes a main column to be positive if it is a bit, or a multiplicity
// that no constraint reads. Other constraints may be meant to allow both signs, as x² = 1 does.
func (t *table) findSigns() []signs {
	constrained, inCount := make([]bool, len(t.Nodes)), make([]bool, len(t.Nodes))
	for _, id := range t.Constraints {
		constrained[id] = true
	}
	for _, l := range t.Lookups {
		for _, tuple := range l.Tuples {
			inCount[tuple.Count] = true
		}
	}
	t.markBelow(constrained)
	t.markBelow(inCount)
	bit := t.findBits()
	listed := map[column]signs{}
	of := make([]signs, len(t.Nodes))
	for id, n := range t.Nodes {
		switch {
		case !inCount[id]:
		case n.Op == air.OpConst:
			of[id] = t.signOf(n.Value)
		case n.Op.Leaf() && t.leaves[id] == listedLeaves:
			c := cellOf(n).column
			if _, known := listed[c]; !known {
				listed[c] = t.signsOfColumn(n)
			}
			of[id] = listed[c]
		case bit[id], n.Op == air.OpMain && !constrained[id], n.Op == air.OpSub && bit[n.B] && t.isComplement(node(id), n.B):
			of[id] = positive
		case n.Op == air.OpNeg:
			of[id] = of[n.A].negated()
		case n.Op == air.OpAdd:
			of[id] = of[n.A] | of[n.B]
		case n.Op == air.OpSub:
			of[id] = of[n.A] | of[n.B].negated()
		case n.Op == air.OpMul:
			of[id] = of[n.A].times(of[n.B])
		default:
			of[id] = positive | negative
		}
	}
	return of
}

func (t *table) signsOfColumn(leaf air.Node) (s signs) {
	rows := t.rows
	if leaf.Op == air.OpPeriodic {
		rows = len(t.periodic[leaf.A])
	}
	for row := 0; row < rows && s != positive|negative; row++ {
		s |= t.signOf(t.fixedValue(leaf, row))
	}
	return s
}

// findBits marks each node x that a constraint allows only the values 0 and 1. Such a constraint has the factors x and
// x − 1, or the factor x² − x, with either sign. No other factor has x as an operand.
func (t *table) findBits() []bool {
	bit := make([]bool, len(t.Nodes))
	onlyBit := map[node]bool{} // by operand of a factor
	for _, constraint := range t.Constraints {
		if t.work.left < 0 {
			break
		}
		factors := t.factorsOf(node(constraint))
		clear(onlyBit)
		for _, id := range factors {
			n := t.Nodes[id]
			if n.Op.Leaf() {
				continue
			}
			for _, pair := range [][2]node{{n.A, n.B}, {n.B, n.A}} {
				x, other := pair[0], pair[1]
				_, seen := onlyBit[x]
				onlyBit[x] = !seen && n.Op == air.OpSub && (t.isComplement(id, x) && slices.Contains(factors, x) || t.isSquare(other, x))
			}
		}
		for x, is := range onlyBit { // any order
			bit[x] = bit[x] || is
		}
	}
	return bit
}
