package lookup

import (
	"slices"

	"rpp-node/prover/air"
)

// bus is a named bus, without the messages whose count is always 0.
type bus struct {
	name     string
	messages []busMessage // in the order of the tables
	// isFree says for each field whether all messages have a main column there that nothing else reads.
	isFree []bool
	// leastUnread is the least number of fields of a message that have a main column which nothing but a flag reads.
	leastUnread int
}

// busMessage is a message that a table has on each of its rows.
type busMessage struct {
	table  int
	fields []air.NodeID
	// factors has the count, and the flag of an exclusive lookup.
	factors []air.NodeID
}

// freeFields returns the longest run of adjacent free fields.
func (b *bus) freeFields() (first, count int) {
	length := 0
	for k, isFree := range b.isFree {
		length++
		if !isFree {
			length = 0
		}
		if length > count {
			first, count = k+1-length, length
		}
	}
	return first, count
}

// blinds reports whether the bus is a blinding bus for an extension of that degree.
func (b *bus) blinds(degree int) bool {
	_, count := b.freeFields()
	return count >= degree
}

// describeBuses returns the named buses in the order of their first lookups.
func describeBuses(c *air.Circuit) (buses []*bus) {
	named := map[string]*bus{}
	for i := range c.Tables {
		t := &c.Tables[i]
		if len(t.Lookups) == 0 {
			continue
		}
		readers, isFlag := columnReaders(t)
		zero := zeroNodes(t)
		for _, l := range t.Lookups {
			if l.Kind == air.Local {
				continue
			}
			for _, tuple := range l.Tuples {
				message := busMessage{table: i, fields: tuple.Fields, factors: []air.NodeID{tuple.Count}}
				if l.Kind == air.Exclusive {
					message.factors = append(message.factors, tuple.Flag)
				}
				if slices.ContainsFunc(message.factors, func(id air.NodeID) bool { return zero[id] }) {
					continue
				}
				b := named[l.Bus]
				if b == nil {
					b = &bus{name: l.Bus, isFree: slices.Repeat([]bool{true}, len(tuple.Fields)), leastUnread: len(tuple.Fields)}
					named[l.Bus], buses = b, append(buses, b)
				}
				b.add(t, message, readers, isFlag)
			}
		}
	}
	return buses
}

func (b *bus) add(t *air.Table, message busMessage, readers []int, isFlag []bool) {
	b.messages = append(b.messages, message)
	if len(message.fields) != len(b.isFree) { // Validation refuses such a bus.
		b.isFree = nil
	}
	unread := 0
	for k := range b.isFree {
		n := t.Nodes[message.fields[k]]
		isUnread := n.Op == air.OpMain && readers[n.B] == 1
		if isUnread {
			unread++
		}
		b.isFree[k] = b.isFree[k] && isUnread && !isFlag[n.B]
	}
	b.leastUnread = min(b.leastUnread, unread)
}

// zeroNodes reports for each node whether its form shows that it is 0.
func zeroNodes(t *air.Table) []bool {
	zero := make([]bool, len(t.Nodes))
	for id, n := range t.Nodes {
		switch n.Op {
		case air.OpConst:
			zero[id] = n.Value == 0
		case air.OpNeg:
			zero[id] = zero[n.A]
		case air.OpMul:
			zero[id] = zero[n.A] || zero[n.B]
		case air.OpAdd:
			zero[id] = zero[n.A] && zero[n.B]
		case air.OpSub:
			zero[id] = zero[n.A] && zero[n.B] || n.A == n.B
		}
	}
	return zero
}

// columnReaders counts, for each main column, the operations, constraints, counts and fields that read it. isFlag says
// whether the column is also the flag of an exclusive lookup.
func columnReaders(t *air.Table) (readers []int, isFlag []bool) {
	readers, isFlag = make([]int, t.Width), make([]bool, t.Width)
	read := func(ids ...air.NodeID) {
		for _, id := range ids {
			if n := t.Nodes[id]; n.Op == air.OpMain {
				readers[n.B]++
			}
		}
	}
	for _, n := range t.Nodes {
		if n.Op == air.OpNeg {
			read(air.NodeID(n.A))
		} else if !n.Op.Leaf() {
			read(air.NodeID(n.A), air.NodeID(n.B))
		}
	}
	read(t.Constraints...)
	for _, l := range t.Lookups {
		for _, message := range l.Tuples {
			read(message.Count)
			read(message.Fields...)
			if l.Kind == air.Exclusive && t.Nodes[message.Flag].Op == air.OpMain {
				isFlag[t.Nodes[message.Flag].B] = true
			}
		}
	}
	return readers, isFlag
}
