package definition

import (
	"encoding/binary"
	"math"
	"math/bits"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
)

// The flags of a table.
const (
	opensMainNext = 1 << iota
	opensPrepNext
)

// The fewest bytes that the items of a table's lists take.
const (
	tableBytes   = 11 * numberBytes
	nodeBytes    = 3 * numberBytes
	lookupBytes  = 4 * numberBytes
	messageBytes = 3 * numberBytes
)

// operands is how many of a node's two numbers an operation uses.
var operands = [...]int{
	air.OpConst: 1, air.OpMain: 2, air.OpPrep: 2, air.OpPublic: 1, air.OpPeriodic: 1,
	air.OpAdd: 2, air.OpSub: 2, air.OpMul: 2, air.OpNeg: 1,
}

// tablesBytes is the size of the encoded tables.
func tablesBytes(c *air.Circuit) (n int) {
	for i := range c.Tables {
		t := &c.Tables[i]
		n += tableBytes + len(t.Name) + nodeBytes*len(t.Nodes) + numberBytes*len(t.Constraints) + lookupBytes*len(t.Lookups)
		for _, l := range t.Lookups {
			n += len(l.Bus)
			for _, message := range l.Tuples {
				n += messageBytes + numberBytes*len(message.Fields)
			}
		}
	}
	return n
}

func (w *writer) table(t *air.Table) {
	flags, prepLogHeight := 0, 0
	if t.MainNext {
		flags |= opensMainNext
	}
	if t.PrepNext {
		flags |= opensPrepNext
	}
	if t.PrepWidth > 0 {
		prepLogHeight = bits.Len(uint(t.PrepHeight())) - 1
	}
	w.bytes([]byte(t.Name))
	w.words(t.Width, t.Publics, t.Periodic, t.PrepWidth, prepLogHeight, flags, t.LogChunks, len(t.Nodes))
	for _, n := range t.Nodes {
		numbers := [2]int{int(n.A), int(n.B)}
		if clear(numbers[operands[n.Op]:]); n.Op == air.OpConst {
			numbers = [2]int{int(uint32(n.Value)), int(uint64(n.Value) >> 32)}
		}
		w.words(int(n.Op), numbers[0], numbers[1])
	}
	w.nodeIDs(t.Constraints)
	w.words(len(t.Lookups))
	for i := range t.Lookups {
		w.lookup(&t.Lookups[i])
	}
}

func (w *writer) nodeIDs(ids []air.NodeID) {
	w.words(len(ids))
	for _, id := range ids {
		w.words(int(id))
	}
}

func (w *writer) lookup(l *air.Lookup) {
	column := lookup.Column{Exclusive: l.Kind == air.Exclusive, Tuples: l.Tuples}
	w.words(int(l.Kind))
	w.bytes([]byte(l.Bus))
	w.words(int(min(column.Weight(), math.MaxUint32)), len(l.Tuples))
	for _, message := range l.Tuples {
		if !column.Exclusive {
			message.Flag = 0
		}
		w.words(int(message.Flag), int(message.Count))
		w.nodeIDs(message.Fields)
	}
}

// table reads a table. air.Circuit.Validate checks that its parts fit together.
func (r *reader) table(index int, limits *air.Limits) air.Table {
	t := air.Table{Name: r.name("the name of a table"), Packed: true, MaxDegree: air.NoDegreeHint}
	t.Width = r.number("the main columns", limits.Width)
	t.Publics = r.number("the public values", limits.Publics)
	t.Periodic = r.number("the periodic columns", limits.Width)
	t.PrepWidth = r.number("the preprocessed columns", limits.Width)
	t.PrepLogHeight = r.number("the log height of the preprocessed columns", limits.LogHeight)
	if t.PrepWidth == 0 && t.PrepLogHeight != 0 {
		r.fail(ErrFile, "table %d (%q) has a preprocessed height, but no preprocessed columns", index, t.Name)
	}
	flags := r.choice("the flags of a table", opensMainNext|opensPrepNext)
	t.MainNext, t.PrepNext = flags&opensMainNext != 0, flags&opensPrepNext != 0
	t.LogChunks = r.number("the log of the quotient chunks", limits.LogHeight)
	t.Nodes = make([]air.Node, r.count("the nodes", limits.Nodes, nodeBytes))
	r.nodes(t.Nodes)
	t.Constraints = r.nodeIDs("the constraints", limits.Constraints)
	for range r.count("the lookup columns", limits.Lookups, lookupBytes) {
		t.Lookups = append(t.Lookups, r.lookup(limits))
	}
	return t
}

// nodes fills a list whose bytes are known to be there. A definition may have millions of nodes, so the common nodes take a
// short path. All other nodes, and so all errors, are left to node.
func (r *reader) nodes(list []air.Node) {
	for i := 0; i < len(list) && r.err == nil; i++ {
		le, b := binary.LittleEndian, r.rest[:nodeBytes]
		op, left, right := le.Uint32(b), le.Uint32(b[numberBytes:]), le.Uint32(b[2*numberBytes:])
		if op < uint32(len(operands)) && operands[op] == 2 && left|right <= math.MaxInt32 {
			list[i], r.rest = air.Node{Op: air.Op(op), A: int32(left), B: int32(right)}, r.rest[nodeBytes:]
		} else {
			list[i] = r.node()
		}
	}
}

func (r *reader) node() air.Node {
	n := air.Node{Op: air.Op(r.choice("the operation of a node", len(operands)-1))}
	if n.Op == air.OpConst && field.WordBytes > numberBytes { // air.Circuit.Validate compares it with the modulus
		low := uint64(r.word("a constant"))
		n.Value = field.Elem(low | uint64(r.word("a constant"))<<32)
		return n
	}
	var numbers [2]int
	for i := range numbers {
		last := 0
		if i < operands[n.Op] {
			last = math.MaxInt32
		}
		numbers[i] = r.choice("an operand of a node", last)
	}
	if n.Op == air.OpConst {
		n.Value = field.Elem(numbers[0])
	} else {
		n.A, n.B = int32(numbers[0]), int32(numbers[1])
	}
	return n
}

func (r *reader) nodeID(what string) air.NodeID { return air.NodeID(r.choice(what, math.MaxInt32)) }

func (r *reader) nodeIDs(what string, most int) []air.NodeID {
	ids := make([]air.NodeID, r.count(what, most, numberBytes))
	for i := range ids {
		ids[i] = r.nodeID(what)
	}
	return ids
}

func (r *reader) lookup(limits *air.Limits) air.Lookup {
	l := air.Lookup{Kind: air.LookupKind(r.choice("the kind of a lookup", int(air.Exclusive)))}
	l.Bus = r.name("the name of a bus")
	weight := r.word("the weight of a lookup")
	l.Tuples = make([]air.Tuple, r.count("the messages of a lookup", limits.Tuples, messageBytes))
	for i := range l.Tuples {
		message := &l.Tuples[i]
		if message.Flag = r.nodeID("the flag of a message"); message.Flag != 0 && l.Kind != air.Exclusive {
			r.fail(ErrFile, "a message has a flag, but its lookup is not exclusive")
		}
		message.Count = r.nodeID("the count of a message")
		message.Fields = r.nodeIDs("the fields of a message", limits.TupleWidth)
		// The file has one weight for the column. The first message carries all of it.
		message.Weight, weight = weight, 0
	}
	return l
}
