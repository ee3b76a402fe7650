package lint

import (
	"fmt"
	"math/bits"
	"slices"
	"strings"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
)

// largeCount is the magnitude beyond which a count that depends on an arbitrary cell is taken to be free.
const largeCount = 1 << 20

// countSearch looks for the least and the greatest value of a count. It must not blame a correct circuit, so it assumes the best
// of what it cannot see: an argument over many rows, a lookup in another table, or a large constraint. A cell that such
// things may bound is trusted. It is a bit, and at most one trusted cell of a row is 1.
type countSearch struct {
	*window
	countCells []cell // the cells of the count
	trusted    []bool // by cell
	// sameValueCells has, for each cell of a search by classes, the other cells that have its value.
	sameValueCells [][]cell
	limits         searchLimits
	row            int
	stepsLeft      int  // the steps that are left for this row
	hitChoiceLimit bool // the limit on choices has hidden a part of the assignments
	hitOtherLimit  bool // one of the other limits has done so
	// shouldStop may be nil. It ends the search early.
	shouldStop func() bool
	// byClasses marks a search by classes. It skips the assignments of the remaining cells once the target has a known value.
	byClasses  bool
	foundRange *span
	// certainRange may be nil. It receives the examples that need no body to be zero.
	certainRange *span
}

// searchCountRange returns the values that a small count with cells has been seen to take, and whether no limit was in the way.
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
	// Without their neighbours, only the cells that serve as mere factors are known to be free.
	s := t.newCountSearch(count, countCells, found)
	for i, c := range s.cells {
		s.trusted[i] = s.trusted[i] || t.uses.restricted[c.column]
	}
	s.run()
	// The count may be 0 on every row, which is only known if the proof has been within its limits.
	return found, complete && t.proveBounds(count, 0, 0, 0) != tooLarge
}

// relatedCells returns the given cells, those that share a factor with a related cell, and the flags that share a constraint
// with one. A cell follows those that led away from it, because they usually decide its value. The result is nil if they are too many.
func (t *table) relatedCells(countCells []cell) []cell {
	u, top := t.columnUses(), topRow(countCells)
	related := slices.Clone(countCells)
	for i := 0; i < len(related); i++ {
		if related[i].op != air.OpMain {
			continue
		}
		for in := range u.instancesOf(u.readers, related[i], top) {
			for _, factor := range u.factors[in.constraint] {
				cells, _ := t.cellsOf(factor)
				if slices.Contains(cells, related[i].shifted(-in.shift)) || u.areFlags(cells) {
					for _, c := range cells {
						related = appendNew(related, c.shifted(in.shift))
					}
				}
				if len(related) > maxWindowCells || !t.work.spend(8+8*len(cells)) {
					return nil
				}
			}
		}
	}
	orderForSearch(related)
	return related
}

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

// trustedCells returns a test for the cells that other rows, other tables or the statement may bound.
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

// searchRow returns the number of its steps.
func (s *countSearch) searchRow() int {
	s.stepsLeft, s.hitChoiceLimit = s.limits.rowSteps, true
	for choiceBudget := 0; s.hitChoiceLimit && s.canContinue(); choiceBudget++ {
		s.hitChoiceLimit = false
		s.assignFrom(0, choiceBudget)
	}
	s.hitOtherLimit = s.hitOtherLimit || s.stepsLeft <= 0
	return s.limits.rowSteps - s.stepsLeft
}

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

// assignFrom tries values for the cells from an index on. At most so many cells may take another value than their first valid one.
func (s *countSearch) assignFrom(index, choiceBudget int) {
	if index == len(s.cells) {
		s.record()
		return
	}
	if s.byClasses && index >= s.slots[s.target].stage && s.hasKnownValue() {
		return
	}
	cost := 0
	for _, value := range s.candidates(index) {
		if !s.canContinue() {
			return
		}
		s.stepsLeft--
		s.assign(index, value)
		if slices.ContainsFunc(s.stages[index+1].clauses, func(c clause) bool { return len(c.bodies) == 0 && !s.hasZeroFactor(c) }) {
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

func (s *countSearch) hasKnownValue() bool {
	value := s.t.integer(s.slots[s.target].value)
	return max(value, -value) <= largeCount && s.foundRange.covers(value) && (s.certainRange == nil || s.certainRange.covers(value))
}

func (s *countSearch) hasZeroFactor(c clause) bool {
	return slices.ContainsFunc(c.factors, func(id int32) bool { return s.slots[id].value == 0 })
}

func (s *countSearch) candidates(index int) []field.Elem {
	f := s.t.f
	if s.trusted[index] {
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

// roots returns the values of a cell that make factors zero, if these factors are linear in it.
func (s *countSearch) roots(index int) (roots []field.Elem) {
	var factors []int32
	for _, c := range s.stages[index+1].clauses {
		for _, id := range c.factors {
			slot := &s.slots[id]
			switch {
			case len(c.bodies) > 0 || slot.stage != index+1 || s.t.isBitFactor(slot.node) || slices.Contains(factors, id):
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
		case decrease == 0 || atZero[i] == 0:
		case decrease == f.One() || decrease == f.Neg(f.One()):
			roots = append(roots, f.Mul(atZero[i], decrease))
		default:
			s.t.work.spend(64)
			roots = append(roots, f.Mul(atZero[i], f.Inv(decrease)))
		}
	}
	return roots
}

// record notes the value of the count under an assignment that satisfies the clauses without bodies.
func (s *countSearch) record() {
	value := s.t.integer(s.slots[s.target].value)
	free := max(value, -value) > largeCount && slices.Contains(s.assignment, s.other)
	isNew := func(known *span) bool { return known != nil && (free || !known.covers(value)) }
	isCertain := isNew(s.certainRange) && s.allClausesHaveZeroFactor()
	if !isCertain && !isNew(s.foundRange) || s.carriesValueToLaterRow() || s.bodiesMayConflict() {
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
