package main

import (
	"fmt"
	"math"
	"math/big"

	"rpp-node/prover/internal/asm"
	"rpp-node/prover/poseidon2/internal/plan"
)

// A size describes all the values that a double may have. They are multiples of 2^-fraction. Each is a sum of
// a number of magnitude at most bound, and of offsets from the table that add up to a magnitude of at most offset.
type size struct {
	bound, offset float64
	fraction      int
}

func (s size) most() float64 { return s.bound + s.offset }

// A number is a vector of field elements in doubles. A fraction stands for a division in the field.
type number struct {
	*asm.Node
	size
}

// A factor is a number with an approximation of that number divided by p.
type factor struct {
	number
	quotient *asm.Node
}

// exact is the arithmetic of the floating-point kernels. Only estimates of quotients are rounded. Every method
// proves from the sizes of its operands that its other instructions are exact, and panics if they might not be.
type exact struct {
	*asm.Graph
	prime    plan.Prime
	p        float64
	literals *literals
}

const (
	// integers is the magnitude up to which doubles hold all integers.
	integers = 1 << 53
	// biased is a magnitude within which plan.Bias + x lies between 2^52 and 2^53, where the doubles are the integers.
	biased = 1 << 51
	// slack covers the rounding errors of the bounds themselves, and terms of second order.
	slack = 1 + 1.0/(1<<20)
)

func prove(holds bool, claim string, operands ...size) {
	if !holds {
		panic(fmt.Sprintf("cannot prove that %s, for the sizes %+v", claim, operands))
	}
}

func below(x, limit float64) bool { return slack*x < limit }

// fractionOf returns the number of binary places of x.
func fractionOf(x float64) (places int) {
	for ; x != math.Trunc(x); x *= 2 {
		places++
	}
	return places
}

func (e exact) literal(x float64) *asm.Node { return e.Constant(e.literals.at(math.Float64bits(x))) }

// remainder bounds |x - q·p|, if |x| is at most product and q is the multiple of grain that is nearest to the estimate of x/p.
// That estimate has two relative errors: of the double 1/p, and of one rounded product.
func (e exact) remainder(product, grain float64) float64 {
	relative := math.Abs(math.FMA(1/e.p, e.p, -1)) + 1.0/integers
	return slack * (grain*e.p/2 + product*relative)
}

// plus returns x + k·y.
func (e exact) plus(x number, k float64, y number) number {
	s := size{x.bound + math.Abs(k)*y.bound, x.offset + math.Abs(k)*y.offset, max(x.fraction, y.fraction+fractionOf(k))}
	prove(below(math.Ldexp(s.most(), s.fraction), integers), "a sum is exact", x.size, y.size)
	switch {
	case k == 1:
		return number{e.Op("VADDPD", x.Node, y.Node), s}
	case k == -1:
		return number{e.Op("VSUBPD", x.Node, y.Node), s}
	case k < 0:
		return number{e.MulSub(y.Node, e.literal(-k), x.Node), s}
	}
	return number{e.MulAdd(y.Node, e.literal(k), x.Node), s}
}

// scaled returns k·x.
func (e exact) scaled(k float64, x number) number {
	s := size{bound: math.Abs(k) * x.most(), fraction: x.fraction + fractionOf(k)}
	prove(below(math.Ldexp(s.bound, s.fraction), integers), "a multiple is exact", x.size)
	return number{e.Op("VMULPD", x.Node, e.literal(k)), s}
}

func (e exact) factor(x number) factor { return factor{x, e.Op("VMULPD", x.Node, e.literal(1/e.p))} }

// constant returns the factor of least magnitude that is congruent to c.
func (e exact) constant(c *big.Int) factor {
	x := float64(new(big.Int).Mod(c, big.NewInt(int64(e.p))).Int64())
	if x > e.p/2 {
		x -= e.p
	}
	return factor{number{e.literal(x), size{bound: math.Abs(x)}}, e.literal(x / e.p)}
}

// An addend is the pair of constants with which a product adds an offset. See plan.Bias.
type addend struct {
	bias, multiple *asm.Node
	most           float64
}

func (e exact) nothing() addend {
	return addend{bias: e.literal(plan.Bias), multiple: e.literal(plan.Bias * e.p)}
}

// difference returns two integers between 2^52 and 2^53, whose difference is congruent to a·b plus the addend's offset:
//
//	t = a·(b/p) + bias         is rounded to bias + q
//	w = multiple - t·(p - 1)   is t + offset - q·p, and exact because both terms are multiples of 2^Adicity
//	r = a·b + w                is t + offset + (a·b - q·p)
func (e exact) difference(a number, b factor, c addend) (r, t *asm.Node, s size) {
	product := a.most() * b.most()
	s = size{bound: e.remainder(product, 1), offset: c.most}
	prove(a.fraction == 0 && b.fraction == 0, "the factors are integers", a.size, b.size)
	prove(below(product/e.p+plan.BiasGrain+s.most(), biased), "a quotient is rounded to an integer", a.size, b.size)
	prove(below(product+integers, math.Ldexp(integers, int(e.prime.Adicity))), "a multiple of p - 1 is exact", a.size, b.size)
	t = e.MulAdd(a.Node, b.quotient, c.bias)
	return e.MulAdd(a.Node, b.Node, e.MulSub(t, e.literal(e.p-1), c.multiple)), t, s
}

// times returns a·b plus the addend's offset, in four instructions.
func (e exact) times(a number, b factor, c addend) number {
	r, t, s := e.difference(a, b, c)
	return number{e.Op("VSUBPD", r, t), s}
}

// coarse returns a·b in three instructions, but as a larger number. It rounds the quotient to so few bits that q·p is exact.
func (e exact) coarse(a number, b factor) number {
	product, grain := a.most()*b.most(), 1.0
	for !below(product+e.remainder(product, grain), grain*integers) {
		grain *= 2
	}
	s := size{bound: e.remainder(product, grain)}
	prove(a.fraction == 0 && b.fraction == 0, "the factors are integers", a.size, b.size)
	prove(below(product/e.p, grain*biased) && below(s.bound, integers), "a coarse product is exact", a.size, b.size)
	t := e.MulAdd(a.Node, b.quotient, e.literal(plan.Bias*grain))
	return number{e.MulAdd(a.Node, b.Node, e.MulSub(t, e.literal(e.p), e.literal(plan.Bias*grain*e.p))), s}
}

// reduce subtracts the nearest multiple of p from an integer.
func (e exact) reduce(x number) number {
	prove(x.fraction == 0 && below(x.most()/e.p, biased), "an integer is reduced", x.size)
	q := e.Op("VSUBPD", e.MulAdd(x.Node, e.literal(1/e.p), e.literal(plan.Bias)), e.literal(plan.Bias))
	return number{e.MulSub(q, e.literal(e.p), x.Node), size{bound: e.remainder(x.most(), 1)}}
}

// settle subtracts p times the distance to the nearest integer. That leaves an integer, because 2^Adicity divides p - 1.
func (e exact) settle(x number) number {
	s := size{bound: x.most() + e.p/2}
	prove(x.fraction <= int(e.prime.Adicity) && below(s.bound, integers), "a fraction is removed", x.size)
	return number{e.MulSub(e.Op("VREDUCEPD $8,", x.Node), e.literal(e.p), x.Node), s}
}

// power is the S-box, plus the addend's offset. It takes 8 or 9 instructions for x³, and 16 for x⁷.
func (e exact) power(x number, c addend) number {
	f := e.factor(x)
	if e.prime.Degree == 3 && x.most() < e.p {
		return e.times(e.coarse(x, f), f, c)
	}
	square := e.times(x, f, e.nothing())
	if e.prime.Degree == 3 {
		return e.times(square, f, c)
	}
	g := e.factor(square)
	return e.times(e.coarse(e.coarse(square, g), g), f, c)
}
