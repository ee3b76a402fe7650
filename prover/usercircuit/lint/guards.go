package lint

import (
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
)

// verdict is the result of an attempt to prove a bound.
type verdict uint8

const (
	unproved verdict = iota
	proved
	tooLarge // the attempt has reached a limit
)

// judgeGuards tries to prove for each constraint that guards with flags are zero on every row of every valid trace.
// The verdict is tooLarge only if a search has not found the guards on either.
func (t *table) judgeGuards(constraints []*root) []verdict {
	u := t.columnUses()
	verdicts := make([]verdict, len(t.Constraints))
	isZero, isOn := map[node]verdict{}, map[node]bool{} // by guard
	for k, factors := range u.factors {
		if t.assertsFixedBit(node(t.Constraints[k])) {
			continue
		}
		if len(factors) == 1 && t.isUnsplitProduct(factors[0]) && constraints[k].applies {
			verdicts[k] = tooLarge
			continue
		}
		row, hasWideFactor := constraints[k].row, false
		guard, found := t.guardOf(factors, func(factor node) bool {
			cells, small := t.cellsOf(factor)
			hasWideFactor = hasWideFactor || !small || len(cells) > maxProofCells && u.areFlags(cells)
			return small && (len(cells) == 0 || len(cells) <= maxProofCells && u.areFlags(cells))
		})
		if found {
			if _, known := isZero[guard]; !known {
				isZero[guard] = t.proveBounds(guard, 0, 0, row)
			}
			verdicts[k] = isZero[guard]
		}
		needsSearch := verdicts[k] == tooLarge || verdicts[k] == unproved && hasWideFactor && len(factors) > 1
		if !needsSearch || t.work.left < 0 {
			continue
		}
		verdicts[k] = unproved
		if constraints[k].applies && !t.findsGuardsOn(factors, row, isOn) {
			verdicts[k] = tooLarge
		}
	}
	return verdicts
}

// guardOf returns the product of the factors that are guards, if one of them has cells. It finds none in a constraint
// that has only such factors, because a constraint on flags alone would be its own reason.
func (t *table) guardOf(factors []node, isGuard func(node) bool) (guard node, found bool) {
	guards := slices.DeleteFunc(slices.Clone(factors), func(id node) bool { return !isGuard(id) })
	if len(guards) == len(factors) || !slices.ContainsFunc(guards, func(id node) bool { return !t.isFixed(id) }) {
		return 0, false
	}
	guard = guards[0]
	for _, factor := range guards[1:] {
		guard = t.derive(air.OpMul, guard, factor)
	}
	return guard, true
}

// findsGuardsOn searches for values of the flags of a constraint, of any number, with which its guards are not zero.
// It begins with the given row. isOn has the earlier results, by guard.
func (t *table) findsGuardsOn(factors []node, row int, isOn map[node]bool) bool {
	t.describeNodes()
	guard, found := t.guardOf(factors, func(id node) bool { return t.facts[id].onlyFlags })
	if _, known := isOn[guard]; found && !known {
		t.withReserve(func() { isOn[guard] = t.findsNonzero(guard, row) })
	}
	return !found || isOn[guard]
}

// findsNonzero searches for values of the cells of an expression, of any number, that satisfy the constraints on these
// cells and do not make the expression zero. It begins with the given row.
func (t *table) findsNonzero(id node, row int) bool {
	s := t.newClassSearch(id, ownCells, new(span))
	if s == nil {
		return false
	}
	s.shouldStop = func() bool { return s.foundRange.magnitude() > 0 }
	s.row = row
	s.moveTo(row)
	s.searchRow()
	if !s.hasAnswer() {
		s.run()
	}
	return s.shouldStop()
}

// isSelectedBit reports whether a small expression is a product of bits. It judges each factor once, whereas a proof
// about the whole product would visit all rows for each of the many messages that preprocessed columns may select.
func (t *table) isSelectedBit(id node) bool {
	isBit, known := t.selectedBits[id]
	if known {
		return isBit
	}
	if n := t.Nodes[id]; n.Op == air.OpMul && t.leaves[id]&listedLeaves != 0 {
		isBit = t.isSelectedBit(n.A) && t.isSelectedBit(n.B)
	} else {
		isBit = t.staysWithin(id, 0, 1)
	}
	t.selectedBits[id] = isBit
	return isBit
}

func (t *table) staysWithin(id node, low, high int64) bool {
	return t.proveBounds(id, low, high, 0) == proved
}

// proveBounds tries to prove from the constraints on the cells of an expression that its value is between two integers on
// every row. It gives each cell the values 0, 1 and "any other", so it is never wrong, but it cannot prove every bound.
// It begins with a row on which the proof is likely to fail.
func (t *table) proveBounds(id node, low, high int64, firstRow int) verdict {
	cells, small := t.cellsOf(id)
	if !small || len(cells) > maxProofCells {
		return tooLarge
	}
	w := t.newWindow(id, cells, false)
	if firstRow > 0 {
		w.moveTo(firstRow)
		if !w.staysWithin(0, low, high) {
			return unproved
		}
	}
	classes := 0
	for range w.rows(func(e field.Elem) uint64 { return uint64(e) }) {
		classes++
		if classes > maxProofClasses {
			return tooLarge
		}
		if !w.staysWithin(0, low, high) {
			return unproved
		}
	}
	if t.work.left < 0 {
		return unproved
	}
	return proved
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

// indexBits finds the expressions that are asserted to be bits on every row, and the sums of them that are at most 1.
func (t *table) indexBits() {
	x := t.index
	x.bits, x.bitColumns, x.oneHot = map[node]bool{}, map[column]bool{}, map[node][]int{}
	bounded := make([][]node, len(t.Constraints)) // by constraint: the expression that is a bit, or is zero
	for k, factors := range t.uses.factors {
		if bit, found := t.assertedBit(factors); found {
			x.bits[bit], bounded[k] = true, []node{bit}
			if n := t.Nodes[bit]; n.Op == air.OpMain {
				x.bitColumns[cellOf(n).column] = true
			}
		} else if len(factors) == 1 && t.facts[factors[0]].onlyFlags {
			bounded[k] = factors
		}
	}
	for k, ids := range bounded {
		if len(ids) == 0 || t.Nodes[ids[0]].Op.Leaf() || t.work.left < 0 {
			continue
		}
		for _, bit := range t.exclusiveBits(ids[0]) {
			x.oneHot[bit] = append(x.oneHot[bit], k)
		}
	}
}

// assertedBit returns x if the factors of a constraint are x and x − 1, or x² − x, with any signs.
func (t *table) assertedBit(factors []node) (x node, found bool) {
	for i, id := range factors {
		n := t.Nodes[id]
		isDifference := len(factors) == 1 && n.Op == air.OpSub
		switch {
		case len(factors) == 2 && t.isComplement(factors[1-i], id):
			return id, true
		case isDifference && t.isSquare(n.A, n.B):
			return n.B, true
		case isDifference && t.isSquare(n.B, n.A):
			return n.A, true
		}
	}
	return 0, false
}

// exclusiveBits takes an expression that is asserted to be a bit, or else to be zero. It returns the bits of which
// that allows at most one to be 1, as a + b + c = 1 and a + b + c = d do.
func (t *table) exclusiveBits(id node) []node {
	added, subtracted, constant, ok := t.signedBits(id)
	switch {
	case !ok:
	case t.index.bits[id]:
		if len(subtracted) == 0 && constant == 0 {
			return added
		}
	case int64(len(subtracted))-constant == 1:
		return added
	case int64(len(added))+constant == 1:
		return subtracted
	}
	return nil
}

// signedBits writes an expression as a sum of asserted bits, minus such a sum, plus a constant, if it has that form.
func (t *table) signedBits(id node) (added, subtracted []node, constant int64, ok bool) {
	terms, rest := t.termsOf(id)
	for _, term := range terms {
		switch c := t.integer(term.coefficient); {
		case c == 1 && t.index.bits[term.node]:
			added = append(added, term.node)
		case c == -1 && t.index.bits[term.node]:
			subtracted = append(subtracted, term.node)
		default:
			return nil, nil, 0, false
		}
	}
	return added, subtracted, t.integer(rest), true
}

// isProvedBit reports whether an expression of any width is an asserted bit, a sum of bits that exclude each other,
// 1 minus such a sum, or a product of these.
func (t *table) isProvedBit(id node) bool {
	x, n := t.wideIndex(), t.Nodes[id]
	switch {
	case x.bits[id] || n == air.Node{Op: air.OpConst, Value: t.f.One()}:
		return true
	case !t.work.spend(workPerEntry):
		return false
	case n.Op == air.OpMul:
		return t.isProvedBit(n.A) && t.isProvedBit(n.B)
	}
	added, subtracted, constant, ok := t.signedBits(id)
	isSum, isComplement := constant == 0 && len(subtracted) == 0, constant == 1 && len(added) == 0
	if !ok || !isSum && !isComplement {
		return false
	}
	bits := append(added, subtracted...)
	members := map[int]int{} // by constraint
	for _, bit := range bits {
		t.work.spend(workPerEntry * len(x.oneHot[bit]))
		for _, k := range x.oneHot[bit] {
			members[k]++
			if members[k] == len(bits) {
				return true
			}
		}
	}
	return len(bits) == 1
}
