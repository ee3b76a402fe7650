package main

import (
	"fmt"
	"math"

	"rpp-node/prover/internal/asm"
)

// An element is a + b·φ modulo p, where φ = 2^32 and therefore φ² = φ - 1. The limbs are integers in doubles.
// Its norm is the largest of |a|, |b| and |a + b|. A product with φ gives (-b, a + b), so it keeps the norm.
type element struct {
	a, b *value
	norm uint64 // an upper bound
}

// A factor loads part 0, 1 or 2 of a twiddle factor c + d·φ, which are c, d and c + d. Both |c| and |d| are at most
// factorLimb.
type factor func(part int) *value

const (
	phi        = 1 << 32
	prime      = phi*phi - phi + 1
	factorLimb = phi/2 + 1

	// A sum with toInteger lies in [2^52, 2^53), where doubles are 1 apart, if the other term is below 2^51.
	// So the addition rounds that term to an integer. Likewise, toMultiple rounds a term below 2^83 to a multiple of φ.
	toInteger  = 3 << 51
	toMultiple = 3 << 83
)

// need stops the generator unless a bound is below a limit.
func need(what string, bound, limit uint64) {
	if bound >= limit {
		panic(fmt.Sprintf("%s may reach %d, but must be below %d", what, bound, limit))
	}
}

// arithmetic adds the operations on elements to a flow.
type arithmetic struct {
	*flow
	constants *pool
}

func (w arithmetic) float(v float64) *value {
	return w.constants.get(w.flow, math.Float64bits(v), false)
}
func (w arithmetic) word(v uint64) *value { return w.constants.get(w.flow, v, false) }

// pinned is a constant in a register.
func (w arithmetic) pinned(v float64) *value {
	return w.constants.get(w.flow, math.Float64bits(v), true)
}

func (w arithmetic) integer(name string, in ...*value) *value {
	return w.op(integerLatency, name, in...)
}

// bitwise is a logical instruction, whose name has the size of the lanes for AVX-512.
func (w arithmetic) bitwise(name string, in ...*value) *value {
	if w.ISA == asm.AVX512 {
		name += "Q"
	}
	return w.integer(name, in...)
}

// sumAndDifference returns x + y and x - y.
func (w arithmetic) sumAndDifference(x, y element) (sum, difference element) {
	sum.norm, difference.norm = x.norm+y.norm, x.norm+y.norm
	need("a sum", sum.norm, 1<<53)
	sum.a, difference.a = w.add(x.a, y.a), w.sub(x.a, y.a)
	sum.b, difference.b = w.add(x.b, y.b), w.sub(x.b, y.b)
	return sum, difference
}

// product splits the product of a limb and part i of a factor exactly into high + low. The first is a multiple
// of φ, and |low| ≤ φ/2.
func (w arithmetic) product(x *value, f factor, i int) (high, low *value) {
	part, round := f(i), w.pinned(toMultiple)
	high = w.sub(w.fuse("VFMADD", x, part, round), round)
	return high, w.fuse("VFMSUB", x, part, high)
}

// mul multiplies by a twiddle factor with three products: P = b·c, Q = (a + b)·d and R = a·(c + d). The exact
// result is z = (R - Q) + (P + Q)·φ. Write z = h·2^32 + l with the high and the low parts of the products; then
// the result is h·φ + l, where h·φ = -(P + Q) + (P + R)·φ in the high parts.
//
// The norm of z is at most that of x times |c| + |d|. That of l is at most φ, because R - Q, P + Q and their sum
// have two terms each. The norm of h = (z - l)/2^32 follows.
func (w arithmetic) mul(x element, f factor) element {
	scaled := x.norm + (x.norm>>32+1)*(2*factorLimb-phi) // the norm of z, divided by φ
	need("a product, divided by φ,", scaled, 1<<51)
	down := w.pinned(1.0 / phi)
	highQ, lowQ := w.product(w.add(x.a, x.b), f, 1)
	highR, lowR := w.product(x.a, f, 2)
	low := w.fuse("VFNMADD", highQ, down, lowR)
	highP, lowP := w.product(x.b, f, 0)
	shared := w.fuse("VFMADD", highP, down, lowQ)
	high := w.fuse("VFMADD", highR, down, lowP)
	return element{w.sub(low, shared), w.add(high, shared), scaled + 1 + phi}
}

// divide multiplies by the given 2^-n, where log ≤ n ≤ 32. Each limb of the quotient is an integer and a fraction
// of at most 1/2. The fractions are l/φ for integers l, and 1/φ = 1 - φ, so (l₀ + l₁·φ)/φ = l₀ + l₁ - l₀·φ.
func (w arithmetic) divide(x element, by *value, log int) element {
	need("a quotient", x.norm>>log+1, 1<<51)
	round, up := w.pinned(toInteger), w.pinned(phi)
	split := func(limb *value) (whole, fraction *value) {
		whole = w.sub(w.fuse("VFMADD", limb, by, round), round)
		return whole, w.fuse("VFMSUB", limb, by, whole)
	}
	a, fractionA := split(x.a)
	b, fractionB := split(x.b)
	a = w.fuse("VFMADD", w.add(fractionA, fractionB), up, a)
	return element{a, w.fuse("VFNMADD", fractionA, up, b), x.norm>>log + 2 + phi}
}

// fromWord converts any 64-bit word. For AVX2, a half becomes the mantissa of a double from 2^52 on.
func (w arithmetic) fromWord(x *value) element {
	e := element{norm: 2 * (phi - 1)}
	if w.ISA == asm.AVX512 {
		e.a = w.op(fpLatency, "VCVTUQQ2PD", w.bitwise("VPAND", w.word(phi-1), x))
		e.b = w.op(fpLatency, "VCVTUQQ2PD", w.integer("VPSRLQ $32,", x))
		return e
	}
	e.a = w.sub(w.integer("VPBLENDD $0xaa,", w.float(1<<52), x), w.float(1<<52))
	e.b = w.sub(w.bitwise("VPOR", w.float(1<<52), w.integer("VPSRLQ $32,", x)), w.float(1<<52))
	return e
}

// toWord returns the canonical word of an element.
//
// A bias of about 2^51 makes each limb the mantissa of a double from 2^52 on. Read as integers, these doubles are
// the limbs A and B of the element plus φ - 1, because the biases cancel the exponents modulo p. With the halves of
// B = B₁·φ + B₀, the element is u + t for u = B₀·φ and t = A + B₁·(φ - 1) - (φ - 1), which are both below p. The sum
// s = u + t + (φ - 1) overflows exactly if u + t ≥ p, and is then the result. Otherwise s - (φ - 1) is.
func (w arithmetic) toWord(x element) *value {
	const middle = 0x433<<52 + 1<<51 // the bits of 2^52 + 2^51
	const rest = prime - (middle+middle*phi-(phi-1))%prime
	need("a limb", x.norm, 1<<51-phi)
	a, b := w.add(x.a, w.float(toInteger+rest%phi)), w.add(x.b, w.float(toInteger+rest>>32))
	a = w.integer("VPADDQ", w.integer("VPMULUDQ", w.word(phi-1), w.integer("VPSRLQ $32,", b)), a)
	u := w.integer("VPSLLQ $32,", b)
	s := w.integer("VPADDQ", u, a)
	if less := w.word(phi - 1); w.ISA == asm.AVX512 {
		return w.step(fpLatency, func(v *value) {
			w.I("VPCMPUQ $5, %s, %s, K1", u.at, s.at) // s ≥ u
			if v.at != s.at {
				w.I("VMOVDQA64 %s, %s", s.at, v.at)
			}
			w.I("VPSUBQ %s, %s, K1, %[2]s", less.at, v.at)
		}, u, s)
	}
	// The two exponents set the top bit of t. So s has not overflowed if it has the top bit and u does not.
	return w.integer("VBLENDVPD", w.bitwise("VPANDN", s, u), w.integer("VPSUBQ", w.word(phi-1), s), s)
}

// toFactor returns the three parts of a twiddle factor. It carries from a to b, and then from b with φ² = φ - 1.
// The carries are 0 or 1, so the limbs are at most factorLimb.
func (w arithmetic) toFactor(word *value) (c, d, sum *value) {
	x, round, down := w.fromWord(word), w.pinned(toMultiple), w.pinned(1.0/phi)
	carry := w.sub(w.add(x.a, round), round)
	c, d = w.sub(x.a, carry), w.fuse("VFMADD", carry, down, x.b)
	carry = w.sub(w.add(d, round), round)
	c, d = w.fuse("VFNMADD", carry, down, c), w.fuse("VFMADD", carry, down, w.sub(d, carry))
	return c, d, w.add(c, d)
}
