package lookup

import (
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
)

// rowEvaluator computes a few nodes of a table on single rows. Unlike air.Machine, it reads only the columns that
// these nodes need, so its cost does not grow with the width of the table.
type rowEvaluator struct {
	f        *field.Field
	table    *air.Table
	trace    []field.Elem
	height   int
	publics  []field.Elem
	periodic [][]field.Elem

	steps   []air.Node // the operands of an operation are positions in this list
	values  []field.Elem
	roots   []int32
	results []field.Elem
}

func newRowEvaluator(c *air.Circuit, w Witness, table int, roots []air.NodeID) *rowEvaluator {
	t := &c.Tables[table]
	e := &rowEvaluator{f: c.Field, table: t, trace: w.Traces[table], publics: w.Publics[table], periodic: w.Periodic.Of(table)}
	e.height = len(e.trace) / t.Width
	needed := neededNodes(t, roots)
	position := func(id int32) int32 {
		at, _ := slices.BinarySearch(needed, id)
		return int32(at)
	}
	for _, id := range needed {
		n := t.Nodes[id]
		if !n.Op.Leaf() {
			n.A, n.B = position(n.A), position(n.B)
		}
		e.steps = append(e.steps, n)
	}
	for _, id := range roots {
		e.roots = append(e.roots, position(int32(id)))
	}
	e.values = make([]field.Elem, len(needed))
	e.results = make([]field.Elem, len(roots))
	return e
}

// neededNodes returns the roots and the nodes on which they depend, in ascending order.
func neededNodes(t *air.Table, roots []air.NodeID) (needed []int32) {
	seen := map[int32]bool{}
	add := func(id int32) {
		if !seen[id] {
			seen[id] = true
			needed = append(needed, id)
		}
	}
	for _, id := range roots {
		add(int32(id))
	}
	for k := 0; k < len(needed); k++ {
		if n := t.Nodes[needed[k]]; n.Op == air.OpNeg {
			add(n.A)
		} else if !n.Op.Leaf() {
			add(n.A)
			add(n.B)
		}
	}
	slices.Sort(needed)
	return needed
}

// cost is the number of values that a call of at computes or copies.
func (e *rowEvaluator) cost() int { return len(e.steps) + len(e.roots) }

// at returns the values of the roots on a row. They are valid until the next call.
func (e *rowEvaluator) at(row int) []field.Elem {
	for k, n := range e.steps {
		e.values[k] = e.value(n, row)
	}
	for k, position := range e.roots {
		e.results[k] = e.values[position]
	}
	return e.results
}

func (e *rowEvaluator) value(n air.Node, row int) field.Elem {
	last := e.height - 1
	switch n.Op {
	case air.OpConst:
		return n.Value
	case air.OpMain:
		return e.trace[cellOf(e.table, e.trace, n, row)]
	case air.OpPrep:
		return e.table.Prep[(row+int(n.A))&last*e.table.PrepWidth+int(n.B)]
	case air.OpPublic:
		return e.publics[n.A]
	case air.OpPeriodic:
		return e.periodic[n.A][row%len(e.periodic[n.A])]
	case air.OpAdd:
		return e.f.Add(e.values[n.A], e.values[n.B])
	case air.OpSub:
		return e.f.Sub(e.values[n.A], e.values[n.B])
	case air.OpMul:
		return e.f.Mul(e.values[n.A], e.values[n.B])
	case air.OpNeg:
		return e.f.Neg(e.values[n.A])
	}
	if n.Op == air.OpFirst && row == 0 || n.Op == air.OpLast && row == last || n.Op == air.OpTrans && row != last {
		return e.f.One()
	}
	return 0
}

// cellOf returns the position of the cell that a main node reads on a row. The row after the last is the first.
func cellOf(t *air.Table, trace []field.Elem, n air.Node, row int) int {
	return (row+int(n.A))*t.Width%len(trace) + int(n.B)
}
