package lint

import (
	"fmt"
	"slices"

	"rpp-node/prover/air"
)

// sides divides the messages of a bus into those that ask, and those that answer.
type sides struct {
	*bus
	surveys           []*survey // by table
	asking, answering []*message
	// passesState says that some table is on both sides, as with a memory, whose old values are free on purpose.
	passesState bool
	// These are by position. In some message that asks, a demanded field is not free. An expected field is also neither
	// fixed nor computed by its table, so that table may rely on the answer.
	demanded, expected map[int]bool
}

func newSides(b *bus, surveys []*survey) *sides {
	s := &sides{bus: b, surveys: surveys, demanded: map[int]bool{}, expected: map[int]bool{}}
	answer := b.entrySide()
	signsByTable := map[*table]signs{}
	for _, m := range b.messages {
		if m.silent {
			continue
		}
		signsByTable[m.t] |= m.signs
		s.passesState = s.passesState || signsByTable[m.t] == positive|negative && m.signs != positive|negative
		if m.signs == answer || m.signs&answer != 0 && s.isEntry(m) {
			s.answering = append(s.answering, m)
			continue
		}
		s.asking = append(s.asking, m)
		table := s.surveyOf(m)
		for i, id := range m.fields {
			s.demanded[i] = s.demanded[i] || !table.isFree[id]
			s.expected[i] = s.expected[i] || !table.isFree[id] && table.varies[id] && !table.isMade[id]
		}
	}
	return s
}

func (s *sides) surveyOf(m *message) *survey { return s.surveys[m.t.position] }

func (s *sides) isEntry(m *message) bool { return s.surveyOf(m).isEntry(m) }

// isEntry reports whether a message can answer any number of queries.
func (s *survey) isEntry(m *message) bool { return !m.silent && m.weight == 0 && s.isLoose[m.count] }

// queries returns the messages that look values up among entries. Leaving one out does not unbalance the bus.
func (s *sides) queries() []*message {
	if len(s.answering) == 0 || slices.ContainsFunc(s.answering, func(m *message) bool { return !s.isEntry(m) }) {
		return nil
	}
	return s.asking
}

// checkFields finds the messages that can answer with any value. guessable is false for a blinding bus.
func (s *sides) checkFields(r *reporter, guessable bool) {
	subject := "{}"
	if !s.local {
		subject += fmt.Sprintf(" on bus %q", s.name)
	}
	report := func(m *message, position int) {
		r.add(mistake{
			UnconstrainedField, Warning, subject + " has a field that no constraint or other message restricts",
			fmt.Sprintf("field %d can be any value, so a false message of the other side has a counterpart", position),
			"constrain the field, or make it a preprocessed column; if it is a private input, mark this as intended",
		}, m.place())
	}
	isUsed, hasEntries := false, false
	for _, m := range s.answering {
		if position, found := s.findFreeField(m, guessable); found {
			report(m, position)
		}
		isUsed = isUsed || s.surveyOf(m).hasRestrictedField(m)
		hasEntries = hasEntries || s.isEntry(m)
	}
	if !isUsed || hasEntries || s.passesState {
		return
	}
	// A sender that chooses its count and all its fields makes the bus pointless too.
	for _, m := range s.asking {
		table := s.surveyOf(m)
		position := slices.IndexFunc(m.fields, func(id air.NodeID) bool { return table.isFree[id] })
		if position >= 0 && table.varies[m.count] && !table.hasRestrictedField(m) {
			report(m, position)
		}
	}
}

// hasRestrictedField reports whether a field of a message is neither constant nor free.
func (s *survey) hasRestrictedField(m *message) bool {
	return slices.ContainsFunc(m.fields, func(id air.NodeID) bool { return s.leaves[id] != 0 && !s.isFree[id] })
}

func (s *sides) findFreeField(m *message, guessable bool) (position int, found bool) {
	table, isEntry := s.surveyOf(m), s.isEntry(m)
	// A table that offers each of its keys a fixed number of times holds the inputs of a program.
	hasFixedCount := !table.varies[m.count]
	holdsInputs := hasFixedCount && slices.ContainsFunc(m.fields, func(id air.NodeID) bool { return table.isKey[id] })
	if holdsInputs || len(s.asking) == 0 || s.passesState && !isEntry {
		return 0, false
	}
	var free []int
	varying, hasRule := 0, false
	for i, id := range m.fields {
		if table.isFree[id] {
			free = append(free, i)
		}
		if table.varies[id] {
			varying++
		}
		hasRule = hasRule || table.isBound[id]
	}
	allFree := len(free) == varying
	for _, i := range slices.Backward(free) {
		switch {
		case allFree && isEntry:
			found = s.demanded[i] || guessable
		case allFree && !hasFixedCount:
			found = s.demanded[i]
		default:
			// A table may ignore a field such as a clock or an unused operand, but hardly its result, which usually comes last.
			// A single field that each row receives once is a permuted copy.
			found = s.expected[i] && varying > 1 && (!hasRule || i == len(m.fields)-1)
		}
		if found {
			return i, true
		}
	}
	return 0, false
}

// checkPadding finds the preprocessed tables in which the rows of zeros at the end give a key a second value.
func (s *survey) checkPadding(r *reporter, work *budget) {
	if len(s.preprocessed) == 0 {
		return
	}
	for _, m := range s.messages {
		// A count with a fixed factor can leave the padding out.
		if !s.isEntry(m) || s.isKey[m.count] || s.isBound[m.count] {
			continue
		}
		var columns []int
		isListed := true
		for _, id := range m.fields {
			n := s.Nodes[id]
			if n.Op == air.OpPrep && n.A == 0 {
				columns = append(columns, int(n.B))
			} else if n.Op != air.OpConst {
				isListed = false
			}
		}
		if !isListed || len(columns) < 2 {
			continue
		}
		if row, found := s.findPaddedKey(columns, work); found {
			r.add(mistake{
				PaddingEntry, Warning, "the rows of zeros that pad the table are entries of {} too",
				fmt.Sprintf("a lookup of the key 0 can return 0 instead of the value in row %d", row),
				"pad the table with copies of a real entry, or multiply the count by a preprocessed flag",
			}, m.place())
		}
	}
}

// findPaddedKey returns a row that begins with zeros, if these fields are a unique key of all rows besides the padding.
func (s *survey) findPaddedKey(columns []int, work *budget) (row int, found bool) {
	zerosOf := func(row int) (zeros int) {
		for zeros < len(columns) && s.preprocessedValue(row, columns[zeros]) == 0 {
			zeros++
		}
		return zeros
	}
	if zerosOf(s.rows-1) < len(columns) || !work.spend(16*s.rows*len(columns)) {
		return 0, false
	}
	entries := s.rows
	for entries > 0 && zerosOf(entries-1) == len(columns) {
		entries--
	}
	keyWidth := 0
	for i := range entries {
		if zeros := zerosOf(i); zeros > keyWidth {
			row, keyWidth = i, zeros
		}
	}
	if keyWidth == 0 || keyWidth == len(columns) {
		return 0, false
	}
	keys := make([]uint64, entries)
	for i := range keys {
		for _, column := range columns[:keyWidth] {
			keys[i] = mix(keys[i] ^ uint64(s.preprocessedValue(i, column)))
		}
	}
	slices.Sort(keys)
	return row, len(slices.Compact(keys)) == entries
}
