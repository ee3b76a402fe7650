package air

import (
	"encoding/binary"
	"fmt"
	"maps"
	"slices"

	"github.com/zeebo/blake3"

	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// message is one message on one row, with a count that is not zero.
type message struct {
	f *field.Field
	// key tells all buses apart, local ones too, and seed is a hash of it. The name is for people.
	key, name string
	seed      uint64
	table     *Table
	index     int // of the table
	lookup    int // within the table
	tuple     *Tuple
	query     bool // the count is bounded or constant, unlike that of a table's entry
	row       int
	fields    []field.Elem
	count     field.Elem
}

// eachMessage visits the messages of n rows, which a machine has evaluated.
func (w *witness) eachMessage(table int, m *Machine, from, n int, visit func(*message)) {
	t := &w.Tables[table]
	msg := &message{f: w.Field, table: t, index: table}
	var columns [][]field.Elem
	for i, l := range t.Lookups {
		if msg.key, msg.name = "global:"+l.Bus, l.Bus; l.Kind == Local {
			msg.key, msg.name = fmt.Sprintf("local:%d:%d", table, i), t.Name
		}
		digest := blake3.Sum256([]byte(msg.key))
		msg.seed = binary.LittleEndian.Uint64(digest[:])
		msg.lookup = i
		for k, tp := range l.Tuples {
			msg.tuple = &l.Tuples[k]
			msg.query = tp.Weight > 0 || t.Nodes[tp.Count].Op == OpConst
			columns = columns[:0]
			for _, id := range tp.Fields {
				columns = append(columns, m.Pinned(id))
			}
			counts, flags := m.Pinned(tp.Count), []field.Elem(nil)
			if l.Kind == Exclusive {
				flags = m.Pinned(tp.Flag)
			}
			for r := range n {
				if msg.count = counts[r]; flags != nil {
					msg.count = w.Field.Mul(msg.count, flags[r])
				}
				if msg.count == 0 {
					continue
				}
				msg.row, msg.fields = from+r, msg.fields[:0]
				for _, column := range columns {
					msg.fields = append(msg.fields, column[r])
				}
				visit(msg)
			}
		}
	}
}

// busCounts counts messages exactly, by the key of their bus.
type busCounts map[string]*busCount

type busCount struct {
	seen map[string]int // message → place in list
	list []tally
}

// sides is a set of the two directions in which a message can occur.
type sides uint8

const (
	sent sides = 1 << iota
	received
	bothSides = sent | received
)

// sideOf reads a count above half of the modulus as a negative number.
func sideOf(f *field.Field, count field.Elem) sides {
	if f.Uint(count) > f.Modulus()/2 {
		return received
	}
	return sent
}

// tally adds up the occurrences of one message.
type tally struct {
	place  BalanceError
	query  bool   // the occurrence at that place is a query
	tuple  *Tuple // of that occurrence
	side   sides  // of that occurrence
	excess field.Elem
	sides  sides
}

// moveTo makes an occurrence the place that an error names.
func (t *tally) moveTo(m *message) {
	t.place = BalanceError{Bus: m.name, Message: t.place.Message, Table: m.table.Name, TableIndex: m.index, Lookup: m.lookup, Row: m.row}
	t.query = m.query
	t.tuple = m.tuple
	t.side = sideOf(m.f, m.count)
}

// suspicion ranks an unbalanced message by how likely its row has the wrong cell. A wrong value makes a message
// that the other side never has, whereas the rows that still have the right value are innocent.
func (t *tally) suspicion() int {
	switch {
	case t.sides == bothSides:
		return 0
	case !t.query:
		return 1
	case t.sides == received:
		return 2
	}
	return 3
}

// add counts a message, and returns its tally.
func (buses busCounts) add(m *message) *tally {
	b := buses[m.key]
	if b == nil {
		b = &busCount{seen: map[string]int{}}
		buses[m.key] = b
	}
	key := make([]byte, 0, field.WordBytes*len(m.fields))
	for _, v := range m.fields {
		key = field.AppendWord(key, v)
	}
	i, ok := b.seen[string(key)]
	if !ok {
		i = len(b.list)
		b.seen[string(key)] = i
		values := make([]field.Word, len(m.fields))
		for j, v := range m.fields {
			values[j] = m.f.Uint(v)
		}
		b.list = append(b.list, tally{place: BalanceError{Message: values}})
		b.list[i].moveTo(m)
	}
	t := &b.list[i]
	t.excess = m.f.Add(t.excess, m.count)
	t.sides |= sideOf(m.f, m.count)
	return t
}

// balance returns the most suspicious message of the first bus that is not balanced.
func (buses busCounts) balance(c *Circuit) error {
	first, second := buses.suspects(c)
	return imbalance(c, first, second)
}

// suspects returns the most suspicious message of the first bus that is not balanced, and that of the other side. Both may be nil.
func (buses busCounts) suspects(c *Circuit) (first, second *tally) {
	for _, key := range slices.Sorted(maps.Keys(buses)) {
		if first := buses[key].suspect(c, bothSides); first != nil {
			return first, buses[key].suspect(c, bothSides&^sideOf(c.Field, first.excess))
		}
	}
	return nil, nil
}

// imbalance returns the error that blames a message, or nil without a message.
func imbalance(c *Circuit, blamed, counterpart *tally) error {
	if blamed == nil {
		return nil
	}
	e := blamed.describe(c)
	if counterpart != nil {
		e.Counterpart = counterpart.describe(c)
	}
	return e
}

// suspect returns the most suspicious message with an excess on one of the given sides, or nil.
func (b *busCount) suspect(c *Circuit, among sides) (worst *tally) {
	for i := range b.list {
		t := &b.list[i]
		if t.excess != 0 && sideOf(c.Field, t.excess)&among != 0 && (worst == nil || t.suspicion() > worst.suspicion()) {
			worst = t
		}
	}
	return worst
}

// isFree reports whether the named occurrence has a bounded count, and a main column that no constraint reads.
func (t *tally) isFree(c *Circuit) bool {
	table := &c.Tables[t.place.TableIndex]
	constrained := table.reachable(table.Constraints)
	return t.tuple.Weight > 0 && slices.ContainsFunc(t.tuple.Fields, func(id NodeID) bool { return table.Nodes[id].Op == OpMain && !constrained[id] })
}

func (t *tally) describe(c *Circuit) *BalanceError {
	e := t.place
	e.Excess = c.Field.Uint(t.excess)
	e.SharedName = c.sharesName(e.TableIndex)
	return &e
}

// Locate sorts messages into so many buckets, and counts those of at most so many buckets of each kind exactly.
const (
	bucketCount    = 1 << 18
	countedBuckets = 16
)

// bucket returns the bucket of a message, and a weight that tells it from the others there.
func (m *message) bucket() (int, field.Elem) {
	h := m.seed
	for _, v := range m.fields {
		h = (h ^ uint64(v)) * 0x9e3779b97f4a7c15
		h ^= h >> 29
	}
	return int(h % bucketCount), m.f.FromUint(h/bucketCount%uint64(m.f.Modulus()-1) + 1)
}

// Locate is Check for traces that are known to have no proof, of any size, and with periodic
// columns. Its memory hardly grows with the traces, because it first adds the messages up by a
// hash, and then counts only some of those that can be unbalanced. Every error that it returns is
// true, but it can overlook an unbalanced bus, with a chance of at most about 2^-31. If stop is not nil,
// an error from stop ends the search.
func (c *Circuit) Locate(traces []matrix.Matrix, publics [][]field.Elem, periodic Periodic, stop func() error) error {
	w := &witness{Circuit: c, traces: traces, publics: publics, periodic: periodic, stop: stop}
	if err := w.checkShape(); err != nil {
		return err
	}
	sums := make([]field.Elem, bucketCount)
	excess := make([]field.Elem, bucketCount)
	occurs := make([]sides, bucketCount)
	err := w.walk(true, func(m *message) {
		i, weight := m.bucket()
		sums[i] = c.Field.Add(sums[i], c.Field.Mul(weight, m.count))
		excess[i] = c.Field.Add(excess[i], m.count)
		occurs[i] |= sideOf(c.Field, m.count)
	})
	if err != nil || slices.Max(sums) == 0 {
		return err
	}
	chosen, buses := map[int]bool{}, busCounts{}
	// Each kind has its own quota, so that many innocent messages cannot crowd out the suspicious messages.
	var taken [bothSides + 1][bothSides + 1]int
	err = w.walk(false, func(m *message) {
		i, _ := m.bucket()
		if sums[i] == 0 {
			return
		}
		ofKind := &taken[occurs[i]][sideOf(c.Field, excess[i])]
		if !chosen[i] && *ofKind < countedBuckets {
			chosen[i] = true
			*ofKind++
		}
		if !chosen[i] {
			return
		}
		t := buses.add(m)
		if t.query && !m.query { // Many rows can query an entry, but only its own row has its count.
			t.moveTo(m)
		}
	})
	if err != nil {
		return err
	}
	first, second := buses.suspects(c)
	// All constraints hold, so they vouch for the side of a permutation that they read.
	if second != nil && first.side != second.side && second.isFree(c) && !first.isFree(c) {
		first, second = second, first
	}
	return imbalance(c, first, second)
}
