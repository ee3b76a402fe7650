package shard

import (
	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
)

// lookupGraph adds a table's LogUp lookups to its constraint graph. An extension element is one base-field expression
// for each of its D coefficients, and the challenges are public values. One compiled program therefore serves every
// proof.
//
// A message (air.Tuple) on a bus contributes the fraction count/denominator. The permutation columns are a running sum,
// followed by fraction columns, each of which sums the fractions of some messages of its row.
type lookupGraph struct {
	*extGraph
	layout   *lookup.Layout
	table    *lookup.Table
	beta     []extExpr // the powers of the challenge β, from β^0
	prefix   []extExpr // by bus, the challenge from which a denominator is formed
	terminal extExpr   // the claimed sum of all fractions of the table
}

// lookupPublicCount is the number of public values that a table's lookups add. They are D coefficients for each power of
// β (one for each field of the widest message), for each bus's prefix, and for the terminal, in that order.
func lookupPublicCount(x *field.Ext, l *lookup.Layout) int {
	return x.D * (l.MaxWidth + len(l.BusNames) + 1)
}

// newLookupGraph extends t by the permutation columns and the lookups' public values.
func newLookupGraph(x *field.Ext, t *air.Table, l *lookup.Layout, table *lookup.Table) *lookupGraph {
	b := air.Extend(x.Base, t, x.D*table.Width(), lookupPublicCount(x, l))
	g := &lookupGraph{extGraph: newExtGraph(x, b), layout: l, table: table}
	at := t.Publics
	next := func() extExpr { // reads the next D public values as one extension element
		at += x.D
		return g.fromLeaves(at-x.D, b.Public)
	}
	for range l.MaxWidth {
		g.beta = append(g.beta, next())
	}
	for range l.BusNames {
		g.prefix = append(g.prefix, next())
	}
	g.terminal = next()
	return g
}

// denominator returns prefix - Σ field_k·β^(w-1-k) for a message of w fields.
func (g *lookupGraph) denominator(c *lookup.Column, tp *air.Tuple) extExpr {
	d := g.prefix[c.Bus]
	for k, id := range tp.Fields {
		d = g.sub(d, g.scale(g.beta[len(tp.Fields)-1-k], g.b.Node(id)))
	}
	return d
}

// activeBranch returns the denominator 1 + Σ flag·(denominator - 1) and the count Σ flag·count of an exclusive column,
// in which at most one message of a row has its flag set. They are those of the flagged message, or 1 and 0 if there is
// no such message.
func (g *lookupGraph) activeBranch(c *lookup.Column) (denominator extExpr, count air.Expr) {
	denominator, count = g.one(), g.b.Const(0)
	for i := range c.Tuples {
		tp := &c.Tuples[i]
		flag := g.b.Node(tp.Flag)
		denominator = g.add(denominator, g.scale(g.sub(g.denominator(c, tp), g.one()), flag))
		count = count.Add(flag.Mul(g.b.Node(tp.Count)))
	}
	return denominator, count
}

// constraintSides returns U and V of the constraint U·f = V on a fraction column f. For example, f = c₁/d₁ + c₂/d₂
// gives U = d₁·d₂ and V = c₁·d₂ + c₂·d₁.
func (g *lookupGraph) constraintSides(c *lookup.Column) (u, v extExpr) {
	if c.Exclusive {
		u, count := g.activeBranch(c)
		return u, g.lift(count)
	}
	u, v = g.one(), g.lift(g.b.Const(0))
	for i := range c.Tuples {
		tp := &c.Tuples[i]
		d := g.denominator(c, tp)
		// v/u + count/d = (v·d + u·count) / (u·d)
		v = g.add(g.mul(v, d), g.scale(u, g.b.Node(tp.Count)))
		u = g.mul(u, d)
	}
	return u, v
}

// assertColumns asserts the lookup constraints in the verifier's order, each as D constraints over the base field. The
// permutation columns begin at the main column at. With s for the running sum, the constraints are:
//
//	every row     U·f = V, for each fraction column f
//	first row     s = 0
//	transition    next s = s + Σ f
//	last row      terminal = s + Σ f
func (g *lookupGraph) assertColumns(at int) {
	perm := func(k int) extExpr { return g.fromLeaves(at+k*g.x.D, g.b.Main) }
	sum := perm(0)
	after := sum // becomes s + Σ f
	for k := range g.table.Columns {
		f := perm(k + 1)
		u, v := g.constraintSides(&g.table.Columns[k])
		g.assertZero(g.sub(g.mul(u, f), v))
		after = g.add(after, f)
	}
	g.assertZero(g.scale(sum, g.b.First()))
	next := g.fromLeaves(at, g.b.Next)
	g.assertZero(g.scale(g.sub(next, after), g.b.Transition()))
	g.assertZero(g.scale(g.sub(g.terminal, after), g.b.Last()))
}
