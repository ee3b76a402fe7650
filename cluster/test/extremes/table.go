package extremes

import (
	"fmt"
	"strings"

	"rpp-node/prover/air"
	"rpp-node/prover/usercircuit/registered"
)

// The forms of a table's graph.
const (
	chain     = iota // each node reads the previous node
	scattered        // each node reads random earlier nodes, which defeats the processor's caches
	constants        // like scattered, but all nodes can be folded
	graphs
)

// table has the sizes of a table.
type table struct {
	nameBytes, width, prepWidth, periodic int
	logRows, logChunks                    int
	nodes, constraints, graph             int
	lookups, messages, fields             int // messages of each lookup, and fields of each message
}

func (t table) valuesBytes(s scheme) int64 {
	if t.prepWidth == 0 {
		return 0
	}
	return int64(s.wordBytes()) * int64(t.prepWidth+s.salt<<(s.logBlowup+s.logMasking())) << t.logRows
}

// addLookups gives each of so many tables as many lookups as its bytes and the limit on operations allow.
func (t *table) addLookups(d dice, s scheme, tables, bytes int) {
	const lookupBytes, messageBytes, busBytes = 16, 12, 8
	t.lookups, t.messages, t.fields = d.extreme(1, registered.MaxLookups/tables), d.extreme(1, 1<<15), d.extreme(0, 1<<16)
	fits := func() bool {
		message := 16*s.degree*s.degree + 64 + 4*s.degree*t.fields
		operations := 2*t.nodes + t.constraints + 2*s.degree*(max(t.fields, 1)+tables*t.lookups) + t.lookups*t.messages*message
		return operations <= registered.MaxOperations/tables && t.lookups*(lookupBytes+busBytes+t.messages*(messageBytes+4*t.fields)) <= bytes
	}
	for order := d.Perm(3); !fits(); {
		switch size := []*int{&t.lookups, &t.messages, &t.fields}[order[0]]; {
		case *size > 1:
			*size = *size * 3 / 4
		case len(order) > 1:
			order = order[1:]
		default:
			t.lookups = 0
			return
		}
	}
}

func (t table) encode(b []byte, d dice) []byte {
	prepLogRows := t.logRows * min(t.prepWidth, 1)
	const opensNextRows = 3
	b = append(words(b, t.nameBytes), strings.Repeat("t", t.nameBytes)...)
	b = words(b, t.width, 0, t.periodic, t.prepWidth, prepLogRows, opensNextRows, t.logChunks, t.nodes)
	if t.graph == constants {
		b = words(b, int(air.OpConst), 3, 0)
	} else {
		b = words(b, int(air.OpMain), 0, 0)
	}
	for n := 1; n < t.nodes; n++ {
		op, left, right := air.OpAdd, n-1, 0
		if t.graph != chain {
			left, right = d.IntN(n), d.IntN(n)
		}
		if t.graph == constants && d.oneIn(2) {
			op = air.OpMul
		}
		b = words(b, int(op), left, right)
	}
	b = t.nodeIDs(b, d, t.constraints)
	b = words(b, t.lookups)
	for i := range t.lookups {
		kind, bus := pick(d, air.Local, air.Global, air.Exclusive), ""
		if kind != air.Local {
			bus = fmt.Sprint(i)
		}
		b = words(append(words(b, int(kind), len(bus)), bus...), 0, t.messages)
		for range t.messages {
			b = t.nodeIDs(words(b, 0, d.IntN(t.nodes)), d, t.fields)
		}
	}
	return b
}

func (t table) nodeIDs(b []byte, d dice, count int) []byte {
	b = words(b, count)
	for range count {
		b = words(b, d.IntN(t.nodes))
	}
	return b
}
