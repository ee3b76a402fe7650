package lookup

import (
	"rpp-node/prover/air"
	"rpp-node/prover/field"
)

// ChallengesOf are what a batch's lookups draw: β, and for each bus α + (bus+1)·β^W.
type ChallengesOf[T field.Element] struct {
	Beta   T
	Prefix []T
}

// NewChallengesOf derives them from the sampled pair.
func NewChallengesOf[T field.Element](l *Layout, x field.Arithmetic[T], alpha, beta T) *ChallengesOf[T] {
	return NewChallengesIn(l, x, alpha, beta)
}

// NewChallengesIn is NewChallengesOf in any algebra.
func NewChallengesIn[T field.Element](l *Layout, x Algebra[T], alpha, beta T) *ChallengesOf[T] {
	c := &ChallengesOf[T]{Beta: beta, Prefix: make([]T, len(l.BusNames))}
	step := x.Exp(beta, uint64(l.MaxWidth))
	acc := alpha
	for i := range c.Prefix {
		acc = x.Add(acc, step)
		c.Prefix[i] = acc
	}
	return c
}

// PointOf is what the lookup constraints of a table see at one point.
type PointOf[T field.Element] struct {
	Nodes       []T // all nodes of the table there
	Perm        []T // permutation columns, put together again
	PermNext    []T
	Terminal    T
	First, Last T
	Trans       T
}

// EvalOf returns the lookup constraints of a table at a point, in assertion order.
func EvalOf[T field.Element](t *Table, x field.Arithmetic[T], ch *ChallengesOf[T], p *PointOf[T]) []T {
	return EvalIn(t, x, ch, p)
}

// EvalIn is EvalOf in any algebra.
func EvalIn[T field.Element](t *Table, x Algebra[T], ch *ChallengesOf[T], p *PointOf[T]) []T {
	out := make([]T, 0, len(t.Columns)+3)
	var sum T
	for k := range t.Columns {
		f := p.Perm[k+1]
		u, v := fraction(&t.Columns[k], x, ch, p.Nodes)
		out = append(out, x.Sub(x.Mul(u, f), v))
		sum = x.Add(sum, f)
	}
	acc := p.Perm[0]
	after := x.Add(acc, sum)
	return append(out,
		x.Mul(p.First, acc),
		x.Mul(p.Trans, x.Sub(p.PermNext[0], after)),
		x.Mul(p.Last, x.Sub(p.Terminal, after)))
}

// fraction returns U and V of a column.
func fraction[T field.Element](c *Column, x Algebra[T], ch *ChallengesOf[T], nodes []T) (u, v T) {
	denom := func(tp *air.Tuple) T {
		var acc T
		for _, id := range tp.Fields {
			acc = x.Add(x.Mul(acc, ch.Beta), nodes[id])
		}
		return x.Sub(ch.Prefix[c.Bus], acc)
	}
	if c.Exclusive {
		u = x.One()
		for i := range c.Tuples {
			tp := &c.Tuples[i]
			flag := nodes[tp.Flag]
			u = x.Add(u, x.Mul(flag, x.Sub(denom(tp), x.One())))
			v = x.Add(v, x.Mul(flag, nodes[tp.Count]))
		}
		return u, v
	}
	// (u, v) + m/d = (u·d, v·d + m·u)
	u = x.One()
	for i := range c.Tuples {
		tp := &c.Tuples[i]
		d := denom(tp)
		v = x.Add(x.Mul(v, d), x.Mul(nodes[tp.Count], u))
		u = x.Mul(u, d)
	}
	return u, v
}
