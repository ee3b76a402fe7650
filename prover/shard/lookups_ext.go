package shard

import (
	"rpp-node/prover/air"
	"rpp-node/prover/field"
)

// extExpr is an extension element as expressions over the base field, one for each
// coefficient.
type extExpr []air.Expr

// extGraph builds extension-field arithmetic from base-field expressions, so that a program over the base field can
// evaluate it. An element is a polynomial in X of degree below D, the extension's degree, and p is the
// characteristic. The programs for the lookup argument are built on it (lookups_graph.go).
type extGraph struct {
	x *field.Ext
	b *air.Builder
	// reduced[k] holds the coefficients of X^(D+k), with which mul reduces a product.
	reduced [][]field.Elem
	// conjugates[k][i] holds the coefficients of (X^i)^(p^k). The Frobenius map is linear, so these determine it.
	conjugates [][][]field.Elem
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

func setConstants[T field.Element](g *extGraph, x field.Arithmetic[T]) {
	for k := range x.D - 1 {
		g.reduced = append(g.reduced, field.Parts(new(x.Mul(x.Monomial(x.D-1), x.Monomial(k+1)))))
	}
	g.conjugates = make([][][]field.Elem, x.D)
	for k := range x.D {
		for i := range x.D {
			g.conjugates[k] = append(g.conjugates[k], field.Parts(new(x.Frobenius(x.Monomial(i), k))))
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

func (g *extGraph) mul(a, b extExpr) extExpr {
	conv := make([]air.Expr, 2*g.x.D-1)
	for k := range conv {
		conv[k] = g.b.Const(0)
	}
	for i := range a {
		for j := range b {
			conv[i+j] = conv[i+j].Add(a[i].Mul(b[j]))
		}
	}
	return g.addLinearCombination(conv[:g.x.D], conv[g.x.D:], g.reduced)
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
	return g.addLinearCombination(g.lift(g.b.Const(0)), a, g.conjugates[k])
}

// norm returns conjugates = a^(p + p² + … + p^(D-1)) and norm = a·conjugates, which lies in the base field. Hence 1/a =
// conjugates/norm, which needs only an inversion in the base field (Itoh and Tsujii).
func (g *extGraph) norm(a extExpr) (conjugates extExpr, norm air.Expr) {
	if g.x.D == 8 {
		return g.towerNorm(a)
	}
	// The exponent grows from p to p + p². D = 4 then adds p³, and D = 5 adds p³ + p⁴. D = 2 stops at p.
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

// towerNorm is norm for the degree 8. The product of an element and its conjugate lies in the subfield
// of half the degree, so each step halves the number of coefficients that are not zero.
func (g *extGraph) towerNorm(a extExpr) (conjugates extExpr, norm air.Expr) {
	var factors []extExpr
	for degree := g.x.D / 2; degree > 0; degree /= 2 {
		conjugate := g.frobenius(a, degree)
		factors, a = append(factors, conjugate), g.mul(a, conjugate)
		// The product lies in the subfield of this degree, where only the coefficients at multiples of D/degree can
		// be non-zero. Replacing the others by the constant 0 keeps their expressions out of the program.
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
