package lint

import (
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
	weight int64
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
			if l.Kind == air.Exclusive {
				m.count = t.derive(air.OpMul, node(tuple.Flag), m.count)
			}
			t.messages = append(t.messages, m)
		}
	}
	isZero := map[node]bool{}
	for _, m := range t.messages {
		if _, known := isZero[m.count]; !known {
			isZero[m.count] = !t.isFixed(m.count) && t.staysWithin(m.count, 0, 0)
		}
		m.silent = m.signs == 0 || isZero[m.count]
	}
}

func (t *table) measureCounts() {
	spans := map[node]*span{}
	for _, m := range t.messages {
		if m.silent {
			m.values = new(span)
			continue
		}
		if spans[m.count] == nil {
			spans[m.count] = t.measure(m.count)
		}
		m.values = spans[m.count]
	}
	rest := t.messages
	for _, l := range t.Lookups {
		if t.Packed && len(l.Tuples) > 1 {
			shareWeight(l.Kind, rest[:len(l.Tuples)])
		}
		rest = rest[len(l.Tuples):]
	}
}

func (t *table) measure(count node) *span {
	s := new(span)
	_, small := t.cellsOf(count)
	switch {
	case !small || t.leaves[count]&selectorLeaves != 0:
	case t.isFixed(count):
		t.measureFixed(count, s)
	case t.staysWithin(count, 0, 1):
		s.include(0, "")
		s.include(1, "the value can be 1")
	case t.staysWithin(count, -1, 0):
		s.include(0, "")
		s.include(-1, "the value can be -1")
	default:
		return t.searchCount(count)
	}
	return s
}

func (t *table) measureFixed(count node, s *span) {
	w := t.newWindow(count, nil, false)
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
	var left int64
	for _, m := range messages {
		left += m.weight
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
		values := t.measure(sum)
		worst := values.high
		if worst.value <= 1 {
			worst = values.low
		}
		if worst.value < 0 || worst.value > 1 {
			r.add(mistake{
				OverlappingBranches, Warning, "the sum of the flags of {} need not be 0 or 1, so the lookup can check a mixture of its branches",
				worst.example, "assert that each flag and their sum are bits",
			}, t.at(Lookup, k))
		}
	}
}
