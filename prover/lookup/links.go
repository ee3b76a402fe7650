package lookup

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
)

// A link is a set of rows in two tables that have the same message on a blinding bus, and whose counts cancel. Giving
// these rows another message leaves every bus as balanced or unbalanced as it was. The counts of one table must not add
// up to 0 in the field, because the message would then vanish from its terminal. Each link gets its own random message,
// because one offset for a whole bus would be D unknowns for any number of terminals.
//
// The search is a function of the traces, so all participants and attempts of a proof find the same links.

// These limits bound the memory of the search.
const (
	// candidateMessages is the number of different messages of each table and bus for which a partner is sought.
	candidateMessages = 16
	// linkRows is the most rows with which a table sends, or receives, the message of a link.
	linkRows = 256
)

// leadingRows is the number of rows that are searched first. They usually have all links.
const leadingRows = 16

// stopPeriod is about the number of nodes that the search evaluates between two calls of its stop function.
const stopPeriod = 1 << 20

// Witness has the values on which the messages depend. Their shapes must fit the circuit.
type Witness struct {
	Traces   [][]field.Elem // row by row
	Publics  [][]field.Elem
	Periodic air.Periodic
}

// link has the occurrences of its message.
type link struct {
	bus         *bus
	occurrences []occurrence
}

// occurrence is a message on one row, whose count has this magnitude.
type occurrence struct {
	*busMessage
	row   int
	count uint64
}

// FindGap returns the gap that Renew would leave, or nil.
func FindGap(c *air.Circuit, degree int, w Witness, stop func() error) (*Gap, error) {
	_, gap, err := findLinks(c, degree, w, stop)
	return gap, err
}

// findLinks returns links that connect as many tables as it can, and the gap of the first bus that stays revealed.
func findLinks(c *air.Circuit, degree int, w Witness, stop func() error) ([]link, *Gap, error) {
	s := linkSearch{circuit: c, degree: degree, buses: describeBuses(c), witness: w, stop: stop}
	var gaps []Gap
	for _, rows := range []int{leadingRows, math.MaxInt} {
		if err := s.run(rows); err != nil {
			return nil, nil, err
		}
		gaps = s.connected.gaps(s.buses)
		if len(gaps) == 0 {
			return s.links, nil, nil
		}
	}
	gaps[0].Remedy = s.remedy()
	return s.links, &gaps[0], nil
}

// linkSearch searches the first rows of each table.
type linkSearch struct {
	circuit *air.Circuit
	degree  int
	buses   []*bus
	witness Witness
	stop    func() error // may be nil
	work    int          // the nodes that were evaluated since the last call of stop

	rows      int
	connected components
	links     []link
}

// run forgets the links of an earlier run, and searches so many rows of each table.
func (s *linkSearch) run(rows int) error {
	s.rows, s.connected, s.links = rows, newComponents(len(s.circuit.Tables)), nil
	for _, b := range s.buses {
		if _, needed := s.connected.apart(b); !needed || !b.blinds(s.degree) {
			continue
		}
		if err := s.searchBus(b); err != nil {
			return err
		}
	}
	return nil
}

// remedy names the first blinding bus that lacks a link, because the tables of a revealed bus may have no blinding bus in
// common. It is empty if only the circuit lacks blinding, for which Gaps names the repair.
func (s *linkSearch) remedy() string {
	onlyBlindingIsApart := !slices.ContainsFunc(s.buses, func(b *bus) bool {
		_, isApart := s.connected.apart(b)
		return isApart && !b.blinds(s.degree)
	})
	for _, b := range s.buses {
		tables, isApart := s.connected.apart(b)
		if !isApart || !b.blinds(s.degree) {
			continue
		}
		send := fmt.Sprintf("send a blinding message with the count 1 on bus %q from %s to %s",
			b.name, s.circuit.TableLabel(tables[0]), s.circuit.TableLabel(tables[1]))
		// Separate pairs on one bus are a gap, because the terminals would show which pairs the traces have chosen.
		if onlyBlindingIsApart && s.hasLink(b, tables[0]) && s.hasLink(b, tables[1]) {
			return "give each pair of tables its own bus, or " + send
		}
		return send
	}
	return ""
}

// hasLink reports whether a table has a link on a bus.
func (s *linkSearch) hasLink(b *bus, table int) bool {
	return slices.ContainsFunc(s.links, func(l link) bool {
		return l.bus == b && slices.ContainsFunc(l.occurrences, func(o occurrence) bool { return o.table == table })
	})
}

// candidate has the occurrences of one message that no link uses yet, by table.
type candidate map[int]*sides

// sides has the occurrences with a positive count, and those with a negative count.
type sides [2][]occurrence

func (s *sides) size() int { return len(s[0]) + len(s[1]) }

func (s *linkSearch) searchBus(b *bus) error {
	var candidates []candidate
	byMessage := map[string]candidate{}
	taken := make([]int, len(s.circuit.Tables))
	err := s.eachOccurrence(b, func(o occurrence, _ int, message []byte) bool {
		if byMessage[string(message)] == nil {
			taken[o.table]++
			candidates = append(candidates, candidate{})
			byMessage[string(message)] = candidates[len(candidates)-1]
		}
		return taken[o.table] < candidateMessages
	})
	if err != nil {
		return err
	}
	err = s.eachOccurrence(b, func(o occurrence, side int, message []byte) bool {
		if found := byMessage[string(message)]; found != nil {
			found.add(o, side)
		}
		return true
	})
	if err != nil {
		return err
	}
	for _, found := range candidates {
		s.linkTables(b, found)
	}
	return nil
}

func (c candidate) add(o occurrence, side int) {
	if c[o.table] == nil {
		c[o.table] = new(sides)
	}
	if list := &c[o.table][side]; len(*list) < linkRows {
		*list = append(*list, o)
	}
}

// visitor gets an occurrence, its position in sides, and its fields, whose bytes it must not keep. It returns false to
// skip the rest of the table.
type visitor func(o occurrence, side int, fields []byte) bool

// eachOccurrence visits the messages of a bus that have a count, table by table and row by row.
func (s *linkSearch) eachOccurrence(b *bus, visit visitor) error {
	for rest := b.messages; len(rest) > 0; {
		count := 1
		for count < len(rest) && rest[count].table == rest[0].table {
			count++
		}
		if err := s.visitTable(rest[:count], visit); err != nil {
			return err
		}
		rest = rest[count:]
	}
	return nil
}

// visitTable is eachOccurrence for the messages of one table. They share their evaluators, because their counts and
// fields may depend on the same large expression.
func (s *linkSearch) visitTable(messages []busMessage, visit visitor) error {
	var factorNodes, fieldNodes []air.NodeID
	for _, m := range messages {
		factorNodes = append(factorNodes, m.factors...)
		fieldNodes = append(fieldNodes, m.fields...)
	}
	f, table := s.circuit.Field, messages[0].table
	factors := newRowEvaluator(s.circuit, s.witness, table, factorNodes)
	fields := newRowEvaluator(s.circuit, s.witness, table, fieldNodes)
	for row := range min(s.rows, factors.height) {
		if err := s.spend(factors.cost() + fields.cost()); err != nil {
			return err
		}
		factorValues := factors.at(row)
		var fieldValues []field.Elem // Most rows have no count, so their fields are not evaluated.
		end := 0
		for i := range messages {
			m := &messages[i]
			product := f.One()
			for _, factor := range factorValues[:len(m.factors)] {
				product = f.Mul(product, factor)
			}
			factorValues = factorValues[len(m.factors):]
			end += len(m.fields)
			if product == 0 {
				continue
			}
			if fieldValues == nil {
				fieldValues = fields.at(row)
			}
			count, side := f.Uint(product), 0
			if count > f.Modulus()/2 {
				count, side = f.Modulus()-count, 1
			}
			if !visit(occurrence{m, row, uint64(count)}, side, field.Bytes(fieldValues[end-len(m.fields):end])) {
				return nil
			}
		}
	}
	return nil
}

// spend counts evaluated nodes, and returns the error of stop if a call is due.
func (s *linkSearch) spend(nodes int) error {
	s.work += nodes
	if s.work < stopPeriod || s.stop == nil {
		return nil
	}
	s.work = 0
	return s.stop()
}

// linkTables makes links between the tables that have one message, unless they are connected.
func (s *linkSearch) linkTables(b *bus, c candidate) {
	// The tables with the most occurrences come first. If all messages are zero, the two ends of a chain of tables
	// would otherwise use each other up, and leave the middle without a partner.
	tables := slices.Sorted(maps.Keys(c))
	slices.SortStableFunc(tables, func(i, k int) int { return c[k].size() - c[i].size() })
	for k, later := range tables {
		for _, earlier := range tables[:k] {
			for side := 0; side < 2 && s.connected[earlier] != s.connected[later]; side++ {
				if taken := takeCancelling(s.circuit.Field, &c[earlier][side], &c[later][1-side]); taken != nil {
					s.links = append(s.links, link{b, taken})
					s.connected.join(earlier, later)
				}
			}
		}
	}
}

// takeCancelling removes the shortest beginnings of two lists whose counts have the same sum, and returns them.
// That sum must not be 0 in the field. It returns nil if there are no such beginnings.
func takeCancelling(f *field.Field, a, b *[]occurrence) []occurrence {
	var fromA, fromB int
	var sum field.Elem
	var excess int64 // A count is below 2^63, and is added only on the side that is behind.
	for {
		switch {
		case excess <= 0 && fromA < len(*a):
			excess += int64((*a)[fromA].count)
			sum = f.Add(sum, f.FromUint((*a)[fromA].count))
			fromA++
		case excess > 0 && fromB < len(*b):
			excess -= int64((*b)[fromB].count)
			fromB++
		default:
			return nil
		}
		if excess == 0 && sum != 0 {
			taken := slices.Concat((*a)[:fromA], (*b)[:fromB])
			*a, *b = (*a)[fromA:], (*b)[fromB:]
			return taken
		}
	}
}
