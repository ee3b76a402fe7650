package main

import (
	"math"

	"rpp-node/prover/goldilocks/poseidon2/internal/plan"
)

const phi = 0x1p32

// An element is a + b·φ.
type element struct{ a, b *value }

func (p *pass) get(base string, i int) element {
	return element{p.load(base, 2*i), p.load(base, 2*i+1)}
}

func (p *pass) put(base string, i int, x element) {
	p.store(base, 2*i, x.a)
	p.store(base, 2*i+1, x.b)
}

func (p *pass) plus(x, y element) element { return element{p.sum(x.a, y.a), p.sum(x.b, y.b)} }

// kernelsOf returns the function that builds the pass of each kernel.
func kernelsOf(width int) [plan.Kernels]func(*pass) {
	return [...]func(*pass){
		plan.Carry:  func(p *pass) { p.put(row, 0, p.carry(p.get(row, 0))) },
		plan.Settle: func(p *pass) { p.put(row, 0, p.settle(p.get(row, 0))) },
		plan.SBox: func(p *pass) {
			x := p.carry(p.plus(p.get(row, 0), p.get(constant, 0)))
			p.put(row, 0, p.power(x, func(int) {}))
		},
		plan.External: func(p *pass) {
			p.external(width, 0)
			p.external(width, 1)
		},
		plan.Internal: func(p *pass) { p.internal(width) },
	}
}

// powerStages is the number of products in x^7.
const powerStages = 4

// power computes x^7 as (x²·x)²·x. Each product is a stage, to which beside may add independent work.
func (p *pass) power(x element, beside func(stage int)) element {
	begin := func(stage int) {
		p.endStage()
		beside(stage)
	}
	begin(0)
	sum := p.sum(x.a, x.b)
	y := p.square(x, p.sum(sum, x.b), p.sum(sum, x.a))
	begin(1)
	y = p.product(y, x, sum)
	begin(2)
	y = p.square(y, p.scaled(2, y.b, y.a), p.scaled(2, y.a, y.b))
	begin(3)
	return p.product(y, x, sum)
}

// carry uses φ² = φ - 1.
func (p *pass) carry(x element) element {
	qb := p.nearest(x.b)
	qa, ra := p.divide(x.a)
	rb := p.foldedRemainder(x.b, qb)
	return element{p.scaled(-unit, qb, ra), p.scaled(unit, qa, rb)}
}

// settle makes a and b integers again. They are floating-point numbers, and the diagonal's entries 1/2, 1/4 and 1/8 give
// them fractional parts. Multiplying these parts by 2^32·(1 - φ), which is 1 in the field, leaves the element as it is.
func (p *pass) settle(x element) element {
	ta := p.biased("VADDPD", func() limit { return x.a.limit }, x.a)
	tb := p.biased("VADDPD", func() limit { return x.b.limit }, x.b)
	a, b := p.unbiased(ta), p.unbiased(tb)
	fa, fb := p.remainder(x.a, a), p.remainder(x.b, b)
	return element{p.scaled(phi, p.sum(fa, fb), a), p.scaled(-phi, fa, b)}
}

// square uses (a + b·φ)² = (w - v) + v·φ, where w = a·(a + 2b) and v = b·(b + 2a).
// The caller passes a + 2b and b + 2a.
func (p *pass) square(x element, a2b, b2a *value) element {
	high, low := p.split([2]*value{a2b, x.a}, [2]*value{b2a, x.b})
	rest := p.difference(low[0], low[1])
	return element{p.scaledLess(phi, rest, high[1]), p.scaled(phi, low[1], high[0])}
}

// product is Karatsuba's method: the products p0 and p1 of equal limbs and the product p2 of the sums
// of limbs give -p1 + p2·φ - p0·φ². With φ³ = -1, their halves add up to c0 + c1·φ + c2·φ².
func (p *pass) product(x, y element, sumOfY *value) element {
	high, low := p.split([2]*value{x.a, y.a}, [2]*value{x.b, y.b}, [2]*value{p.sum(x.a, x.b), sumOfY})
	c2 := p.scaled(-phi, low[0], high[2])
	c0 := p.scaled(-phi, low[1], high[0])
	c1 := p.scaledLess(phi, low[2], high[1])
	return element{p.difference(c0, c2), p.sum(c1, c2)}
}

// external multiplies one limb of the states by the external matrix.
func (p *pass) external(width, limb int) {
	var y []*value
	for block := 0; block < width; block += 4 {
		at := func(i int) int { return 2*(block+i) + limb }
		x0, x1, x2, x3 := p.load(row, at(0)), p.load(row, at(1)), p.load(row, at(2)), p.load(row, at(3))
		front, back := p.sum(x0, x1), p.sum(x2, x3)
		all := p.sum(front, back)
		u := p.sum(all, x1)
		v := p.sum(all, x3)
		y = append(y, p.sum(u, front), p.scaled(2, x2, u), p.sum(v, back), p.scaled(2, x0, v))
	}
	for i := range 4 {
		if width == 8 {
			p.store(row, 2*i+limb, p.scaled(2, y[i], y[i+4]))
			p.store(row, 2*(i+4)+limb, p.scaled(2, y[i+4], y[i]))
			continue
		}
		all := p.sum(p.sum(y[i], y[i+4]), y[i+8])
		for j := i; j < width; j += 4 {
			p.store(row, 2*j+limb, p.scaled(1, y[j], all)) // The adders are busier than the multipliers.
		}
	}
}

// internal multiplies the states by the internal matrix, whose diagonal begins with -2, and adds the constant to every element.
// It carries the new first element and derives the sum of all elements from it, so that each other element grows only by its
// own factor. The elements that have fractions are summed separately, because the others leave no headroom for a fraction.
// The same carry serves the S-box of the next round, which follows.
func (p *pass) internal(width int) {
	diagonal := plan.Diagonals[width]
	total := func(fractional bool) (sum element) {
		for i, d := range diagonal {
			switch {
			case i == 0 || math.Abs(d) < 1 != fractional:
			case sum.a == nil:
				sum = p.get(row, i)
			default:
				sum = p.plus(sum, p.get(row, i))
			}
		}
		return sum
	}
	fractions := p.settle(total(true))
	p.endStage()
	rest := p.plus(p.plus(total(false), p.get(constant, 0)), fractions)
	p.endStage()
	first := p.get(row, 0)
	next := p.carry(element{p.difference(rest.a, first.a), p.difference(rest.b, first.b)})
	sum := p.plusMultiple(next, 2, first)
	// The stores take longer than the matrix's arithmetic, so they are spread over the S-box.
	p.put(row, 0, p.power(next, func(stage int) {
		for i := 1 + stage; i < width; i += powerStages {
			p.put(row, i, p.plusMultiple(sum, diagonal[i], p.get(row, i)))
		}
	}))
}

// plusMultiple returns x + c·y.
func (p *pass) plusMultiple(x element, c float64, y element) element {
	if c == 1 {
		return p.plus(x, y)
	}
	return element{p.scaled(c, y.a, x.a), p.scaled(c, y.b, x.b)}
}
