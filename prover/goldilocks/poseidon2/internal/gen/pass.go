package main

import (
	"fmt"
	"math"

	"rpp-node/prover/internal/asm"
)

// The general registers that address a kernel's arguments.
const (
	row      = "AX"
	scratch  = "DI"
	constant = "DX"
)

// A place is a limb in memory: the register that addresses a row, and the number of limbs after that row's first.
type place struct {
	base string
	limb int
}

// A limit says that a number is a multiple of grain, which is a power of two, and at most bound in magnitude.
type limit struct{ bound, grain float64 }

// A value is a vector of doubles, and the instruction that computes it.
type value struct {
	op     string
	in     []*value // in the order of Intel's manual
	at     place    // of a load or a store
	vector int      // its position among the vectors of an iteration
	number float64  // of a literal
	limit  limit
	derive func() limit // computes limit from those of earlier values, and panics if the result may be wrong
}

// The operations that are not spelled like their instruction.
const (
	opLoad    = "load"
	opStore   = "store"
	opLiteral = "literal"
)

// invariant reports whether v is the same for all states.
func (v *value) invariant() bool { return v.op == opLiteral || v.at.base == constant }

// A pass is what a kernel does to one vector of states.
type pass struct {
	isa    asm.ISA
	vector int
	values []*value
	stages []int // the number of values at the end of each stage
}

func newPass(isa asm.ISA, vector int, build func(*pass)) *pass {
	p := &pass{isa: isa, vector: vector}
	build(p)
	p.endStage()
	return p
}

// endStage marks a point at which few values are alive, so that other vectors can take a turn.
func (p *pass) endStage() { p.stages = append(p.stages, len(p.values)) }

func (p *pass) add(v *value) *value {
	v.vector = p.vector
	p.values = append(p.values, v)
	return v
}

func (p *pass) load(base string, limb int) *value {
	return p.add(&value{op: opLoad, at: place{base, limb}})
}

func (p *pass) store(base string, limb int, x *value) {
	p.add(&value{op: opStore, at: place{base, limb}, in: []*value{x}})
}

func (p *pass) literal(c float64) *value {
	grain := math.Exp2(math.Floor(math.Log2(math.Abs(c))))
	for math.Mod(c, grain) != 0 {
		grain /= 2
	}
	return p.add(&value{op: opLiteral, number: c, limit: limit{math.Abs(c), grain}})
}

// exact adds an instruction whose result must fit a double without rounding.
func (p *pass) exact(op string, derive func() limit, in ...*value) *value {
	return p.add(&value{op: op, in: in, derive: func() limit {
		l := derive()
		// The margin covers the rounding errors of the bounds themselves.
		if !(l.bound < 0.999*0x1p53*l.grain) {
			panic(fmt.Sprintf("%s may round: its result is a multiple of %x up to %x", op, l.grain, l.bound))
		}
		return l
	}})
}

func (l limit) plus(m limit) limit  { return limit{l.bound + m.bound, min(l.grain, m.grain)} }
func (l limit) times(m limit) limit { return limit{l.bound * m.bound, l.grain * m.grain} }

func (p *pass) sum(x, y *value) *value {
	return p.exact("VADDPD", func() limit { return x.limit.plus(y.limit) }, x, y)
}

func (p *pass) difference(x, y *value) *value {
	return p.exact("VSUBPD", func() limit { return x.limit.plus(y.limit) }, x, y)
}

// scaled returns c·x + y. Both signs of c share one literal.
func (p *pass) scaled(c float64, x, y *value) *value {
	if c < 0 {
		return p.fused("VFNMADD", -c, x, y)
	}
	return p.fused("VFMADD", c, x, y)
}

// scaledLess returns c·x - y.
func (p *pass) scaledLess(c float64, x, y *value) *value { return p.fused("VFMSUB", c, x, y) }

// fused returns ±c·x ± y.
func (p *pass) fused(op string, c float64, x, y *value) *value {
	k := p.literal(c)
	return p.exact(op, func() limit { return k.limit.times(x.limit).plus(y.limit) }, k, x, y)
}

// The unit is the integer 1 as a limb. Doubles within 2^19 of the bias are the multiples of the unit.
const unit, bias = 0x1p-32, 0x1.8p20

// biased adds an instruction that rounds a number to a multiple of the unit, by adding the bias.
// unbiased then returns that multiple.
func (p *pass) biased(op string, number func() limit, in ...*value) *value {
	return p.add(&value{op: op, in: append(in, p.literal(bias)), derive: func() limit {
		bound := number().bound + unit
		if !(bound < 0.999*0x1p19) {
			panic(fmt.Sprintf("%s cannot round numbers up to %x", op, bound))
		}
		return limit{bound, unit} // without the bias
	}})
}

func (p *pass) unbiased(x *value) *value {
	return p.exact("VSUBPD", func() limit { return x.limit }, x, p.literal(bias))
}

// nearest returns the integer that is nearest to x.
func (p *pass) nearest(x *value) *value {
	op := [...]string{asm.AVX2: "VROUNDPD", asm.AVX512: "VRNDSCALEPD"}[p.isa]
	return p.exact(op, func() limit { return limit{x.limit.bound + 0.5, 1} }, x)
}

// divide returns the integer that is nearest to x, and the remainder.
func (p *pass) divide(x *value) (integer, rest *value) {
	if p.isa == asm.AVX2 {
		integer = p.nearest(x)
		return integer, p.remainder(x, integer)
	}
	// On Intel's processors, this instruction costs half as much as rounding.
	rest = p.exact("VREDUCEPD", func() limit { return limit{0.5, x.limit.grain} }, x)
	return p.exact("VSUBPD", func() limit { return limit{x.limit.bound + 0.5, 1} }, x, rest), rest
}

// remainder returns x - rounded, where rounded is x rounded to the nearest multiple of its grain.
func (p *pass) remainder(x, rounded *value) *value {
	return p.exact("VSUBPD", func() limit {
		return limit{rounded.limit.grain / 2, min(x.limit.grain, rounded.limit.grain)}
	}, x, rounded)
}

// foldedRemainder returns x - rounded + rounded·unit, where rounded is the integer that is nearest to x.
func (p *pass) foldedRemainder(x, rounded *value) *value {
	return p.exact("VFNMADD", func() limit {
		return limit{0.5 + rounded.limit.bound*unit, min(x.limit.grain, unit)}
	}, p.literal(1-unit), rounded, x)
}

// split returns the products of some pairs of limbs, each as high + low. High is a multiple of the unit.
func (p *pass) split(pairs ...[2]*value) (high, low []*value) {
	for _, xy := range pairs {
		high = append(high, p.biased("VFMADD", func() limit { return xy[0].limit.times(xy[1].limit) }, xy[0], xy[1]))
	}
	for i := range high {
		high[i] = p.unbiased(high[i])
	}
	for i, xy := range pairs {
		low = append(low, p.exact("VFMSUB", func() limit {
			return limit{unit / 2, min(xy[0].limit.grain*xy[1].limit.grain, unit)}
		}, xy[0], xy[1], high[i]))
	}
	return high, low
}
