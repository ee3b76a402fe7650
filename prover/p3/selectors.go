package p3

import (
	"slices"

	"rpp-node/prover/air"
)

// scale says how a node's value on one kind of row differs from the value that it would have if the selectors were 0
// and 1. In a proof, a selector is some non-zero element on its own rows. A constraint still means the same if all its
// terms have the same powers of these elements.
type scale struct {
	zero  bool // a selector is 0 on this row, and so is the node
	mixed bool // the terms have different powers
	// These are the powers of First or Last, and of Transition. They wrap only far beyond the degrees that can be proved.
	edge, transition uint16
}

// rowScales are the scales on the first row, on the rows between, and on the last row.
type rowScales [3]scale

var selectorScales = map[air.Op]rowScales{
	air.OpFirst: {{edge: 1}, {zero: true}, {zero: true}},
	air.OpLast:  {{zero: true}, {zero: true}, {edge: 1}},
	air.OpTrans: {{transition: 1}, {transition: 1}, {zero: true}},
}

func (s scale) plus(o scale) scale {
	switch {
	case s.zero:
		return o
	case o.zero || s == o:
		return s
	}
	return scale{mixed: true}
}

func (s scale) times(o scale) scale {
	if s.zero || o.zero {
		return scale{zero: true}
	}
	return scale{mixed: s.mixed || o.mixed, edge: s.edge + o.edge, transition: s.transition + o.transition}
}

func scalesOf(t *air.Table) []rowScales {
	scales := make([]rowScales, len(t.Nodes))
	for id, n := range t.Nodes {
		for row := range scales[id] {
			switch n.Op {
			case air.OpAdd, air.OpSub:
				scales[id][row] = scales[n.A][row].plus(scales[n.B][row])
			case air.OpMul:
				scales[id][row] = scales[n.A][row].times(scales[n.B][row])
			case air.OpNeg:
				scales[id][row] = scales[n.A][row]
			default:
				scales[id][row] = selectorScales[n.Op][row]
			}
		}
	}
	return scales
}

func (g *graph) hasSelector(id air.NodeID) bool { return g.scales[id] != rowScales{} }

// needsUnitSelectors reports whether a constraint would have another meaning if the selectors were 0 and 1.
func (g *graph) needsUnitSelectors(id air.NodeID) bool {
	return slices.ContainsFunc(g.scales[id][:], func(s scale) bool { return s.mixed })
}

// selectsNoRow reports whether the selectors make a node zero on every row of a table with at least two rows.
func (g *graph) selectsNoRow(id air.NodeID) bool {
	return !slices.ContainsFunc(g.scales[id][:], func(s scale) bool { return !s.zero })
}
