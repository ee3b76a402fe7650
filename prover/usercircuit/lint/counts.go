package lint

import (
	"cmp"
	"fmt"

	"rpp-node/prover/air"
)

// message is a tuple of a lookup.
type message struct {
	t      *table
	lookup int
	fields []air.NodeID
	count  node // in an exclusive lookup, the product of the flag and the count
	signs  signs
	silent bool // the count is 0 on every row
	values *span
	// possible also has the examples of a search by classes that rest on assumptions. They count only if values has no example.
	possible *span
	weight   int64
	// guessed says that the weight is this message's probable share of the weight of its lookup.
	guessed bool
}

// span has the values that a count is known to take.
type span struct {
	seen      bool
	low, high extreme
	// free says that the count can be any element on freeRow.
	free    bool
	freeRow string
	// deficit is the magnitude of the sum of the negative values of a count that preprocessed columns fix.
	deficit float64
}

type extreme struct {
	value   int64
	example string
}

func (s *span) covers(value int64) bool {
	return s.seen && s.low.value <= value && value <= s.high.value
}

func (s *span) include(value int64, example string) {
	if !s.seen || value < s.low.value {
		s.low = extreme{value, example}
	}
	if !s.seen || value > s.high.value {
		s.high = extreme{value, example}
	}
	s.seen = true
}

// includeBit includes the values of a bit with a sign.
func (s *span) includeBit(sign int64) {
	s.include(0, "")
	s.include(sign, fmt.Sprintf("the value can be %d", sign))
}

func (s *span) magnitude() int64 { return max(s.high.value, -s.low.value) }

// toward returns the extreme on one side of zero, and its magnitude if it lies on that side.
func (s *span) toward(side signs) (extreme, int64) {
	if side == negative {
		return s.low, max(-s.low.value, 0)
	}
	return s.high, max(s.high.value, 0)
}

func (t *table) collectMessages() {
	if len(t.Lookups) == 0 {
		return
	}
	signsOf := t.findSigns()
	for k, l := range t.Lookups {
		for _, tuple := range l.Tuples {
			m := &message{t: t, lookup: k, fields: tuple.Fields, count: node(tuple.Count), signs: signsOf[tuple.Count], weight: int64(tuple.Weight)}
			m.silent = m.signs == 0
			if l.Kind == air.Exclusive {
				m.count = t.derive(air.OpMul, node(tuple.Flag), m.count)
			}
			t.messages = append(t.messages, m)
		}
	}
}

// silenceCounts marks the messages whose counts the constraints make zero, and reports whether it has found any.
func (t *table) silenceCounts(counts []*root) (found bool) {
	isZero := map[node]bool{}
	for k, m := range t.messages {
		if _, known := isZero[m.count]; !known {
			isZero[m.count] = !t.isFixed(m.count) && t.proveBounds(m.count, 0, 0, counts[k].row) == proved
		}
		m.silent = m.silent || isZero[m.count]
		found = found || isZero[m.count]
	}
	return found
}

// measurement has what is known about the values of an expression.
type measurement struct {
	values, possible *span // as in message
	complete         bool  // no limit has hidden other values
}

func (t *table) measureCounts(r *reporter) {
	type question struct {
		count      node
		mayBeEntry bool
	}
	answers := map[question]measurement{}
	complete := make([]bool, len(t.messages))
	for k, m := range t.messages {
		if m.silent {
			m.values, m.possible, complete[k] = new(span), new(span), true
			continue
		}
		// In a lookup with a shared weight, a negative count may be that of an entry, which needs no bound.
		q := question{m.count, m.signs == negative && t.Packed && len(t.Lookups[m.lookup].Tuples) > 1}
		answer, known := answers[q]
		if !known {
			answer = t.measure(m.count, !q.mayBeEntry)
			answers[q] = answer
		}
		m.values, m.possible, complete[k] = answer.values, answer.possible, answer.complete
	}
	rest := t.messages
	for _, l := range t.Lookups {
		if t.Packed && len(l.Tuples) > 1 {
			messages := rest[:len(l.Tuples)]
			weight := totalWeight(messages)
			shareWeight(l.Kind, messages)
			shareRest(weight, messages)
		}
		rest = rest[len(l.Tuples):]
	}
	for k, m := range t.messages {
		// More examples cannot matter for a count that is known to exceed its weight, as that of an entry does.
		if !complete[k] && m.possible.magnitude() <= m.weight {
			r.skip(unfinishedCount, m.place())
		}
	}
}

// measure finds the values of an expression. Without canBeCertain, a search by classes only adds possible values.
func (t *table) measure(count node, canBeCertain bool) measurement {
	values, complete := t.measureSmall(count)
	if complete || values.free || t.work.left < 0 { // The table has its own finding for the last case.
		return measurement{values, values, true}
	}
	possible, certain := *values, *values
	enough := t.withReserve(func() { complete = t.measureWide(count, &possible, &certain) })
	if canBeCertain {
		values = &certain
	}
	return measurement{values, &possible, complete && enough}
}

func (t *table) measureSmall(count node) (s *span, complete bool) {
	s = new(span)
	_, small := t.cellsOf(count)
	switch {
	case t.leaves[count]&selectorLeaves != 0: // That is an error of its own.
	case !small:
		return s, false
	case t.Nodes[t.unsigned(count)].Op == air.OpMul && t.isSelectedBit(t.unsigned(count)):
		s.includeBit(t.signOfBit(count))
	case t.isFixed(count):
		t.measureFixed(count, s)
	case t.staysWithin(count, 0, 1):
		s.includeBit(1)
	case t.staysWithin(count, -1, 0):
		s.includeBit(-1)
	default:
		return t.searchCountRange(count)
	}
	return s, true
}

// measureWide adds values of an expression of any size to two spans, as a search does. It reports whether no limit was in the way.
func (t *table) measureWide(count node, possible, certain *span) (complete bool) {
	if t.isFixed(count) {
		t.measureFixed(count, certain)
		*possible = *certain
		return true
	}
	if bit := t.unsigned(count); t.isProvedBit(bit) {
		possible.includeBit(t.signOfBit(count))
		return t.findsNonzero(bit, 0)
	}
	for _, scope := range []scope{relatedBits, nearCells} {
		if sign := t.signAsBit(count, scope); sign != 0 {
			possible.includeBit(sign)
			return true
		}
	}
	s := t.newClassSearch(count, allRelated, possible)
	if s == nil {
		return false
	}
	if s.isLocal() { // Nothing that the search cannot see refutes its examples.
		s.certainRange = certain
	}
	s.run()
	return possible.free || !s.hitOtherLimit && possible.magnitude() > 0
}

// signOfBit takes a bit or its negation.
func (t *table) signOfBit(count node) int64 {
	if t.unsigned(count) != count {
		return -1
	}
	return 1
}

// signAsBit returns 1 or −1 if the constraints of a scope leave a count no other value besides 0. Otherwise it returns 0.
func (t *table) signAsBit(count node, scope scope) int64 {
	values := new(span)
	s := t.newClassSearch(count, scope, values)
	if s == nil {
		return 0
	}
	s.shouldStop = func() bool { return values.magnitude() > 1 }
	s.run()
	if s.hitOtherLimit || values.magnitude() != 1 {
		return 0
	}
	return int64(cmp.Compare(values.low.value+values.high.value, 0))
}

func (t *table) measureFixed(count node, s *span) {
	w := t.newEmptyWindow(count, nil)
	if t.leaves[count] == 0 {
		w.moveTo(0)
		value := t.integer(w.slots[w.target].value)
		s.include(value, fmt.Sprintf("the value is %d on every row", value))
		return
	}
	var lowRow, highRow int
	for row := 0; row < t.rows && t.work.spend(2+len(w.slots)); row++ {
		w.moveTo(row)
		value := t.integer(w.slots[w.target].value)
		s.deficit += float64(max(-value, 0))
		if value < s.low.value {
			lowRow = row
		}
		if value > s.high.value {
			highRow = row
		}
		s.include(value, "")
	}
	s.low.example = fmt.Sprintf("the value is %d on %s", s.low.value, t.describeRow(lowRow))
	s.high.example = fmt.Sprintf("the value is %d on %s", s.high.value, t.describeRow(highRow))
}

// isPort reports whether the preprocessed columns give a count its sign, as in a memory whose program says which rows write
// and which read. The negative counts of a port offer values. They need no weight while their sum is far from the modulus.
func (m *message) isPort() bool {
	t := m.t
	return t.leaves[m.count] == listedLeaves && t.PrepWidth > 0 && t.unsigned(m.count) == m.count && m.values.deficit < float64(t.f.Modulus()/2)
}

// need is the least weight of a message that is a query.
func (m *message) need() int64 {
	switch {
	case m.silent:
		return 0
	case m.isPort():
		return max(m.values.high.value, 0)
	}
	return max(m.values.magnitude(), 1)
}

// shareWeight divides the weight of a packed lookup among its messages. A definition has only their sum, or their maximum
// in an exclusive lookup. Where the division is in doubt, a message with a negative count becomes an entry, which has no weight.
func shareWeight(kind air.LookupKind, messages []*message) {
	left := totalWeight(messages)
	for _, m := range messages {
		m.weight, m.guessed = 0, true
	}
	if kind == air.Exclusive {
		for _, m := range messages {
			if m.signs != negative || !m.values.free {
				m.weight = left
			}
		}
		return
	}
	var queries, receipts, free []*message
	for _, m := range messages {
		switch {
		case m.values.free:
			free = append(free, m)
		case m.signs == negative && !m.isPort() || m.values.high.value <= 0 && m.values.low.value < 0 && !m.isPort():
			receipts = append(receipts, m)
		default:
			queries = append(queries, m)
		}
	}
	declared := left > 0
	for _, m := range queries { // Each gets a weight of 1 first, so that the blame falls on the large counts.
		if declared && m.need() > 0 {
			m.weight = 1
			left--
		}
	}
	for _, m := range queries {
		more := max(min(m.need()-m.weight, left), 0)
		m.weight += more
		left -= more
	}
	var unserved []*message
	for _, m := range receipts {
		if m.need() <= left {
			m.weight = m.need()
			left -= m.weight
		} else if !m.t.isFixed(m.count) {
			unserved = append(unserved, m)
		}
	}
	if left > 0 && len(unserved) == 1 && len(free) == 0 {
		unserved[0].weight = left
	}
	for _, m := range free {
		if left > 0 && (m.signs != negative || left == int64(len(free))) {
			m.weight = 1
		}
	}
}

// shareRest gives the weight that shareWeight has left over to the queries whose possible values need it.
func shareRest(weight int64, messages []*message) {
	left := weight - totalWeight(messages)
	for _, m := range messages {
		if m.weight > 0 && m.possible.magnitude() > m.values.magnitude() {
			more := max(min(m.possible.magnitude()-m.weight, left), 0)
			m.weight += more
			left -= more
		}
	}
}

func totalWeight(messages []*message) (total int64) {
	for _, m := range messages {
		total += m.weight
	}
	return total
}

// checkBranches finds the exclusive lookups whose flags can select more than one branch.
func (t *table) checkBranches(r *reporter) {
	for k, l := range t.Lookups {
		if l.Kind != air.Exclusive {
			continue
		}
		sum := node(l.Tuples[0].Flag)
		for _, tuple := range l.Tuples[1:] {
			sum = t.derive(air.OpAdd, sum, node(tuple.Flag))
		}
		sums := t.measure(sum, true)
		if example, found := sums.values.beyondBit(); found {
			r.add(overlappingBranches(example), t.at(Lookup, k))
		} else if example, found := sums.possible.beyondBit(); found {
			r.add(overlappingBranches(example), t.at(Lookup, k))
		} else if !sums.complete {
			r.skip(unfinishedBranches, t.at(Lookup, k))
		}
	}
}

// beyondBit returns an example of a value other than 0 and 1.
func (s *span) beyondBit() (example string, found bool) {
	if s.high.value > 1 {
		return s.high.example, true
	}
	return s.low.example, s.low.value < 0
}

func overlappingBranches(example string) mistake {
	return mistake{
		OverlappingBranches, Warning, "the sum of the flags of {} need not be 0 or 1, so the lookup can check a mixture of its branches",
		example, "assert that each flag and their sum are bits",
	}
}
