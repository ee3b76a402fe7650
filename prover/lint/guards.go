package lint

import (
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
)

// The limits of a proof by enumeration.
const (
	maxProofCells   = 8
	maxProofClasses = 256
)

// excludedConstraints marks the constraints whose guards read flags, and are zero on every row of every valid trace.
func (t *table) excludedConstraints() []bool {
	u := t.columnUses()
	excluded := make([]bool, len(t.Constraints))
	isZero := map[node]bool{} // by guard
	for k, factors := range u.factors {
		var guards []node
		for _, factor := range factors {
			if cells, small := t.cellsOf(factor); small && (len(cells) == 0 || len(cells) <= maxProofCells && u.areFlags(cells)) {
				guards = append(guards, factor)
			}
		}
		// A constraint on flags alone would be its own reason.
		if len(guards) == len(factors) || !slices.ContainsFunc(guards, func(id node) bool { return !t.isFixed(id) }) || t.assertsFixedBit(node(t.Constraints[k])) {
			continue
		}
		guard := guards[0]
		for _, factor := range guards[1:] {
			guard = t.derive(air.OpMul, guard, factor)
		}
		if _, known := isZero[guard]; !known {
			isZero[guard] = t.staysWithin(guard, 0, 0)
		}
		excluded[k] = isZero[guard]
	}
	return excluded
}

// staysWithin reports whether the constraints on the cells of an expression prove that its value is between two integers on
// every row. It gives each cell the values 0, 1 and "any other", so it is never wrong, but it cannot prove every bound.
func (t *table) staysWithin(id node, low, high int64) bool {
	cells, small := t.cellsOf(id)
	if !small || len(cells) > maxProofCells {
		return false
	}
	w := t.newWindow(id, cells, false)
	classes := 0
	for range w.rows(func(e field.Elem) uint64 { return uint64(e) }) {
		classes++
		if classes > maxProofClasses || !w.staysWithin(0, low, high) {
			return false
		}
	}
	return t.work.left >= 0
}

// staysWithin enumerates the cells from an index on.
func (w *window) staysWithin(index int, low, high int64) bool {
	if index == len(w.cells) {
		target := &w.slots[w.target]
		value := w.t.integer(target.value)
		return !target.vague && low <= value && value <= high
	}
	for _, value := range []field.Elem{w.t.f.One(), 0, w.other} {
		w.assign(index, value)
		if !slices.ContainsFunc(w.stages[index+1].clauses, w.isRefuted) && !w.staysWithin(index+1, low, high) {
			return false
		}
	}
	return w.t.work.left >= 0
}

// isRefuted reports whether no factor of a clause is zero, whatever the values are for which window.other stands.
func (w *window) isRefuted(c clause) bool {
	return !slices.ContainsFunc(c.factors, func(id int32) bool {
		s := &w.slots[id]
		if s.vague {
			return !w.t.isBitFactor(s.node)
		}
		return s.value == 0
	})
}
