package program

import (
	"rpp-node/prover/aggregate/internal/machine"
	"rpp-node/prover/field"
)

// Value is the extension element Factor·Cell + Offset, so that constants and multiples need no
// operation. A constant has the cell machine.Zero and the factor 0. The zero value is zero.
type Value struct {
	Cell           Cell
	Factor, Offset field.Elem
}

// Of is the value of a cell.
func Of(c Cell) Value { return Value{Cell: c, Factor: one}.Scale(one) }

// Scale returns k·v.
func (v Value) Scale(k field.Elem) Value {
	if k == 0 || v.Cell == machine.Zero {
		return Constant(base.Mul(v.Offset, k))
	}
	return Value{v.Cell, base.Mul(v.Factor, k), base.Mul(v.Offset, k)}
}

// Plus returns v + k.
func (v Value) Plus(k field.Elem) Value { return Value{v.Cell, v.Factor, base.Add(v.Offset, k)} }

// Neg returns -v.
func (v Value) Neg() Value { return v.Scale(minusOne) }

// Not returns 1 - v.
func (v Value) Not() Value { return v.Neg().Plus(one) }

// IsConstant reports whether v is the same in every run.
func (v Value) IsConstant() bool { return v.Cell == machine.Zero }

// compute returns the result of an operation. Equal operations are recorded once.
func (b *Builder) compute(o machine.ALU) Value {
	c, ok := b.results[o]
	if !ok {
		c = b.cell()
		b.results[o], b.sources[c] = c, o
		o.Out = write(c)
		b.emitALU(o)
	}
	return Of(c)
}

// linear returns the operation that computes v from its cell.
func linear(v Value) machine.ALU {
	return machine.ALU{A: read(v.Cell), OfA: v.Factor, Constant: v.Offset}
}

// expand returns an operation that computes v, if possible from the operands of v's cell.
func (b *Builder) expand(v Value) machine.ALU {
	o, ok := b.sources[v.Cell]
	if !ok {
		return linear(v)
	}
	o.Product, o.OfA, o.OfC = base.Mul(o.Product, v.Factor), base.Mul(o.OfA, v.Factor), base.Mul(o.OfC, v.Factor)
	o.Constant = base.Add(base.Mul(o.Constant, v.Factor), v.Offset)
	return o
}

// Store returns a cell that holds v.
func (b *Builder) Store(v Value) Cell {
	if v == Of(v.Cell) {
		return v.Cell
	}
	return b.compute(b.expand(v)).Cell
}

// Add returns x + y. If one of them is a product, the same operation computes the product again, so
// that the product needs no operation of its own unless something else reads it.
func (b *Builder) Add(x, y Value) Value {
	switch {
	case x.IsConstant():
		return y.Plus(x.Offset)
	case y.IsConstant():
		return x.Plus(y.Offset)
	}
	isProduct := func(o machine.ALU) bool { return o.Product != 0 && o.OfC == 0 }
	o := linear(x)
	if p := b.expand(y); isProduct(p) {
		o, y = p, x
	} else if p := b.expand(x); isProduct(p) {
		o = p
	}
	o.C, o.OfC, o.Constant = y.Cell, y.Factor, base.Add(o.Constant, y.Offset)
	return b.compute(o)
}

// Sub returns x - y.
func (b *Builder) Sub(x, y Value) Value { return b.Add(x, y.Neg()) }

// Mul returns x·y.
func (b *Builder) Mul(x, y Value) Value {
	switch {
	case x.IsConstant():
		return y.Scale(x.Offset)
	case y.IsConstant():
		return x.Scale(y.Offset)
	case y.Offset == 0:
		x, y = y, x // leaves the operand C free
	}
	o := machine.ALU{
		A: read(x.Cell), B: y.Cell,
		Product: base.Mul(x.Factor, y.Factor), OfA: base.Mul(x.Factor, y.Offset), Constant: base.Mul(x.Offset, y.Offset),
	}
	if x.Offset != 0 {
		o.C, o.OfC = y.Cell, base.Mul(x.Offset, y.Factor)
	}
	return b.compute(o)
}

// MulAdd returns x·y + z.
func (b *Builder) MulAdd(x, y, z Value) Value { return b.Add(b.Mul(x, y), z) }

// Exp returns x^n.
func (b *Builder) Exp(x Value, n uint64) Value {
	if n == 0 {
		return Constant(one)
	}
	half := b.Exp(x, n/2)
	r := b.Mul(half, half)
	if n%2 == 1 {
		r = b.Mul(r, x)
	}
	return r
}

// Horner evaluates a polynomial, whose lowest coefficient comes first, at x.
func (b *Builder) Horner(coefficients []Value, x Value) (sum Value) {
	for i := len(coefficients) - 1; i >= 0; i-- {
		sum = b.MulAdd(sum, x, coefficients[i])
	}
	return sum
}

// Select returns ifZero or ifOne, as the bit says.
func (b *Builder) Select(bit, ifZero, ifOne Value) Value {
	return b.MulAdd(b.Sub(ifZero, ifOne).Neg(), bit, ifZero)
}

// AssertZero demands that v is zero.
func (b *Builder) AssertZero(v Value) {
	if v != (Value{}) {
		o := b.expand(v)
		o.Out = read(machine.Zero)
		b.emitALU(o)
	}
}

// AssertEqual demands that x equals y.
func (b *Builder) AssertEqual(x, y Value) { b.AssertZero(b.Sub(x, y)) }

func (b *Builder) adviseInverse(v Value) Cell {
	return b.AdviseOne(func(r *Run) Block { return machine.BlockOf(machine.Ext.Inv(r.Value(v))) }).cell
}

// Inv returns 1/v, and demands that v is not zero.
func (b *Builder) Inv(v Value) Value {
	inverse := b.adviseInverse(v)
	b.emitALU(machine.ALU{A: write(inverse), B: v.Cell, Product: v.Factor, OfA: v.Offset, Constant: minusOne, Out: read(machine.Zero)})
	return Of(inverse)
}

// IsZero returns 1 if v is zero, and 0 otherwise.
func (b *Builder) IsZero(v Value) Value {
	inverse, product := b.adviseInverse(v), b.cell()
	b.emitALU(machine.ALU{A: write(inverse), B: v.Cell, Product: v.Factor, OfA: v.Offset, Out: write(product)})
	isZero := Of(product).Not()
	b.AssertZero(b.Mul(isZero, v))
	b.AssertZero(b.Mul(isZero, Of(inverse))) // leaves the prover no choice of the inverse of zero
	return isZero
}

// Bit takes advice that must be 0 or 1. The equation b² = b holds in the extension field, so it
// also rules out higher coefficients.
func (b *Builder) Bit(a Advice) Value {
	b.emitALU(machine.ALU{A: write(a.cell), B: a.cell, Product: one, OfA: minusOne, Out: read(machine.Zero)})
	return Of(a.cell)
}

// FromBits returns the integer with these bits, the lowest first.
func (b *Builder) FromBits(bits []Value) (sum Value) {
	for i, bit := range bits {
		sum = b.Add(sum, bit.Scale(base.FromUint(1<<i)))
	}
	return sum
}

// The modulus minus one has ElementBits bits: lowZeros zeros, and ones above them.
const (
	ElementBits = 31
	lowZeros    = 24
)

// Bits returns the n bits of v, the lowest first, and demands that v is an integer below 2^n. With
// ElementBits bits, they are those of the integer below the modulus.
func (b *Builder) Bits(v Value, n int) []Value {
	bits := make([]Value, n)
	for i, a := range b.Advise(n, func(r *Run, out []Block) error {
		integer := base.Uint(r.Value(v)[0])
		for i := range out {
			out[i][0] = base.FromUint(uint64(integer >> i & 1))
		}
		return nil
	}) {
		bits[i] = b.Bit(a)
	}
	b.AssertEqual(b.FromBits(bits), v)
	if n == ElementBits {
		excess := b.FromBits(bits[:lowZeros])
		for _, bit := range bits[lowZeros:] {
			excess = b.Mul(excess, bit)
		}
		b.AssertZero(excess)
	}
	return bits
}
