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
// these rows another message leaves every bus as balanced or unbalanced as it was. Each link gets its own random
// message, because one offset for a whole bus would be D unknowns for any number of terminals.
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

// Witness has the values on which the messages depend. Their shapes must fit the circuit.
type Witness struct {
	Traces   [][]field.Elem // row by row
	Publics  [][]field.Elem
	Periodic air.Periodic
}

// link has the occurrences of its message. The blinding fields begin at firstField.
type link struct {
	occurrences []occurrence
	firstField  int
}

// occurrence is a message on one row, whose count has this magnitude.
type occurrence struct {
	*busMessage
	row   int
	count uint64
}

// findLinks returns links that connect as many tables as it can, and the gap of the first bus that stays revealed.
func findLinks(c *air.Circuit, degree int, w Witness) (links []link, gap *Gap) {
	buses := describeBuses(c)
	var gaps []Gap
	for _, rows := range []int{leadingRows, math.MaxInt} {
		s := linkSearch{circuit: c, witness: w, rows: rows, connected: newComponents(len(c.Tables))}
		for _, b := range buses {
			if _, needed := s.connected.apart(b); needed && b.blinds(degree) {
				s.searchBus(b)
			}
		}
		links, gaps = s.links, s.connected.gaps(buses)
		if len(gaps) == 0 {
			return links, nil
		}
	}
	gap = &gaps[0]
	gap.Remedy = fmt.Sprintf("send a blinding message with the count 1 from %s to %s",
		c.TableLabel(gap.Tables[0]), c.TableLabel(gap.Tables[1]))
	return links, gap
}

// linkSearch searches the first rows of each table.
type linkSearch struct {
	circuit   *air.Circuit
	witness   Witness
	rows      int
	connected components
	links     []link
}

// candidate has the occurrences of one message that no link uses yet, by table.
type candidate map[int]*sides

// sides has the occurrences with a positive count, and those with a negative count.
type sides [2][]occurrence

func (s *sides) size() int { return len(s[0]) + len(s[1]) }

func (s *linkSearch) searchBus(b *bus) {
	var candidates []candidate
	byMessage := map[string]candidate{}
	taken := make([]int, len(s.circuit.Tables))
	s.eachOccurrence(b, func(o occurrence, _ int, message []byte) bool {
		if taken[o.table] < candidateMessages && byMessage[string(message)] == nil {
			taken[o.table]++
			candidates = append(candidates, candidate{})
			byMessage[string(message)] = candidates[len(candidates)-1]
		}
		return taken[o.table] < candidateMessages
	})
	s.eachOccurrence(b, func(o occurrence, side int, message []byte) bool {
		if found := byMessage[string(message)]; found != nil {
			found.add(o, side)
		}
		return true
	})
	firstField, _ := b.freeFields()
	for _, found := range candidates {
		s.linkTables(found, firstField)
	}
}

func (c candidate) add(o occurrence, side int) {
	if c[o.table] == nil {
		c[o.table] = new(sides)
	}
	if list := &c[o.table][side]; len(*list) < linkRows {
		*list = append(*list, o)
	}
}

// eachOccurrence visits the rows on which the messages of a bus have a count, until visit returns false for a message.
// visit must not keep the bytes of the fields.
func (s *linkSearch) eachOccurrence(b *bus, visit func(o occurrence, side int, fields []byte) bool) {
	f := s.circuit.Field
	for i := range b.messages {
		m := &b.messages[i]
		factors := newRowEvaluator(s.circuit, s.witness, m.table, m.factors)
		fields := newRowEvaluator(s.circuit, s.witness, m.table, m.fields)
		for row := range min(s.rows, factors.height) {
			product := f.One()
			for _, factor := range factors.at(row) {
				product = f.Mul(product, factor)
			}
			if product == 0 {
				continue
			}
			count, side := f.Uint(product), 0
			if count > f.Modulus()/2 {
				count, side = f.Modulus()-count, 1
			}
			if !visit(occurrence{m, row, uint64(count)}, side, field.Bytes(fields.at(row))) {
				break
			}
		}
	}
}

// linkTables makes links between the tables that have one message, unless they are connected.
func (s *linkSearch) linkTables(c candidate, firstField int) {
	// The tables with the most occurrences come first. If all messages are zero, the two ends of a chain of tables
	// would otherwise use each other up, and leave the middle without a partner.
	tables := slices.Sorted(maps.Keys(c))
	slices.SortStableFunc(tables, func(a, b int) int { return c[b].size() - c[a].size() })
	for k, later := range tables {
		for _, earlier := range tables[:k] {
			for side := 0; side < 2 && s.connected[earlier] != s.connected[later]; side++ {
				if taken := takeCancelling(&c[earlier][side], &c[later][1-side]); taken != nil {
					s.links = append(s.links, link{taken, firstField})
					s.connected.join(earlier, later)
				}
			}
		}
	}
}

// takeCancelling removes the shortest beginnings of two lists whose counts have the same sum, and returns them.
// It returns nil if there are none.
func takeCancelling(a, b *[]occurrence) []occurrence {
	var fromA, fromB int
	var excess int64 // A count is below 2^63, and is added only on the side that is behind.
	for {
		switch {
		case excess <= 0 && fromA < len(*a):
			excess += int64((*a)[fromA].count)
			fromA++
		case excess > 0 && fromB < len(*b):
			excess -= int64((*b)[fromB].count)
			fromB++
		default:
			return nil
		}
		if excess == 0 {
			taken := slices.Concat((*a)[:fromA], (*b)[:fromB])
			*a, *b = (*a)[fromA:], (*b)[fromB:]
			return taken
		}
	}
}
