package lint

import (
	"fmt"
	"math/bits"
	"slices"
	"strings"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
)

// The limits of the search for the values of one count.
const (
	maxWindowCells = 96
	maxRoots       = 6
	maxRowSteps    = 1 << 14
	maxSteps       = 1 << 17
)

// search looks for the least and the greatest value of a count. It must not blame a correct circuit, so it assumes the best
// of what it cannot see: an argument over many rows, a lookup in another table, or a large constraint. A cell that such
// things may bound is trusted. It is a bit, and at most one trusted cell of a row is 1.
type search struct {
	*window
	own     []cell // the cells of the count
	trusted []bool // by cell
	row     int
	steps   int  // the steps that are left for this row
	cut     bool // the limit on choices has hidden a part of the assignments
	found   *span
}

// searchCount returns the values that a count with cells has been seen to take.
func (t *table) searchCount(count node) *span {
	found := new(span)
	own, small := t.cellsOf(count)
	if !small {
		return found
	}
	if cells := t.relatedCells(own); cells != nil {
		t.newSearch(count, cells, found).run()
	}
	if found.seen && found.magnitude() > 0 {
		return found
	}
	// Without their neighbours, only the cells that serve as mere factors are known to be free.
	s := t.newSearch(count, own, found)
	for i, c := range s.cells {
		s.trusted[i] = s.trusted[i] || t.uses.restricted[c.column]
	}
	s.run()
	return found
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
		for in := range u.instancesOf(related[i], top) {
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
	slices.Reverse(related)
	slices.SortStableFunc(related, func(a, b cell) int { return int(min(a.row, 0) - min(b.row, 0)) })
	return related
}

func (t *table) newSearch(count node, cells []cell, found *span) *search {
	s := &search{window: t.newWindow(count, cells, true), found: found}
	s.own, _ = t.cellsOf(count)
	for _, c := range cells {
		ownColumn := slices.ContainsFunc(s.own, func(own cell) bool { return own.column == c.column })
		lookedUp := slices.ContainsFunc(t.uses.carriers[c.column], func(carrier node) bool { return carrier != t.unsigned(count) })
		earlierOrLater := c.row < 0 || ownColumn && !slices.Contains(s.own, c)
		s.trusted = append(s.trusted, c.op != air.OpMain || earlierOrLater || lookedUp || t.uses.opaque[c.column])
	}
	return s
}

func (s *search) run() {
	total := 0
	for s.row = range s.rows(s.t.roughly) {
		s.steps, s.cut = maxRowSteps, true
		for choices := 0; s.cut && s.continues(); choices++ {
			s.cut = false
			s.extend(0, choices)
		}
		total += maxRowSteps - s.steps
		if total > maxSteps || s.found.free {
			return
		}
	}
}

// roughly keeps the sign and the four leading bits of a value.
func (t *table) roughly(e field.Elem) uint64 {
	value := t.integer(e)
	dropped := max(bits.Len64(uint64(max(value, -value)))-4, 0)
	return uint64(value >> dropped << dropped)
}

func (s *search) continues() bool { return s.steps > 0 && !s.found.free && s.t.work.left >= 0 }

// extend tries values for the cells from an index on. At most so many cells may take another value than their first valid one.
func (s *search) extend(index, choices int) {
	if index == len(s.cells) {
		s.record()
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

func (s *search) holds(c clause) bool {
	return slices.ContainsFunc(c.factors, func(id int32) bool { return s.slots[id].value == 0 })
}

func (s *search) candidates(index int) []field.Elem {
	f := s.t.f
	if s.trusted[index] {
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
			if slot := &s.slots[id]; len(c.bodies) == 0 && len(factors) < maxRoots && slot.stage == index+1 && !s.t.isBitFactor(slot.node) {
				factors = appendNew(factors, id)
			}
		}
	}
	if len(factors) == 0 {
		return nil
	}
	f := s.t.f
	var atZero [maxRoots]field.Elem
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
	const large = 1 << 20
	value := s.t.integer(s.slots[s.target].value)
	free := max(value, -value) > large && slices.Contains(s.assignment, s.other)
	if !free && s.found.covers(value) || s.passesOnValue() || s.bodiesMayConflict() {
		return
	}
	s.found.include(value, s.describe(value))
	if free {
		s.found.free, s.found.freeRow = true, s.t.describeRow(s.row)
	}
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

// bodiesMayConflict reports whether the assignment needs bodies to be zero that an honest row never needs together: they
// have unrelated guards, and share a column. Bodies that are zero in a row of zeros do not conflict with each other.
func (s *search) bodiesMayConflict() bool {
	type demand struct {
		shift            int32
		guards           uint64 // a hashed set of slots
		columns, nonzero uint64 // the columns of all bodies, and of those that a row of zeros breaks
	}
	var demands []demand
	for _, st := range s.stages {
		for _, c := range st.clauses {
			if !s.t.work.spend(len(c.factors) + len(c.bodies) + len(demands)) {
				return true
			}
			if s.holds(c) {
				continue
			}
			var guards uint64
			for _, id := range c.factors {
				if s.slots[id].stage > 0 {
					guards |= 1 << (id % 64)
				}
			}
			i := slices.IndexFunc(demands, func(d demand) bool { return d.shift == c.shift && d.guards == guards })
			if i < 0 {
				i, demands = len(demands), append(demands, demand{shift: c.shift, guards: guards})
			}
			b := s.t.describeBodies()
			for _, body := range c.bodies {
				demands[i].columns |= b.columns[body]
				if b.atZero[body] != 0 {
					demands[i].nonzero |= b.columns[body]
				}
			}
		}
	}
	return slices.ContainsFunc(demands, func(d demand) bool {
		return slices.ContainsFunc(demands, func(e demand) bool {
			return d.shift == e.shift && d.guards&^e.guards != 0 && e.guards&^d.guards != 0 && d.nonzero&e.columns != 0
		})
	})
}

// bodies has, for each node, a hashed set of its main columns and its value in a row of zeros.
type bodies struct {
	columns []uint64
	atZero  []field.Elem
}

func (t *table) describeBodies() *bodies {
	if t.bodies != nil {
		return t.bodies
	}
	t.bodies = &bodies{make([]uint64, len(t.Nodes)), make([]field.Elem, len(t.Nodes))}
	columns, atZero := t.bodies.columns, t.bodies.atZero
	for id, n := range t.Nodes {
		switch {
		case n.Op == air.OpMain:
			columns[id] = 1 << (n.B % 64)
		case n.Op == air.OpConst:
			atZero[id] = n.Value
		case n.Op.Leaf():
			atZero[id] = t.noise(n, 0)
		default:
			a, b := operands(n)
			columns[id], atZero[id] = columns[a]|columns[b], t.apply(n.Op, atZero[a], atZero[b])
		}
	}
	return t.bodies
}

// describe returns the example of a value: its row, and the cells of the count that are not zero.
func (s *search) describe(value int64) string {
	parts := map[air.Op]Part{air.OpMain: MainColumn, air.OpPrep: PreprocessedColumn, air.OpPeriodic: PeriodicColumn, air.OpPublic: PublicValue}
	var cells []string
	for _, c := range s.own {
		if e := s.assignment[slices.Index(s.cells, c)]; e != 0 {
			cells = append(cells, fmt.Sprintf("%s %d%s is %d", parts[c.op], c.index, []string{"", " of the next row"}[c.row], s.t.integer(e)))
		}
	}
	if len(cells) == 0 {
		cells = []string{"its cells are 0"}
	}
	return fmt.Sprintf("the value is %d on %s if %s", value, s.t.describeRow(s.row), strings.Join(cells, " and "))
}
