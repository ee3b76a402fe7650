package lint

import (
	"fmt"
	"math/bits"
	"slices"
	"strings"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
)

// This file searches for the values that a count can take. A count is the expression for the multiplicity of a lookup's
// message. The search assigns values to the few cells that are related to the count, by backtracking, and keeps the
// assignments that satisfy the constraints. A constraint is treated as a clause: a product of factors, one of which
// must be zero. Factors that read cells outside the search are called bodies. A clause with a body rejects no partial
// assignment, because the other cells may make the body zero (see window and clause). A cell is one
// column at a row offset from the row under examination.
//
// For example, let the count be the cell m, under the constraints
//
//	s·(s − 1) = 0
//	m − 2·s   = 0
//
// relatedCells finds s through the second constraint, and orders it before m. The usual candidates for a cell are 0, 1,
// the roots of the factors that the cell completes, −1, and window.other, which stands for an arbitrary element:
//
//	s = 0       m = 0            valid, so the count can be 0
//	            m = 1, −1, other rejected by the second constraint
//	s = 1       m = 0, 1         rejected by the second constraint
//	            m = 2, the root  valid, so the count can be 2
//	            m = −1, other    rejected by the second constraint
//	s = −1, other                rejected by the first constraint
//
// The result is the range from 0 to 2, with an example for each end. Without the first constraint, s = other and the
// root m = 2·other would be valid too. That value exceeds largeCount, so the count would be free: it can be any
// element.
//
// The same search also runs "by classes" on wide expressions, where one cell stands for many similar cells (see
// classes.go). Calls of work.spend charge a rough cost to the linter's budget, which bounds its running time.

// largeCount is the magnitude beyond which a count that depends on an arbitrary cell is taken to be free.
const largeCount = 1 << 20

// countSearch looks for the least and the greatest value of a count. It must not report a correct circuit, so it makes
// the most favourable assumption about what it cannot analyse: an argument over many rows, a lookup in another table,
// or a large constraint. A cell that these may bound is called trusted. The search assumes that a trusted cell is a
// bit, and that at most one trusted cell of a row is 1.
type countSearch struct {
	// The window has the cells and clauses under examination. Its target is the count.
	*window
	countCells []cell // the cells of the count
	trusted    []bool // by cell
	// sameValueCells has, for each cell of a search by classes, the other cells for which it stands. They get its value.
	sameValueCells [][]cell
	limits         searchLimits
	row            int  // the row under examination, which decides the fixed values, such as preprocessed cells
	stepsLeft      int  // the steps that are left for this row
	hitChoiceLimit bool // the choice budget has cut off some assignments in this pass (see searchRow)
	hitOtherLimit  bool // one of the limits has cut off some assignments, so the search is incomplete
	// shouldStop may be nil. It ends the search early.
	shouldStop func() bool
	// byClasses marks a search by classes. It skips the remaining cells once the count has a value that was already found.
	byClasses  bool
	foundRange *span // receives the values that the search finds
	// certainRange may be nil. It receives only the values whose assignments satisfy every clause without relying on a body.
	certainRange *span
}

// searchCountRange returns the range of values that the search finds for a count, and reports whether the search was
// complete, which means that it reached no limit. The count must be a small expression (see maxSmallNodes) that reads
// cells.
func (t *table) searchCountRange(count node) (found *span, complete bool) {
	found = new(span)
	countCells, _ := t.cellsOf(count)
	if cells := t.relatedCells(countCells); cells != nil {
		s := t.newCountSearch(count, cells, found)
		s.run()
		complete = !s.hitOtherLimit && !slices.ContainsFunc(cells, func(c cell) bool { return t.uses.opaque[c.column] })
	}
	if found.seen && found.magnitude() > 0 {
		return found, complete
	}
	// No value other than 0 was found, so search again with only the count's own cells. Without the related cells, a
	// cell is known to be unconstrained only if it occurs in constraints just as a factor by itself. All other cells
	// are trusted.
	s := t.newCountSearch(count, countCells, found)
	for i, c := range s.cells {
		s.trusted[i] = s.trusted[i] || *t.uses.restricted.at(c.column)
	}
	s.run()
	// The first search suggests that the count is 0 on every row. The result is complete only if proveBounds can examine
	// that claim within its limits.
	return found, complete && t.proveBounds(count, 0, 0, 0) != tooLarge
}

// relatedCells returns the cells to search, in the order of the search. They are the count's cells and, transitively,
// the cells that share a factor with a related cell, and the flags (cells that a constraint treats as bits) that share
// a constraint with a related cell. It returns nil if there are too many cells or the work budget is used up.
func (t *table) relatedCells(countCells []cell) []cell {
	u, top := t.columnUses(), topRow(countCells)
	related := slices.Clone(countCells)
	for i := 0; i < len(related); i++ {
		if related[i].op != air.OpMain {
			continue
		}
		// An instance is a constraint that reads the cell, applied at the row offset in.shift.
		for in := range u.instancesOf(u.readers, related[i], top) {
			for _, factor := range u.factors[in.constraint] {
				cells, _ := t.cellsOf(factor)
				if slices.Contains(cells, related[i].shifted(-in.shift)) || u.areFlags(cells) {
					for _, c := range cells {
						related = appendNew(related, c.shifted(in.shift))
					}
				}
				if len(related) > maxWindowCells {
					return nil
				}
				withinBudget := t.work.spend(8 + 8*len(cells)) // an estimate, in the budget's units
				if !withinBudget {
					return nil
				}
			}
		}
	}
	orderForSearch(related)
	return related
}

// orderForSearch reverses the order of discovery, so that a cell follows the cells that were found through it, which
// usually decide its value. Cells of earlier rows than the row under examination come first.
func orderForSearch(related []cell) {
	slices.Reverse(related)
	slices.SortStableFunc(related, func(a, b cell) int { return int(min(a.row, 0) - min(b.row, 0)) })
}

func (t *table) newCountSearch(count node, cells []cell, found *span) *countSearch {
	s := &countSearch{window: t.newWindow(count, cells, true), sameValueCells: make([][]cell, len(cells)), limits: cellLimits, foundRange: found}
	s.countCells, _ = t.cellsOf(count)
	isTrusted := t.trustedCells(count, s.countCells, t.uses.carriers)
	for _, c := range cells {
		s.trusted = append(s.trusted, isTrusted(c) || t.uses.opaque[c.column])
	}
	return s
}

// trustedCells returns a predicate for the cells that other rows, other tables or the statement may bound. These are
// the cells outside the main trace, the cells of earlier rows, the other cells in the count's columns, and the cells
// that a message with a different count reads. carriers has, by column, the counts of messages that read it.
func (t *table) trustedCells(count node, countCells []cell, carriers map[column][]node) func(cell) bool {
	isCountCell, isCountColumn := map[cell]bool{}, map[column]bool{}
	for _, c := range countCells {
		isCountCell[c], isCountColumn[c.column] = true, true
	}
	return func(c cell) bool {
		lookedUp := slices.ContainsFunc(carriers[c.column], func(carrier node) bool { return carrier != t.unsigned(count) })
		earlierOrLater := c.row < 0 || isCountColumn[c.column] && !isCountCell[c]
		return c.op != air.OpMain || earlierOrLater || lookedUp
	}
}

// run searches the table's rows, until it has an answer or reaches a limit. Of the rows whose fixed values agree in
// their leading bits, it searches only one.
func (s *countSearch) run() {
	total := 0
	for s.row = range s.rows(s.t.roundToLeadingBits) {
		total += s.searchRow()
		if s.hasAnswer() {
			return
		}
		if total > s.limits.steps {
			s.hitOtherLimit = true
			return
		}
	}
}

// searchRow searches the current row, and returns the number of steps that it took. It repeats the search with a choice
// budget of 0, 1, 2, … until the budget cuts nothing off (limited discrepancy search). Assignments that differ from the
// first valid assignment in few cells are thus tried before the steps run out.
func (s *countSearch) searchRow() int {
	s.stepsLeft, s.hitChoiceLimit = s.limits.rowSteps, true
	for choiceBudget := 0; s.hitChoiceLimit && s.canContinue(); choiceBudget++ {
		s.hitChoiceLimit = false
		s.assignFrom(0, choiceBudget)
	}
	s.hitOtherLimit = s.hitOtherLimit || s.stepsLeft <= 0
	return s.limits.rowSteps - s.stepsLeft
}

// hasAnswer reports whether further searching is needless, because the count is free or the caller has found what it
// needs.
func (s *countSearch) hasAnswer() bool {
	return s.foundRange.free || s.shouldStop != nil && s.shouldStop()
}

// roundToLeadingBits keeps the sign and the four leading bits of a value.
func (t *table) roundToLeadingBits(e field.Elem) uint64 {
	value := t.integer(e)
	dropped := max(bits.Len64(uint64(max(value, -value)))-4, 0)
	return uint64(value >> dropped << dropped)
}

func (s *countSearch) canContinue() bool {
	return s.stepsLeft > 0 && !s.hasAnswer() && s.t.work.left >= 0
}

// assignFrom tries candidates for the cells from index on, while canContinue holds, and records complete assignments.
// A cell's first valid candidate costs nothing, and any later candidate costs 1 of choiceBudget.
func (s *countSearch) assignFrom(index, choiceBudget int) {
	if index == len(s.cells) {
		s.record()
		return
	}
	// Once the cells that the count reads are assigned, the remaining cells cannot change its value.
	if s.byClasses && index >= s.slots[s.target].stage && s.hasKnownValue() {
		return
	}
	cost := 0 // of the next valid candidate
	// stages[index+1] has the clauses that can be evaluated once this cell has a value.
	for _, value := range s.candidates(index) {
		if !s.canContinue() {
			return
		}
		s.stepsLeft--
		s.assign(index, value)
		isViolated := func(c clause) bool { return len(c.bodies) == 0 && !s.hasZeroFactor(c) }
		if slices.ContainsFunc(s.stages[index+1].clauses, isViolated) {
			continue
		}
		if cost > choiceBudget {
			s.hitChoiceLimit = true
			return
		}
		s.assignFrom(index+1, choiceBudget-cost)
		cost = 1
	}
}

// hasKnownValue reports whether the count's current value is small and lies within the ranges that have been found.
func (s *countSearch) hasKnownValue() bool {
	value := s.t.integer(s.slots[s.target].value)
	if max(value, -value) > largeCount || !s.foundRange.covers(value) {
		return false
	}
	return s.certainRange == nil || s.certainRange.covers(value)
}

func (s *countSearch) hasZeroFactor(c clause) bool {
	return slices.ContainsFunc(c.factors, func(id int32) bool { return s.slots[id].value == 0 })
}

// candidates returns the values to try for a cell. The earlier cells must have been assigned.
func (s *countSearch) candidates(index int) []field.Elem {
	f := s.t.f
	if s.trusted[index] {
		// At most one trusted cell of a row is 1. That rules out a cell that stands for several cells, and a cell in a
		// row that already has a 1.
		if len(s.sameValueCells[index]) > 0 {
			return []field.Elem{0}
		}
		for i, c := range s.cells[:index] {
			if s.trusted[i] && c.row == s.cells[index].row && s.assignment[i] != 0 {
				return []field.Elem{0}
			}
		}
		return []field.Elem{0, f.One()}
	}
	values := []field.Elem{0, f.One()}
	for _, root := range s.roots(index) {
		values = appendNew(values, root)
	}
	return appendNew(appendNew(values, f.Neg(f.One())), s.other)
}

// roots returns the values of a cell that make a factor zero, for some factors whose last unassigned cell it is. It
// assumes that a factor f is linear in the cell, so that its root is f(0) / (f(0) − f(1)). For any other factor, the
// result is merely one more candidate, which assignFrom checks like the others. roots overwrites the cell's assignment.
func (s *countSearch) roots(index int) (roots []field.Elem) {
	var factors []int32
	for _, c := range s.stages[index+1].clauses {
		for _, id := range c.factors {
			slot := &s.slots[id]
			switch {
			case len(c.bodies) > 0 || slot.stage != index+1: // A body may satisfy the clause, or the factor does not read the cell.
			case s.t.isBitFactor(slot.node) || slices.Contains(factors, id): // The factor adds no new candidate.
			case len(factors) < s.limits.factors:
				factors = append(factors, id)
			default:
				s.hitOtherLimit = true
			}
		}
	}
	if len(factors) == 0 {
		return nil
	}
	f := s.t.f
	atZero := make([]field.Elem, len(factors))
	s.assign(index, 0)
	for i, id := range factors {
		atZero[i] = s.slots[id].value
	}
	s.assign(index, f.One())
	for i, id := range factors {
		switch decrease := f.Sub(atZero[i], s.slots[id].value); {
		case decrease == 0 || atZero[i] == 0: // There is no single root, or it is 0, which is a candidate anyway.
		case decrease == f.One() || decrease == f.Neg(f.One()): // ±1 is its own inverse, which saves an inversion.
			roots = append(roots, f.Mul(atZero[i], decrease))
		default:
			s.t.work.spend(64) // the estimated cost of an inversion
			roots = append(roots, f.Mul(atZero[i], f.Inv(decrease)))
		}
	}
	return roots
}

// record adds the count's value to the ranges, for a complete assignment that satisfies all clauses without bodies. It
// skips the assignment if carriesValueToLaterRow or bodiesMayConflict suggests that other constraints reject it.
func (s *countSearch) record() {
	value := s.t.integer(s.slots[s.target].value)
	free := max(value, -value) > largeCount && slices.Contains(s.assignment, s.other)
	isNew := func(known *span) bool { return known != nil && (free || !known.covers(value)) }
	// isCertain is also false if certainRange is nil or would gain nothing from the value.
	isCertain := isNew(s.certainRange) && s.allClausesHaveZeroFactor()
	if !isCertain && !isNew(s.foundRange) {
		return
	}
	mayBeRejected := s.carriesValueToLaterRow() || s.bodiesMayConflict()
	if mayBeRejected {
		return
	}
	example := s.describe(value)
	addTo := func(known *span) {
		known.include(value, example)
		if free {
			known.free, known.freeRow = true, s.t.describeRow(s.row)
		}
	}
	addTo(s.foundRange)
	if isCertain {
		addTo(s.certainRange)
	}
}

// isLocal reports whether the cells of a search by classes lie in one row, and none of them is trusted or is part of a message.
func (s *countSearch) isLocal() bool {
	isNonLocal := func(c cell) bool { return c.row != 0 || len(s.t.index.carriers[c.column]) > 0 }
	anyNonLocal := func(cells []cell) bool { return slices.ContainsFunc(cells, isNonLocal) }
	return !slices.Contains(s.trusted, true) && !anyNonLocal(s.cells) && !slices.ContainsFunc(s.sameValueCells, anyNonLocal)
}

// allClausesHaveZeroFactor reports whether the assignment satisfies all clauses by itself.
func (s *countSearch) allClausesHaveZeroFactor() bool {
	return !slices.ContainsFunc(s.stages, func(st stage) bool {
		s.t.work.spend(st.factors)
		return slices.ContainsFunc(st.clauses, func(c clause) bool { return !s.hasZeroFactor(c) })
	})
}

// carriesValueToLaterRow reports whether a column carries a value other than a bit into a later row, where a constraint may refuse it.
func (s *countSearch) carriesValueToLaterRow() bool {
	for i, c := range s.cells {
		value := s.assignment[i]
		if c.row <= topRow(s.countCells) || value == 0 || value == s.t.f.One() {
			continue
		}
		if before := slices.Index(s.cells, c.shifted(-1)); before >= 0 && s.assignment[before] == value {
			return true
		}
	}
	return false
}

// describe returns the example of a value: its row, and the cells of the count that are not zero.
func (s *countSearch) describe(value int64) string {
	parts := map[air.Op]Part{air.OpMain: MainColumn, air.OpPrep: PreprocessedColumn, air.OpPeriodic: PeriodicColumn, air.OpPublic: PublicValue}
	var cells []string
	for _, c := range s.countCells {
		i := slices.Index(s.cells, c)
		if s.assignment[i] == 0 {
			continue
		}
		indexes := []int{int(c.index)}
		for _, other := range s.sameValueCells[i] {
			indexes = append(indexes, int(other.index))
		}
		slices.Sort(indexes)
		items := Finding{Part: parts[c.op], Indexes: indexes}.Items()
		cells = append(cells, fmt.Sprintf("%s%s is %d", items, []string{"", " of the next row"}[c.row], s.t.integer(s.assignment[i])))
	}
	if len(cells) == 0 {
		cells = []string{"its cells are 0"}
	}
	return fmt.Sprintf("the value is %d on %s if %s", value, s.t.describeRow(s.row), strings.Join(cells, " and "))
}
