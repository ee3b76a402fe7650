package system

import (
	"fmt"
	"sync"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
	"rpp-node/prover/system/codec"
)

// ClaimOf is what a proof says of its tables at ζ, and the challenges up to there. Both
// sides judge it by CheckClaim: the verifier, which must know besides that the opened values are
// those of the committed polynomials, and the prover, before it pays for showing that.
type ClaimOf[T field.Element] struct {
	Lookups   *lookup.ChallengesOf[T] // nil without lookups
	Alpha     T
	Point     *ZetaPointOf[T]
	Publics   [][]field.Elem
	Opened    []codec.OpenedOf[T] // as long as the circuit says
	Terminals []*T                // nil where a table has no lookups
	Periodic  air.Periodic
}

// ZetaPointOf is ζ as the tables of a proof see it.
type ZetaPointOf[T field.Element] struct {
	Zeta       T
	logHeights []int
	selectors  []SelectorsOf[T]
}

// PointAt evaluates every table's selectors at ζ. It fails with ErrZeta where ζ lies in a
// trace domain: there the quotient says nothing about the constraints.
func (s Typed[T]) PointAt(zeta T, logHeights []int) (*ZetaPointOf[T], error) {
	p, x := &ZetaPointOf[T]{Zeta: zeta, logHeights: logHeights}, s.Evaluator()
	for i, h := range logHeights {
		sel, ok := selectorsIn(x, s.Ext.Base, h, zeta)
		if !ok {
			return nil, fmt.Errorf("%w: %s", ErrZeta, s.Circuit.TableLabel(i))
		}
		p.selectors = append(p.selectors, sel)
	}
	return p, nil
}

// CheckClaim checks at ζ that every table's folded constraints are its quotient times the
// vanishing polynomial, and that the terminals of all lookups add up to zero (verify_batch
// upstream; docs/internals/protocol.md).
func (s Typed[T]) CheckClaim(c *ClaimOf[T]) error {
	x := s.Evaluator()
	for i := range s.Circuit.Tables {
		if !x.Vanishes(s.Defect(c, i)) {
			return fmt.Errorf("%w: %s", ErrConstraints, s.Circuit.TableLabel(i))
		}
	}
	var sum T
	for _, t := range c.Terminals {
		if t != nil {
			sum = x.Add(sum, *t)
		}
	}
	if !x.Vanishes(sum) {
		return ErrBalance
	}
	return nil
}

// nodeValues are lists of the values of a table's nodes: tens of kilobytes for each proof.
// There is one pool for each length of an element.
var nodeValues [field.WideDegree + 1]sync.Pool

// Defect is what the folded constraints of a table at ζ, over the vanishing polynomial,
// exceed its quotient by, which is put together from the opened chunks.
func (s Typed[T]) Defect(c *ClaimOf[T], table int) T {
	x, t, l, o := s.Evaluator(), &s.Circuit.Tables[table], &s.Layout.Tables[table], &c.Opened[table]
	sel := c.Point.selectors[table]
	pool := &nodeValues[field.Stride[T]()]
	memory, ok := pool.Get().(*[]T)
	if !ok {
		memory = new([]T)
	}
	defer pool.Put(memory)
	nodes := x.Nodes(t, &air.PointOf[T]{
		Main: o.MainLocal, MainNext: o.MainNext,
		Prep: o.PrepLocal, PrepNext: o.PrepNext,
		Publics: c.Publics[table], Periodic: s.periodicAt(c.Point, table, c.Periodic.Of(table)),
		First: sel.First, Last: sel.Last, Trans: sel.Trans,
		Memory: *memory,
	})
	*memory = nodes
	var acc T
	for _, id := range t.Constraints {
		acc = x.Add(x.Mul(acc, c.Alpha), nodes[id])
	}
	if l.Width() > 0 {
		for _, v := range lookup.EvalIn(l, x, c.Lookups, &lookup.PointOf[T]{
			Nodes: nodes, Perm: s.recompose(o.PermLocal), PermNext: s.recompose(o.PermNext),
			Terminal: *c.Terminals[table],
			First:    sel.First, Last: sel.Last, Trans: sel.Trans,
		}) {
			acc = x.Add(x.Mul(acc, c.Alpha), v)
		}
	}
	return x.Sub(x.Mul(acc, sel.InvVanishing), s.quotientAt(c.Point, table, o.Quotient))
}

// recompose turns opened base columns into the extension columns that they make up.
func (s Typed[T]) recompose(base []T) []T {
	x, d := s.Evaluator(), s.Ext.D
	out := make([]T, len(base)/d)
	for i := range out {
		out[i] = x.FromBasis(base[i*d : (i+1)*d])
	}
	return out
}

// quotientAt is the quotient of a table at ζ: Σ_c chunk_c(ζ)·Π_{j≠c} Z_j(ζ)/Z_j(s_c),
// where Z_j(X) = X^N - s_j^N vanishes on the coset s_j·H of chunk j, N being the order of H.
func (s Typed[T]) quotientAt(p *ZetaPointOf[T], table int, chunks [][]T) T {
	x, f := s.Evaluator(), s.Ext.Base
	log, lc := p.logHeights[table], s.Layout.Tables[table].LogChunks
	power := x.Exp2(p.Zeta, log)
	shifts := f.Powers(f.Exp2(f.Generator(), log), f.Root(lc), 1<<lc) // s_j^N
	// The Q shifts are the roots of Y^Q - s_0^(NQ), so the denominator of chunk c is the
	// derivative there: Q·s_0^(NQ)/s_c^N. Horner's rule adds up the numerators.
	var q T
	before := x.One() // Π_{j<c} Z_j(ζ)
	for c, chunk := range chunks {
		vanishing := x.SubBase(power, shifts[c])
		q = x.Add(x.Mul(q, vanishing), x.Mul(x.MulBase(x.FromBasis(chunk), shifts[c]), before))
		before = x.Mul(before, vanishing)
	}
	return x.MulBase(q, f.Inv(f.Mul(f.FromUint(1<<lc), f.Exp2(shifts[0], lc))))
}
