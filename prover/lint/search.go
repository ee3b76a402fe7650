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

// search looks for the least and the greatest value of a count. It must not blame a correct circuit, so it assumes the best
// of what it cannot see: an argument over many rows, a lookup in another table, or a large constraint. A cell that such
// things may bound is trusted. It is a bit, and at most one trusted cell of a row is 1.
type search struct {
	*window
	own     []cell // the cells of the count
	trusted []bool // by cell
	// sharers has, for each cell of a search by classes, the other cells that have its value.
	sharers [][]cell
	limits  searchLimits
	row     int
	steps   int  // the steps that are left for this row
	cut     bool // the limit on choices has hidden a part of the assignments
	limited bool // one of the other limits has done so
	// enough may be nil. It ends the search early.
	enough func() bool
	// byClasses marks a search by classes. It skips the assignments of the remaining cells once the target has a known value.
	byClasses bool
	found     *span
	// certain may be nil. It receives the examples that need no body to be zero.
	certain *span
}

// searchCount returns the values that a small count with cells has been seen to take, and whether no limit was in the way.
func (t *table) searchCount(count node) (found *span, complete bool) {
	found = new(span)
	own, _ := t.cellsOf(count)
	if cells := t.relatedCells(own); cells != nil {
		s := t.newSearch(count, cells, found)
		s.run()
		complete = !s.limited && !slices.ContainsFunc(cells, func(c cell) bool { return t.uses.opaque[c.column] })
	}
	if found.seen && found.magnitude() > 0 {
		return found, complete
	}
	// Without their neighbours, only the cells that serve as mere factors are known to be free.
	s := t.newSearch(count, own, found)
	for i, c := range s.cells {
		s.trusted[i] = s.trusted[i] || t.uses.restricted[c.column]
	}
	s.run()
	// The count may be 0 on every row, which is only known if the proof has been within its limits.
	return found, complete && t.proveBounds(count, 0, 0, 0) != tooLarge
}

// relatedCells returns the given cells, those that share a factor with a related cell, and the flags that share a constraint
// with one. A cell follows those that led away from it, because they usually decide its value. The result is nil if they are too many.
func (t *table) relatedCells(own []cell) []cell {
	u, top := t.columnUses(), topRow(own)
	related := slices.Clone(own)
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

func (t *table) newSearch(count node, cells []cell, found *span) *search {
	s := &search{window: t.newWindow(count, cells, true), sharers: make([][]cell, len(cells)), limits: cellLimits, found: found}
	s.own, _ = t.cellsOf(count)
	trusts := t.trustedCells(count, s.own, t.uses.carriers)
	for _, c := range cells {
		s.trusted = append(s.trusted, trusts(c) || t.uses.opaque[c.column])
	}
	return s
}

// trustedCells returns a test for the cells that other rows, other tables or the statement may bound.
func (t *table) trustedCells(count node, own []cell, carriers map[column][]node) func(cell) bool {
	ownCells, ownColumns := map[cell]bool{}, map[column]bool{}
	for _, c := range own {
		ownCells[c], ownColumns[c.column] = true, true
	}
	return func(c cell) bool {
		lookedUp := slices.ContainsFunc(carriers[c.column], func(carrier node) bool { return carrier != t.unsigned(count) })
		earlierOrLater := c.row < 0 || ownColumns[c.column] && !ownCells[c]
		return c.op != air.OpMain || earlierOrLater || lookedUp
	}
}

func (s *search) run() {
	total := 0
	for s.row = range s.rows(s.t.roughly) {
		total += s.searchRow()
		if s.hasAnswer() {
			return
		}
		if total > s.limits.steps {
			s.limited = true
			return
		}
	}
}

// searchRow returns the number of its steps.
func (s *search) searchRow() int {
	s.steps, s.cut = s.limits.rowSteps, true
	for choices := 0; s.cut && s.continues(); choices++ {
		s.cut = false
		s.extend(0, choices)
	}
	s.limited = s.limited || s.steps <= 0
	return s.limits.rowSteps - s.steps
}

func (s *search) hasAnswer() bool { return s.found.free || s.enough != nil && s.enough() }

// roughly keeps the sign and the four leading bits of a value.
func (t *table) roughly(e field.Elem) uint64 {
	value := t.integer(e)
	dropped := max(bits.Len64(uint64(max(value, -value)))-4, 0)
	return uint64(value >> dropped << dropped)
}

func (s *search) continues() bool { return s.steps > 0 && !s.hasAnswer() && s.t.work.left >= 0 }

// extend tries values for the cells from an index on. At most so many cells may take another value than their first valid one.
func (s *search) extend(index, choices int) {
	if index == len(s.cells) {
		s.record()
		return
	}
	if s.byClasses && index >= s.slots[s.target].stage && s.hasKnownValue() {
		return
	}
	cost := 0
	for _, value := range s.candidates(index) {
		if !s.continues() {
			return
		}
		s.steps--
		s.assign(index, value)
		if slices.ContainsFunc(s.stages[index+1].clauses, func(c clause) bool { return len(c.bodies) == 0 && !s.holds(c) }) {
			continue
		}
		if cost > choices {
			s.cut = true
			return
		}
		s.extend(index+1, choices-cost)
		cost = 1
	}
}

func (s *search) hasKnownValue() bool {
	value := s.t.integer(s.slots[s.target].value)
	return max(value, -value) <= largeCount && s.found.covers(value) && (s.certain == nil || s.certain.covers(value))
}

func (s *search) holds(c clause) bool {
	return slices.ContainsFunc(c.factors, func(id int32) bool { return s.slots[id].value == 0 })
}

func (s *search) candidates(index int) []field.Elem {
	f := s.t.f
	if s.trusted[index] {
		if len(s.sharers[index]) > 0 {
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
func (s *search) roots(index int) (roots []field.Elem) {
	var factors []int32
	for _, c := range s.stages[index+1].clauses {
		for _, id := range c.factors {
			slot := &s.slots[id]
			switch {
			case len(c.bodies) > 0 || slot.stage != index+1 || s.t.isBitFactor(slot.node) || slices.Contains(factors, id):
			case len(factors) < s.limits.factors:
				factors = append(factors, id)
			default:
				s.limited = true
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
		switch fall := f.Sub(atZero[i], s.slots[id].value); {
		case fall == 0 || atZero[i] == 0:
		case fall == f.One() || fall == f.Neg(f.One()):
			roots = append(roots, f.Mul(atZero[i], fall))
		default:
			s.t.work.spend(64)
			roots = append(roots, f.Mul(atZero[i], f.Inv(fall)))
		}
	}
	return roots
}

// record notes the value of the count under an assignment that satisfies the clauses without bodies.
func (s *search) record() {
	value := s.t.integer(s.slots[s.target].value)
	free := max(value, -value) > largeCount && slices.Contains(s.assignment, s.other)
	isNew := func(known *span) bool { return known != nil && (free || !known.covers(value)) }
	isCertain := isNew(s.certain) && s.needsNoBody()
	if !isCertain && !isNew(s.found) || s.passesOnValue() || s.bodiesMayConflict() {
		return
	}
	example := s.describe(value)
	note := func(known *span) {
		known.include(value, example)
		if free {
			known.free, known.freeRow = true, s.t.describeRow(s.row)
		}
	}
	note(s.found)
	if isCertain {
		note(s.certain)
	}
}

// isLocal reports whether the cells of a search by classes lie in one row, and none of them is trusted or is part of a message.
func (s *search) isLocal() bool {
	reachesOut := func(c cell) bool { return c.row != 0 || len(s.t.index.carriers[c.column]) > 0 }
	hasOne := func(cells []cell) bool { return slices.ContainsFunc(cells, reachesOut) }
	return !slices.Contains(s.trusted, true) && !hasOne(s.cells) && !slices.ContainsFunc(s.sharers, hasOne)
}

// needsNoBody reports whether the assignment satisfies all clauses by itself.
func (s *search) needsNoBody() bool {
	return !slices.ContainsFunc(s.stages, func(st stage) bool {
		s.t.work.spend(st.factors)
		return slices.ContainsFunc(st.clauses, func(c clause) bool { return !s.holds(c) })
	})
}

// passesOnValue reports whether a column carries a value other than a bit into a later row, where a constraint may refuse it.
func (s *search) passesOnValue() bool {
	for i, c := range s.cells {
		value := s.assignment[i]
		if c.row <= topRow(s.own) || value == 0 || value == s.t.f.One() {
			continue
		}
		if before := slices.Index(s.cells, c.shifted(-1)); before >= 0 && s.assignment[before] == value {
			return true
		}
	}
	return false
}

// describe returns the example of a value: its row, and the cells of the count that are not zero.
func (s *search) describe(value int64) string {
	parts := map[air.Op]Part{air.OpMain: MainColumn, air.OpPrep: PreprocessedColumn, air.OpPeriodic: PeriodicColumn, air.OpPublic: PublicValue}
	var cells []string
	for _, c := range s.own {
		i := slices.Index(s.cells, c)
		if s.assignment[i] == 0 {
			continue
		}
		indexes := []int{int(c.index)}
		for _, sharer := range s.sharers[i] {
			indexes = append(indexes, int(sharer.index))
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
