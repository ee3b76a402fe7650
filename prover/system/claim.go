package system

import (
	"errors"
	"fmt"
	"sync"

	"rpp-node/prover/air"
	"rpp-node/prover/codec"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
)

// The ways in which a claim is false.
var (
	ErrZeta        = errors.New("system: the out-of-domain point is in a trace domain")
	ErrConstraints = errors.New("system: constraints do not match the quotient")
	ErrBalance     = errors.New("system: lookup terminals do not add up to zero")
)

// Claim is what a proof says of its tables at ζ, and the challenges up to there. Both
// sides judge it by CheckClaim: the verifier, which must know besides that the opened values are
// those of the committed polynomials, and the prover, before it pays for showing that.
type Claim struct {
	Lookups   *lookup.Challenges // nil without lookups
	Alpha     field.E
	Point     *ZetaPoint
	Publics   [][]field.Elem
	Opened    []codec.Opened // as long as the circuit says
	Terminals []*field.E     // nil where a table has no lookups
	Periodic  air.Periodic
}

// ZetaPoint is ζ as the tables of a proof see it.
type ZetaPoint struct {
	Zeta       field.E
	logHeights []int
	selectors  []Selectors
}

// PointAt evaluates every table's selectors at ζ. It fails with ErrZeta where ζ lies in a
// trace domain: there the quotient says nothing about the constraints.
func (s *System) PointAt(zeta field.E, logHeights []int) (*ZetaPoint, error) {
	p := &ZetaPoint{Zeta: zeta, logHeights: logHeights}
	for i, h := range logHeights {
		sel, ok := SelectorsAt(s.Ext, h, zeta)
		if !ok {
			return nil, fmt.Errorf("%w: table %q", ErrZeta, s.Circuit.Tables[i].Name)
		}
		p.selectors = append(p.selectors, sel)
	}
	return p, nil
}

// CheckClaim checks at ζ that every table's folded constraints are its quotient times the
// vanishing polynomial, and that the terminals of all lookups add up to zero (verify_batch
// upstream; docs/protocol.md).
func (s *System) CheckClaim(c *Claim) error {
	for i := range s.Circuit.Tables {
		if s.Defect(c, i) != (field.E{}) {
			return fmt.Errorf("%w: table %q", ErrConstraints, s.Circuit.Tables[i].Name)
		}
	}
	var sum field.E
	for _, t := range c.Terminals {
		if t != nil {
			sum = s.Ext.Add(sum, *t)
		}
	}
	if sum != (field.E{}) {
		return ErrBalance
	}
	return nil
}

// nodeValues are lists of the values of a table's nodes: tens of kilobytes for each proof.
var nodeValues = sync.Pool{New: func() any { return new([]field.E) }}

// Defect is what the folded constraints of a table at ζ, over the vanishing polynomial,
// exceed its quotient by, which is put together from the opened chunks.
func (s *System) Defect(c *Claim, table int) field.E {
	x, t, l, o := s.Ext, &s.Circuit.Tables[table], &s.Layout.Tables[table], &c.Opened[table]
	sel := c.Point.selectors[table]
	memory := nodeValues.Get().(*[]field.E)
	defer nodeValues.Put(memory)
	nodes := t.EvalPoint(x, &air.Point{
		Main: o.MainLocal, MainNext: o.MainNext,
		Prep: o.PrepLocal, PrepNext: o.PrepNext,
		Publics: c.Publics[table], Periodic: s.periodicAt(c.Point, table, c.Periodic.Of(table)),
		First: sel.First, Last: sel.Last, Trans: sel.Trans,
		Memory: *memory,
	})
	*memory = nodes
	var acc field.E
	for _, id := range t.Constraints {
		acc = x.Add(x.Mul(acc, c.Alpha), nodes[id])
	}
	if l.Width() > 0 {
		for _, v := range l.Eval(x, c.Lookups, &lookup.Point{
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
func (s *System) recompose(base []field.E) []field.E {
	d := s.Ext.D
	out := make([]field.E, len(base)/d)
	for i := range out {
		out[i] = s.Ext.FromBasis(base[i*d : (i+1)*d])
	}
	return out
}

// quotientAt is the quotient of a table at ζ: Σ_c chunk_c(ζ)·Π_{j≠c} Z_j(ζ)/Z_j(s_c),
// where Z_j(X) = X^N - s_j^N vanishes on the coset s_j·H of chunk j, N being the order of H.
func (s *System) quotientAt(p *ZetaPoint, table int, chunks [][]field.E) field.E {
	x, f := s.Ext, s.Ext.Base
	log, lc := p.logHeights[table], s.Layout.Tables[table].LogChunks
	power := x.Exp2(p.Zeta, log)
	shifts := f.Powers(f.Exp2(f.Generator(), log), f.Root(lc), 1<<lc) // s_j^N
	// The Q shifts are the roots of Y^Q - s_0^(NQ), so the denominator of chunk c is the
	// derivative there: Q·s_0^(NQ)/s_c^N. Horner's rule adds up the numerators.
	var q field.E
	before := x.One() // Π_{j<c} Z_j(ζ)
	for c, chunk := range chunks {
		vanishing := x.SubBase(power, shifts[c])
		q = x.Add(x.Mul(q, vanishing), x.Mul(x.MulBase(x.FromBasis(chunk), shifts[c]), before))
		before = x.Mul(before, vanishing)
	}
	return x.MulBase(q, f.Inv(f.Mul(f.FromUint(1<<lc), f.Exp2(shifts[0], lc))))
}
