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
		for _, tp := range l.Tuples {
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
	seen  map[string]int // message → place in list
	list  []BalanceError
	count []field.Elem
}

func (buses busCounts) add(m *message) {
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
		b.list = append(b.list, BalanceError{Bus: m.name, Message: values, Table: m.table.Name, TableIndex: m.index, Row: m.row})
		b.count = append(b.count, 0)
	}
	b.count[i] = m.f.Add(b.count[i], m.count)
}

// balance returns the first unbalanced message of the first bus that has one.
func (buses busCounts) balance(c *Circuit) error {
	for _, key := range slices.Sorted(maps.Keys(buses)) {
		b := buses[key]
		if i := slices.IndexFunc(b.count, func(k field.Elem) bool { return k != 0 }); i >= 0 {
			e := b.list[i]
			e.Excess, e.SharedName = c.Field.Uint(b.count[i]), c.sharesName(e.TableIndex)
			return &e
		}
	}
	return nil
}

// Locate sorts messages into so many buckets, and counts those of at most so many exactly.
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
	err := w.walk(true, func(m *message) {
		i, weight := m.bucket()
		sums[i] = c.Field.Add(sums[i], c.Field.Mul(weight, m.count))
	})
	if err != nil || slices.Max(sums) == 0 {
		return err
	}
	chosen, buses := map[int]bool{}, busCounts{}
	err = w.walk(false, func(m *message) {
		i, _ := m.bucket()
		if sums[i] != 0 && (chosen[i] || len(chosen) < countedBuckets) {
			chosen[i] = true
			buses.add(m)
		}
	})
	if err != nil {
		return err
	}
	return buses.balance(c)
}
