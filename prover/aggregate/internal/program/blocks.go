package program

import (
	"rpp-node/prover/aggregate/internal/machine"
	"rpp-node/prover/field"
)

// Take puts the first n elements of advice into a cell, whose other elements are zero.
func (b *Builder) Take(a Advice, n int) Cell {
	b.scatter(write(a.cell), n)
	return a.cell
}

// TakeExt puts advice into a cell as an extension element.
func (b *Builder) TakeExt(a Advice) Value { return Of(b.Take(a, machine.Degree)) }

func (b *Builder) scatter(x machine.Port, n int) {
	o, parts := machine.Pack{X: x}, make([]Cell, machine.BlockLen)
	for i := range parts {
		if o.Parts[i] = read(machine.Zero); i < n {
			parts[i] = b.cell()
			o.Parts[i] = write(parts[i])
		}
	}
	b.parts[x.Cell] = parts
	b.emitPack(o)
}

// Split returns the eight elements of a cell, each in a cell of its own.
func (b *Builder) Split(c Cell) []Cell {
	if b.parts[c] == nil {
		b.scatter(read(c), machine.BlockLen)
	}
	return b.parts[c]
}

// Elements is Split as values.
func (b *Builder) Elements(c Cell) []Value {
	values := make([]Value, machine.BlockLen)
	for i, part := range b.Split(c) {
		values[i] = Of(part)
	}
	return values
}

// Gather puts up to eight cells, which must hold base elements, into one. The rest is zero.
func (b *Builder) Gather(parts ...Cell) Cell {
	padded := make([]Cell, machine.BlockLen)
	copy(padded[:len(parts)], parts)
	return b.overlay(b.cell(), 0, padded)
}

// GatherValues is Gather for values.
func (b *Builder) GatherValues(values ...Value) Cell {
	parts := make([]Cell, len(values))
	for i, v := range values {
		parts[i] = b.Store(v)
	}
	return b.Gather(parts...)
}

// ConstantBlock returns a cell with the same content in every run.
func (b *Builder) ConstantBlock(block Block) Cell {
	var values [machine.BlockLen]Value
	for i, k := range block {
		values[i] = Constant(k)
	}
	return b.GatherValues(values[:]...)
}

// overlay writes x. Its first elements are left to the prover, and the others are the parts from
// that place on.
func (b *Builder) overlay(x Cell, free int, parts []Cell) Cell {
	o := machine.Pack{X: write(x)}
	for i := free; i < machine.BlockLen; i++ {
		o.Parts[i] = read(parts[i])
	}
	b.emitPack(o)
	return x
}

// AssertSame demands that two cells hold the same eight elements.
func (b *Builder) AssertSame(x, y Cell) {
	o := machine.Pack{X: read(x)}
	for i, part := range b.Split(y) {
		o.Parts[i] = read(part)
	}
	b.emitPack(o)
}

// List is a list of 2^n cells, of which n bits choose one.
type List struct {
	first   uint32
	entries []Cell
}

// List offers cells for AssertEntry.
func (b *Builder) List(entries []Cell) List {
	l := List{b.entries, entries}
	b.entries += uint32(len(entries))
	for i, c := range entries {
		b.emitPack(machine.Pack{X: read(c), Role: machine.Offer, Index: b.Store(Integer(i)), First: l.first})
	}
	return l
}

// AssertEntry demands that a cell equals the entry whose index has the given bits.
func (b *Builder) AssertEntry(l List, bits []Value, c Cell) {
	if len(l.entries) != 1<<len(bits) {
		panic("program: the index does not fit the list") // it could reach into another list
	}
	b.emitPack(machine.Pack{X: read(c), Role: machine.Ask, Index: b.Store(b.FromBits(bits)), First: l.first, Entries: l.entries})
}

func (b *Builder) node(o machine.Node) Cell {
	o.Out = b.cell()
	emit(b, machine.UnitNode, &b.code.Node, o)
	return o.Out
}

// Parent returns the Merkle node over two cells.
func (b *Builder) Parent(left, right Cell) Cell {
	return b.node(machine.Node{Current: left, Sibling: read(right)})
}

// Climb returns the Merkle node over a cell and its sibling. The bit is 1 if the cell is on the right.
func (b *Builder) Climb(current Cell, bit Value, sibling Advice) Cell {
	return b.node(machine.Node{Current: current, Bit: b.Store(bit), Sibling: machine.Port{Cell: sibling.cell}})
}

// State is the state of a sponge: the rate, and then the capacity. The zero value holds zeros.
type State [machine.SpongeCells]Cell

// Permute adds length to the first element of the capacity, and permutes the state.
func (b *Builder) Permute(s State, length int) State {
	return b.permute([...]machine.Port{read(s[0]), read(s[1]), read(s[2])}, base.FromUint(uint64(length)))
}

func (b *Builder) permute(in [machine.SpongeCells]machine.Port, length field.Elem) (out State) {
	for i := range out {
		out[i] = b.cell()
	}
	emit(b, machine.UnitSponge, &b.code.Sponge, machine.Sponge{In: in, Out: out, Length: length})
	return out
}

// Row is a row of base elements that has been hashed as a leaf of a Merkle tree.
type Row struct {
	Digest Cell
	rates  [][machine.RateCells]Cell
}

// hash is the sponge of Merkle leaves over n elements. The function block supplies block i, which
// has size elements; the rest of that block must stay as it is in the cell old.
func (b *Builder) hash(n int, block func(i, size int, old Cell) machine.Port) (r Row) {
	var s State
	for at := 0; at < n; at += machine.Rate {
		in := [...]machine.Port{read(s[0]), read(s[1]), read(s[2])}
		for half := range machine.RateCells {
			if from := at + half*machine.BlockLen; from < n {
				in[half] = block(from/machine.BlockLen, min(n-from, machine.BlockLen), s[half])
			}
		}
		r.rates = append(r.rates, [...]Cell{in[0].Cell, in[1].Cell})
		s = b.permute(in, 0)
	}
	r.Digest = s[0]
	return r
}

// HashAdvice hashes the first n elements of the advice.
func (b *Builder) HashAdvice(blocks []Advice, n int) Row {
	return b.hash(n, func(i, size int, old Cell) machine.Port {
		if size == machine.BlockLen {
			return write(blocks[i].cell)
		}
		return read(b.overlay(blocks[i].cell, size, b.Split(old)))
	})
}

// HashElements hashes cells that each hold one base element.
func (b *Builder) HashElements(elements []Cell) Cell {
	return b.hash(len(elements), func(i, size int, old Cell) machine.Port {
		parts := make([]Cell, machine.BlockLen)
		if size < machine.BlockLen {
			copy(parts, b.Split(old))
		}
		copy(parts, elements[i*machine.BlockLen:][:size])
		return read(b.Gather(parts...))
	}).Digest
}

// HashBlocks hashes whole cells.
func (b *Builder) HashBlocks(blocks []Cell) Cell {
	return b.hash(len(blocks)*machine.BlockLen, func(i, _ int, _ Cell) machine.Port { return read(blocks[i]) }).Digest
}

// Weigh returns Σ α^(j - start)·row[j] for j from from up to, but not including, to. The place start
// is from, rounded down to a multiple of machine.Rate.
func (b *Builder) Weigh(r Row, from, to int, alpha Value) Value {
	sum := machine.Zero
	for i := (to - 1) / machine.Rate; i >= from/machine.Rate; i-- {
		o := machine.Dot{Values: r.rates[i], Alpha: b.Store(alpha), Sum: sum, Out: b.cell()}
		for j := max(from, i*machine.Rate); j < min(to, (i+1)*machine.Rate); j++ {
			o.Mask |= 1 << (j % machine.Rate)
		}
		emit(b, machine.UnitDot, &b.code.Dot, o)
		sum = o.Out
	}
	return Of(sum)
}
