package lint

import (
	"fmt"
	"iter"
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
)

// window has a target expression, a few cells around one row, and the constraints on these cells. The cells get their values
// one after the other. Stage 0 has what depends on no cell, and stage i+1 has what becomes known with cell i.
type window struct {
	t      *table
	cells  []cell
	stages []stage
	slots  []slot
	placed map[placed]int32 // the slot of each node
	target int32
	inputs []int32 // the slots of stage 0 that later stages or the target use

	assignment []field.Elem // by cell
	// other stands for any value that is not a bit.
	other field.Elem
}

// placed is a node on the row that lies so many rows after the row under examination.
type placed struct {
	node  node
	shift int32
}

// slot has the value of a placed node.
type slot struct {
	placed
	a, b  int32 // the slots of the operands
	stage int
	value field.Elem
	vague bool // the value depends on window.other
	input bool // it is in window.inputs
}

type stage struct {
	slots   []int32
	clauses []clause
	factors int // of all clauses
}

// clause is a constraint: one of its factors must be zero. Its bodies are the factors that read cells outside the window.
type clause struct {
	shift   int32
	factors []int32 // slots
	bodies  []node
	// conflicts says that the clause stands for constraints under different flags, whose bodies may conflict.
	conflicts bool
}

// newEmptyWindow returns a window without constraints. All cells of the target must be among the given ones.
func (t *table) newEmptyWindow(target node, cells []cell) *window {
	w := &window{
		t: t, cells: cells, stages: make([]stage, len(cells)+1), placed: map[placed]int32{},
		assignment: make([]field.Elem, len(cells)), other: t.f.FromUint(uint64(t.f.Modulus())/3 + 12345),
	}
	w.target = w.input(w.place(placed{target, 0}))
	return w
}

// newWindow takes a small target. Without withBodies, it takes at most maxProofCells, and omits the constraints that also read other cells.
func (t *table) newWindow(target node, cells []cell, withBodies bool) *window {
	w, u := t.newEmptyWindow(target, cells), t.columnUses()
	readers := u.narrow
	if withBodies {
		readers = u.readers
	}
	own, _ := t.cellsOf(target)
	seen := map[instance]bool{}
	for _, c := range cells {
		for in := range u.instancesOf(readers, c, topRow(own)) {
			if !t.work.spend(16) {
				return w
			}
			if !seen[in] {
				seen[in] = true
				w.addInstance(in, withBodies)
			}
		}
	}
	return w
}

func (w *window) addInstance(in instance, withBodies bool) {
	var inside, bodies []node
	for _, factor := range w.t.uses.factors[in.constraint] {
		cells, small := w.t.cellsOf(factor)
		w.t.work.spend(2 + len(cells))
		switch {
		case small && !slices.ContainsFunc(cells, func(c cell) bool { return !slices.Contains(w.cells, c.shifted(in.shift)) }):
			inside = append(inside, factor)
		case !withBodies:
			return
		default:
			bodies = append(bodies, factor)
		}
	}
	w.addClause(clause{shift: in.shift, bodies: bodies}, inside)
}

// addClause completes a clause with the slots of the factors that lie inside the window.
func (w *window) addClause(c clause, inside []node) {
	last := 0
	for _, factor := range inside {
		id := w.input(w.place(placed{factor, c.shift}))
		c.factors = append(c.factors, id)
		last = max(last, w.slots[id].stage)
	}
	if last > 0 {
		w.stages[last].clauses = append(w.stages[last].clauses, c)
		w.stages[last].factors += len(c.factors)
	}
}

// place returns the slot of a node, and makes it if it is new.
func (w *window) place(p placed) int32 {
	if id, known := w.placed[p]; known {
		return id
	}
	w.t.work.spend(16)
	s := slot{placed: p}
	if n := w.t.Nodes[p.node]; !n.Op.Leaf() {
		a, b := operands(n)
		s.a = w.place(placed{a, p.shift})
		s.b = w.place(placed{b, p.shift})
		s.stage = max(w.slots[s.a].stage, w.slots[s.b].stage)
		if s.stage > 0 {
			w.input(s.a)
			w.input(s.b)
		}
	} else if !w.t.isFixed(p.node) {
		s.stage = 1 + slices.Index(w.cells, cellOf(n).shifted(p.shift))
	}
	id := int32(len(w.slots))
	w.slots = append(w.slots, s)
	w.placed[p] = id
	w.stages[s.stage].slots = append(w.stages[s.stage].slots, id)
	return id
}

// input notes the use of a slot, and returns it.
func (w *window) input(id int32) int32 {
	if s := &w.slots[id]; s.stage == 0 && w.t.leaves[s.node] != 0 && !s.input {
		s.input = true
		w.inputs = append(w.inputs, id)
	}
	return id
}

// moveTo evaluates stage 0 on a row.
func (w *window) moveTo(row int) {
	for _, id := range w.stages[0].slots {
		s := &w.slots[id]
		if n := w.t.Nodes[s.node]; n.Op.Leaf() {
			s.value = w.t.fixedValue(n, row+int(s.shift))
		} else {
			s.value = w.t.apply(n.Op, w.slots[s.a].value, w.slots[s.b].value)
		}
	}
}

// assign gives a cell its value. The earlier cells must have theirs.
func (w *window) assign(index int, value field.Elem) {
	w.assignment[index] = value
	st := &w.stages[index+1]
	w.t.work.spend(4 + len(st.slots) + st.factors)
	for _, id := range st.slots {
		s := &w.slots[id]
		op := w.t.Nodes[s.node].Op
		if op.Leaf() {
			s.value, s.vague = value, value == w.other
			continue
		}
		a, b := &w.slots[s.a], &w.slots[s.b]
		s.value = w.t.apply(op, a.value, b.value)
		s.vague = (a.vague || b.vague) && !(op == air.OpMul && (a.isZero() || b.isZero()))
	}
}

func (s *slot) isZero() bool { return s.value == 0 && !s.vague }

// rows moves the window to one row of each class, and yields its number. class maps a fixed value to its class.
// The iteration ends early if the budget is used up.
func (w *window) rows(class func(field.Elem) uint64) iter.Seq[int] {
	return func(yield func(int) bool) {
		seen := map[uint64]bool{}
		for row := range w.typicalRows() {
			if !w.t.work.spend(4 + len(w.stages[0].slots)) {
				return
			}
			w.moveTo(row)
			var signature uint64
			for _, id := range w.inputs {
				signature = mix(signature) ^ class(w.slots[id].value)
			}
			if seen[signature] {
				continue
			}
			seen[signature] = true
			if !yield(row) {
				return
			}
		}
	}
}

// maxTypicalRows bounds the lists of rows that a table keeps.
const maxTypicalRows = 256

// typicalRows yields the rows near both ends, and among the others at least one row for each combination of the window's
// listed values. Many windows have the same guard, so they share the search for these rows.
func (w *window) typicalRows() iter.Seq[int] {
	const edge = 3
	t := w.t
	var listed []placed
	for _, id := range w.stages[0].slots {
		if s := &w.slots[id]; t.Nodes[s.node].Op.Leaf() && t.leaves[s.node] == listedLeaves {
			listed = append(listed, s.placed)
		}
	}
	return func(yield func(int) bool) {
		for row := range min(t.rows, edge+1) {
			if !yield(row) {
				return
			}
		}
		for row := max(t.rows-edge, edge+1); row < t.rows; row++ {
			if !yield(row) {
				return
			}
		}
		if len(listed) == 0 {
			return
		}
		key := fmt.Sprint(listed)
		rows, known := t.typicalRows[key]
		if !known {
			rows = t.distinctRows(listed, edge, t.rows-edge)
			t.typicalRows[key] = rows
		}
		for _, row := range rows {
			if !yield(row) {
				return
			}
		}
		if len(rows) == maxTypicalRows {
			for row := rows[len(rows)-1] + 1; row < t.rows-edge; row++ {
				if !yield(row) {
					return
				}
			}
		}
	}
}

// distinctRows returns the first rows of a range on which some leaves have new values, up to maxTypicalRows.
// It returns nothing if the budget is used up.
func (t *table) distinctRows(listed []placed, from, to int) (rows []int) {
	seen := map[uint64]bool{}
	for row := from; row < to && len(rows) < maxTypicalRows; row++ {
		if !t.work.spend(2 + len(listed)) {
			return nil
		}
		var signature uint64
		for _, p := range listed {
			signature = mix(signature) ^ uint64(t.fixedValue(t.Nodes[p.node], row+int(p.shift)))
		}
		if !seen[signature] {
			seen[signature] = true
			rows = append(rows, row)
		}
	}
	return rows
}
