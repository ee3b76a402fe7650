package lint

import (
	"encoding/binary"
	"fmt"
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
)

// node is the position of a node in a table's graph.
type node = int32

// leaves is the set of the kinds of leaves on which a node depends. It is empty for a constant.
type leaves uint8

const (
	// A cell is a main cell, a public value, or a preprocessed or periodic value that is unknown.
	cellLeaves leaves = 1 << iota
	// Listed values are those of the known preprocessed and periodic columns.
	listedLeaves
	selectorLeaves
)

// table is a table under examination. Its list of nodes is its own, and grows.
type table struct {
	air.Table
	f            *field.Field
	position     int
	preprocessed []byte         // empty if the values are unknown
	periodic     [][]field.Elem // nil, or with nil for an unknown column
	// rows is the height of the preprocessed columns. Without them, it is a height that has every kind of row.
	rows     int
	ownNodes int // the nodes of the definition, which come first
	work     *budget
	leaves   []leaves // by node
	derived  map[air.Node]node
	messages []*message
	// reported marks the constraints that already have a finding.
	reported             []bool
	hasSelectorInMessage bool

	// The remaining fields are filled on demand.
	cellsByNode  map[node][]cell
	visited      []node // by node: one more than the last expression in which cellsOf has seen it
	uses         *uses
	facts        []facts // by node
	index        *index
	bodies       *bodies
	selectedBits map[node]bool
	typicalRows  map[string][]int
}

func newTable(c *air.Circuit, position int, preprocessed []byte, periodic [][]field.Elem, work *budget) *table {
	t := &table{
		Table: c.Tables[position], f: c.Field, position: position, preprocessed: preprocessed, periodic: periodic, work: work,
		derived: map[air.Node]node{}, cellsByNode: map[node][]cell{}, typicalRows: map[string][]int{}, selectedBits: map[node]bool{},
	}
	t.Nodes = slices.Clip(t.Nodes)
	t.ownNodes = len(t.Nodes)
	t.rows = rowsOf(&t.Table, periodic)
	t.leaves = make([]leaves, 0, len(t.Nodes))
	for _, n := range t.Nodes {
		t.leaves = append(t.leaves, t.leavesOf(n))
	}
	return t
}

func rowsOf(t *air.Table, periodic [][]field.Elem) int {
	if t.PrepWidth > 0 {
		return t.PrepHeight()
	}
	rows := 8
	for _, column := range periodic {
		rows = max(rows, 4*len(column))
	}
	return rows
}

func (t *table) leavesOf(n air.Node) leaves {
	switch n.Op {
	case air.OpConst:
		return 0
	case air.OpFirst, air.OpLast, air.OpTrans:
		return selectorLeaves
	case air.OpNeg:
		return t.leaves[n.A]
	case air.OpAdd, air.OpSub, air.OpMul:
		return t.leaves[n.A] | t.leaves[n.B]
	}
	if n.Op == air.OpPrep && len(t.preprocessed) > 0 || n.Op == air.OpPeriodic && t.periodic != nil && t.periodic[n.A] != nil {
		return listedLeaves
	}
	return cellLeaves
}

// isFixed reports whether the number of a row decides the value of a node.
func (t *table) isFixed(id node) bool { return t.leaves[id]&cellLeaves == 0 }

func (t *table) add(n air.Node) node {
	t.Nodes = append(t.Nodes, n)
	t.leaves = append(t.leaves, t.leavesOf(n))
	return node(len(t.Nodes) - 1)
}

// intern is like add, but returns the same position for equal nodes.
func (t *table) intern(n air.Node) node {
	id, known := t.derived[n]
	if !known {
		id = t.add(n)
		t.derived[n] = id
	}
	return id
}

func (t *table) derive(op air.Op, a, b node) node { return t.intern(air.Node{Op: op, A: a, B: b}) }

func (t *table) constant(value field.Elem) node {
	return t.intern(air.Node{Op: air.OpConst, Value: value})
}

func (t *table) at(part Part, index int) Place {
	return Place{Table: t.position, Part: part, Index: index}
}

// operands returns the operands of a node that is no leaf. Both are the same for a negation.
func operands(n air.Node) (a, b node) {
	if n.Op == air.OpNeg {
		return n.A, n.A
	}
	return n.A, n.B
}

func (t *table) apply(op air.Op, a, b field.Elem) field.Elem {
	switch op {
	case air.OpAdd:
		return t.f.Add(a, b)
	case air.OpSub:
		return t.f.Sub(a, b)
	case air.OpMul:
		return t.f.Mul(a, b)
	}
	return t.f.Neg(a)
}

// fixedValue returns the value of a fixed leaf on a row, whose number wraps around. A selector has an arbitrary
// value on its own rows, as it has in a proof.
func (t *table) fixedValue(n air.Node, row int) field.Elem {
	last := t.rows - 1
	row &= last
	switch {
	case n.Op == air.OpConst:
		return n.Value
	case n.Op == air.OpPrep:
		return t.preprocessedValue((row+int(n.A))&last, int(n.B))
	case n.Op == air.OpPeriodic:
		column := t.periodic[n.A]
		return column[row%len(column)]
	case n.Op == air.OpFirst && row == 0, n.Op == air.OpLast && row == last, n.Op == air.OpTrans && row != last:
		return t.noise(n, 0)
	}
	return 0
}

func (t *table) preprocessedValue(row, column int) field.Elem {
	bytes := t.preprocessed[field.WordBytes*(row*t.PrepWidth+column):]
	word := uint64(binary.LittleEndian.Uint32(bytes))
	if field.WordBytes == 8 {
		word = binary.LittleEndian.Uint64(bytes)
	}
	if word >= uint64(t.f.Modulus()) { // Nothing has checked the values of a mapped file.
		return t.f.One()
	}
	return field.Elem(word)
}

// noise returns a pseudo-random element for a leaf, which is not zero.
func (t *table) noise(n air.Node, trial int) field.Elem {
	x := mix(mix(uint64(trial)<<8|uint64(n.Op)) ^ (uint64(n.A)<<32 | uint64(n.B)))
	return field.Elem(1 + x%(uint64(t.f.Modulus())-1))
}

// mix is the step of SplitMix64.
func mix(x uint64) uint64 {
	x += 0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// integer returns the integer of the least magnitude that an element stands for.
func (t *table) integer(e field.Elem) int64 {
	value, p := uint64(t.f.Uint(e)), uint64(t.f.Modulus())
	if value > p/2 {
		return -int64(p - value)
	}
	return int64(value)
}

func (t *table) describeRow(row int) string {
	switch {
	case row == 0:
		return "the first row"
	case row == t.rows-1:
		return "the last row"
	}
	return fmt.Sprintf("row %d", row)
}
