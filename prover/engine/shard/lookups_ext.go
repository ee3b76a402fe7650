package shard

import (
	"rpp-node/prover/air"
	"rpp-node/prover/field"
)

// extExpr is an extension element as expressions over the base field, one for each
// coefficient.
type extExpr []air.Expr

// extGraph builds extension-field arithmetic from base-field expressions. The lookup argument (lookups_graph.go)
// computes in the extension field, but a table's compiled program has only base-field operations. The methods compute
// no values: they add to the graph b the expressions for each coefficient of their result.
//
// An element is a polynomial in X of degree below D, the extension's degree, and p is the characteristic. For example,
// with D = 2 and X² = w, mul turns (a0 + a1·X)·(b0 + b1·X) into the two expressions a0·b0 + w·a1·b1 and a0·b1 + a1·b0.
type extGraph struct {
	x *field.Ext
	b *air.Builder
	// highPowers[k] holds the D coefficients of X^(D+k), with which mul reduces a product to a degree below D.
	highPowers [][]field.Elem
	// frobeniusImages[k][i] holds the coefficients of (X^i)^(p^k). Raising to the power p^k is linear over the base
	// field, so frobeniusImages[k] is the matrix of that map.
	frobeniusImages [][][]field.Elem
}

func newExtGraph(x *field.Ext, b *air.Builder) *extGraph {
	g := &extGraph{x: x, b: b}
	if x.Wide() {
		setConstants(g, field.Over[field.EWide](x))
	} else {
		setConstants(g, field.Over[field.E](x))
	}
	return g
}

// setConstants computes g.highPowers and g.frobeniusImages.
func setConstants[T field.Element](g *extGraph, x field.Arithmetic[T]) {
	for k := range x.D - 1 {
		g.highPowers = append(g.highPowers, field.Parts(new(x.Mul(x.Monomial(x.D-1), x.Monomial(k+1)))))
	}
	g.frobeniusImages = make([][][]field.Elem, x.D)
	for k := range x.D {
		for i := range x.D {
			g.frobeniusImages[k] = append(g.frobeniusImages[k], field.Parts(new(x.Frobenius(x.Monomial(i), k))))
		}
	}
}

// fromLeaves is an element whose coefficients are leaf(at), leaf(at+1), ….
func (g *extGraph) fromLeaves(at int, leaf func(int) air.Expr) extExpr {
	e := make(extExpr, g.x.D)
	for i := range e {
		e[i] = leaf(at + i)
	}
	return e
}

// lift embeds a base expression.
func (g *extGraph) lift(a air.Expr) extExpr {
	e := make(extExpr, g.x.D)
	e[0] = a
	for i := 1; i < len(e); i++ {
		e[i] = g.b.Const(0)
	}
	return e
}

func (g *extGraph) one() extExpr { return g.lift(g.b.Const(1)) }

func zipCoefficients(a, b extExpr, f func(a, b air.Expr) air.Expr) extExpr {
	e := make(extExpr, len(a))
	for i := range e {
		e[i] = f(a[i], b[i])
	}
	return e
}

func (g *extGraph) add(a, b extExpr) extExpr { return zipCoefficients(a, b, air.Expr.Add) }
func (g *extGraph) sub(a, b extExpr) extExpr { return zipCoefficients(a, b, air.Expr.Sub) }

// scale is a·s for s in the base field.
func (g *extGraph) scale(a extExpr, s air.Expr) extExpr {
	e := make(extExpr, len(a))
	for i := range e {
		e[i] = a[i].Mul(s)
	}
	return e
}

// mul multiplies a and b as polynomials, and then replaces each power from X^D on by its entry in highPowers.
func (g *extGraph) mul(a, b extExpr) extExpr {
	product := make([]air.Expr, 2*g.x.D-1)
	for k := range product {
		product[k] = g.b.Const(0)
	}
	for i := range a {
		for j := range b {
			product[i+j] = product[i+j].Add(a[i].Mul(b[j]))
		}
	}
	return g.addLinearCombination(product[:g.x.D], product[g.x.D:], g.highPowers)
}

// addLinearCombination is a + Σ c[k]·images[k].
func (g *extGraph) addLinearCombination(a extExpr, c []air.Expr, images [][]field.Elem) extExpr {
	e := append(extExpr(nil), a...)
	for k, v := range c {
		for i := range e {
			e[i] = e[i].Add(v.Mul(g.b.Elem(images[k][i])))
		}
	}
	return e
}

// frobenius is a^(p^k).
func (g *extGraph) frobenius(a extExpr, k int) extExpr {
	return g.addLinearCombination(g.lift(g.b.Const(0)), a, g.frobeniusImages[k])
}

// norm prepares a division by a. The conjugates of a are a^p, a^(p²), …, a^(p^(D-1)), and the first result is their
// product. Multiplying it by a gives the norm, which lies in the base field. Hence 1/a = conjugates/norm, which needs
// only an inversion in the base field (Itoh and Tsujii).
func (g *extGraph) norm(a extExpr) (conjugates extExpr, norm air.Expr) {
	if g.x.D == 8 {
		return g.towerNorm(a)
	}
	// conjugates is a power of a. Its exponent grows as follows:
	//
	//	D = 2   p
	//	D = 4   p, then p + p², then p + p² + p³
	//	D = 5   p, then p + p², then (p + p²) + (p + p²)·p²
	conjugates = g.frobenius(a, 1)
	if g.x.D > 2 {
		conjugates = g.mul(conjugates, g.frobenius(conjugates, 1))
	}
	switch g.x.D {
	case 4:
		conjugates = g.mul(conjugates, g.frobenius(a, 3))
	case 5:
		conjugates = g.mul(conjugates, g.frobenius(conjugates, 2))
	}
	return conjugates, g.mul(a, conjugates)[0]
}

// towerNorm is norm for D = 8. It descends through the subfields of degree 4, 2 and 1. Each step multiplies a by its
// conjugate over the next subfield, which gives an element of that subfield. The three factors together are conjugates.
//
//	degree   factor   coefficients of the product that can be non-zero
//	4        a^(p⁴)   0, 2, 4, 6
//	2        a^(p²)   0, 4
//	1        a^p      0, which is the norm
//
// In each row, a is the product from the row before.
func (g *extGraph) towerNorm(a extExpr) (conjugates extExpr, norm air.Expr) {
	var factors []extExpr
	for degree := g.x.D / 2; degree > 0; degree /= 2 {
		conjugate := g.frobenius(a, degree)
		factors, a = append(factors, conjugate), g.mul(a, conjugate)
		// The other coefficients always evaluate to 0. The constant 0 keeps their expressions out of the program.
		for i := range a {
			if i%(g.x.D/degree) != 0 {
				a[i] = g.b.Const(0)
			}
		}
	}
	return g.mul(factors[0], g.mul(factors[1], factors[2])), a[0]
}

func (g *extGraph) assertZero(a extExpr) {
	for _, e := range a {
		g.b.AssertZero(e)
	}
}
