package lint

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

// needsUnitSelectors reports whether a constraint would have another meaning if the selectors were 0 and 1.
func (s rowScales) needsUnitSelectors() bool {
	return slices.ContainsFunc(s[:], func(s scale) bool { return s.mixed })
}

// selectNoRow reports whether the selectors make a node zero on every row of a table with at least two rows.
func (s rowScales) selectNoRow() bool {
	return !slices.ContainsFunc(s[:], func(s scale) bool { return !s.zero })
}

var (
	scaledSelector = mistake{
		SelectorAsNumber, Error, "{} needs First, Last or Transition to be 1 on their rows, but they have other values there, so Not and sums do not work with them",
		"a guard such as 1 - First also applies to the first row", "use selectors only as factors of an assertion, or use a column of zeros and ones",
	}
	selectorInMessage = mistake{
		SelectorAsNumber, Error, "in {}, a message depends on First, Last or Transition, which need not be 1 on their rows",
		"a count of First is the height of the table instead of 1", "use a column of zeros and ones",
	}
	excludingSelectors = mistake{
		NoRow, Error, "{} applies to no row, because its selectors exclude each other", violationIsAccepted, "do not nest them",
	}
)

// checkSelectors finds the uses of First, Last and Transition that are wrong in every table.
func (t *table) checkSelectors(r *reporter) {
	scales := scalesOf(&t.Table)
	t.reported = make([]bool, len(t.Constraints))
	for k, id := range t.Constraints {
		switch {
		case scales[id].needsUnitSelectors():
			r.add(scaledSelector, t.at(Constraint, k))
			t.reported[k] = true
		case scales[id].selectNoRow() && t.rows > 1:
			r.add(excludingSelectors, t.at(Constraint, k))
			t.reported[k] = true
		}
	}
	hasSelector := func(id air.NodeID) bool { return t.leaves[id]&selectorLeaves != 0 }
	for k, l := range t.Lookups {
		for _, tuple := range l.Tuples {
			if hasSelector(tuple.Count) || slices.ContainsFunc(tuple.Fields, hasSelector) || l.Kind == air.Exclusive && hasSelector(tuple.Flag) {
				r.add(selectorInMessage, t.at(Lookup, k))
				t.hasSelectorInMessage = true
			}
		}
	}
}
