package machine

import (
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
	"rpp-node/prover/poseidon2"
)

// The field of the machine, its extension, and the permutations of the node and sponge units.
var (
	Field  = gadget.Field
	Ext    = field.ExtOf(Field, Degree)
	perm24 = poseidon2.New(Field, SpongeCells*BlockLen)
)

// Sizes of the operands.
const (
	Degree      = 5                // coefficients of an extension element
	BlockLen    = gadget.DigestLen // elements of a cell
	RateCells   = 2                // cells that a sponge absorbs at a time
	SpongeCells = RateCells + 1    // cells of a sponge's state
	Rate        = RateCells * BlockLen
)

// Block is the content of a cell.
type Block = gadget.Digest

// BlockOf holds an extension element in a block.
func BlockOf(e field.E) (b Block) {
	copy(b[:], e[:])
	return b
}

// Cell is the address of a cell.
type Cell int32

// Zero is the cell that holds zeros. Idle lanes read it, and the first ALU operation writes it.
const Zero Cell = 0

// Memory holds the cells of one run, by address.
type Memory []Block

// Ext returns the extension element that a cell holds.
func (m Memory) Ext(c Cell) field.E { return field.E(m[c][:Degree]) }

// holds reports whether only the first n elements of a cell differ from zero.
func (m Memory) holds(c Cell, n int) bool {
	var rest field.Elem
	for _, v := range m[c][n:] {
		rest |= v
	}
	return rest == 0
}

// Mode says how a port uses the bus.
type Mode uint8

// The modes. The value of a port that is Off is the prover's choice.
const (
	Off Mode = iota
	Read
	Write
)

// Port connects an operand to a cell.
type Port struct {
	Cell Cell
	Mode Mode
}

// Code is a program: the operations of each unit. Their order does not matter to the table, except
// that the cell X of the first Pack operation must equal the public values.
type Code struct {
	ALU    []ALU
	Pack   []Pack
	Node   []Node
	Sponge []Sponge
	Dot    []Dot
	Cells  int // the number of addresses in use
}

// ALU demands Out = Product·A·B + OfA·A + OfC·C + Constant in the extension. An operation that reads
// Out is an assertion. An operation that writes A introduces a value that the prover chooses.
type ALU struct {
	A, Out                      Port
	B, C                        Cell
	Product, OfA, OfC, Constant field.Elem
}

// Execute carries the operation out, and reports whether the table accepts it.
func (o *ALU) Execute(m Memory) bool {
	if o.A.Mode == Write {
		m[o.A.Cell] = BlockOf(m.Ext(o.A.Cell))
	}
	a := m.Ext(o.A.Cell)
	r := Ext.AddBase(Ext.Add(Ext.MulBase(a, o.OfA), Ext.MulBase(m.Ext(o.C), o.OfC)), o.Constant)
	if o.Product != 0 {
		r = Ext.Add(r, Ext.MulBase(Ext.Mul(a, m.Ext(o.B)), o.Product))
	}
	if o.Out.Mode == Write {
		m[o.Out.Cell] = BlockOf(r)
	}
	return m[o.Out.Cell] == BlockOf(r) && m.holds(o.A.Cell, Degree) && m.holds(o.B, Degree) && m.holds(o.C, Degree)
}

// Role says what a Pack operation does with a list of cells that are chosen by an index.
type Role uint8

// The roles.
const (
	NoList Role = iota
	Offer       // X is the entry at the index
	Ask         // X must equal the entry at the index
)

// Pack relates the cell X to the cells of its single elements, in either direction. It can also
// offer X as an entry of a list, or look X up in a list. The program must keep the index below the
// length of the list.
type Pack struct {
	X     Port
	Parts [BlockLen]Port

	Role    Role
	Index   Cell
	First   uint32 // the place of the list's first entry among the entries of all lists
	Entries []Cell // of the list; only with Ask
}

// Execute carries the operation out, and reports whether the table accepts it. If X is written, its
// elements that no part supplies are the prover's choice, and stay as they are in the memory.
func (o *Pack) Execute(m Memory) bool {
	x, ok := &m[o.X.Cell], true
	for i, p := range o.Parts {
		switch p.Mode {
		case Write:
			m[p.Cell] = Block{x[i]}
		case Read:
			if o.X.Mode == Write {
				x[i] = m[p.Cell][0]
			}
			ok = ok && m[p.Cell] == Block{x[i]}
		}
	}
	if o.Role == Ask {
		i := Field.Uint(m[o.Index][0])
		ok = ok && m.holds(o.Index, 1) && i < uint32(len(o.Entries)) && m[o.Entries[i]] == *x
	}
	return ok
}

// Node is one level of a Merkle path: Out is the node over Current and Sibling, which are exchanged
// if Bit is 1. Sibling may be read from the bus only if Bit is Zero.
type Node struct {
	Current, Bit, Out Cell
	Sibling           Port
}

func (o *Node) children(m Memory) (left, right Block) {
	if m[o.Bit][0] != 0 {
		return m[o.Sibling.Cell], m[o.Current]
	}
	return m[o.Current], m[o.Sibling.Cell]
}

// Execute carries the operation out, and reports whether the table accepts it.
func (o *Node) Execute(m Memory) bool {
	m[o.Out] = gadget.Node(o.children(m))
	return m[o.Bit] == Block{} || m[o.Bit] == Block{Field.One()}
}

// Sponge is the Poseidon2 permutation of width 24. Length is first added to the first element of
// the capacity, as the transcript does. An input that is written is the prover's choice.
type Sponge struct {
	In     [SpongeCells]Port
	Out    [SpongeCells]Cell
	Length field.Elem
}

func (o *Sponge) input(m Memory, state []field.Elem) {
	for i, p := range o.In {
		copy(state[i*BlockLen:], m[p.Cell][:])
	}
	state[Rate] = Field.Add(state[Rate], o.Length)
}

// Execute carries the operation out. The table accepts it with any input.
func (o *Sponge) Execute(m Memory) bool {
	var state [SpongeCells * BlockLen]field.Elem
	o.input(m, state[:])
	perm24.PermuteOne(state[:])
	for i, c := range o.Out {
		m[c] = Block(state[i*BlockLen:])
	}
	return true
}

// Dot computes Out = Sum·α^16 + Σ v_j·α^j over those of the 16 elements v_j whose bit is set in Mask.
type Dot struct {
	Values          [RateCells]Cell
	Alpha, Sum, Out Cell
	Mask            uint16
}

// fill writes the main columns of the operation, the last of which are the result.
func (o *Dot) fill(m Memory, row []field.Elem) {
	for i, c := range o.Values {
		copy(row[i*BlockLen:], m[c][:])
	}
	powers := [dotTerms + 1]field.E{Ext.One(), m.Ext(o.Alpha)}
	for i := 1; i <= dotTerms; i++ {
		if i > 1 {
			powers[i] = Ext.Mul(powers[i-1], powers[1])
		}
		copy(row[dotPowers+(i-1)*Degree:], powers[i][:])
	}
	sum := m.Ext(o.Sum)
	copy(row[dotSums:], sum[:])
	for step := range dotSteps {
		sum = Ext.Mul(sum, powers[dotTerms])
		for t := range dotTerms {
			if j := dotElement(step, t); o.Mask>>j&1 == 1 {
				sum = Ext.Add(sum, Ext.MulBase(powers[t], row[j]))
			}
		}
		copy(row[dotSums+(step+1)*Degree:], sum[:])
	}
}

// Execute carries the operation out, and reports whether the table accepts it.
func (o *Dot) Execute(m Memory) bool {
	var row [dotWidth]field.Elem
	o.fill(m, row[:])
	m[o.Out] = BlockOf(field.E(row[dotWidth-Degree:]))
	return m.holds(o.Alpha, Degree) && m.holds(o.Sum, Degree)
}
