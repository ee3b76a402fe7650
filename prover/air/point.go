package air

import (
	"slices"

	"rpp-node/prover/field"
)

// PointOf is what EvalPoint needs to know of one point of the extension: the opened
// columns and the selectors there.
type PointOf[T field.Element] struct {
	Main, MainNext []T
	Prep, PrepNext []T
	Periodic       []T
	Publics        []field.Elem
	First, Last    T
	Trans          T
	Memory         []T // for what EvalPoint returns, as far as it suffices
}

// EvalPointOf evaluates every node of t at a point. The slices of in must have the lengths
// that the table declares.
func EvalPointOf[T field.Element](t *Table, x field.Arithmetic[T], in *PointOf[T]) []T {
	v := slices.Grow(in.Memory[:0], len(t.Nodes))[:len(t.Nodes)]
	for i, n := range t.Nodes {
		switch n.Op {
		case OpConst:
			v[i] = x.FromBase(n.Value)
		case OpMain:
			v[i] = in.Main[n.B]
			if n.A == 1 {
				v[i] = in.MainNext[n.B]
			}
		case OpPrep:
			v[i] = in.Prep[n.B]
			if n.A == 1 {
				v[i] = in.PrepNext[n.B]
			}
		case OpPeriodic:
			v[i] = in.Periodic[n.A]
		case OpPublic:
			v[i] = x.FromBase(in.Publics[n.A])
		case OpFirst:
			v[i] = in.First
		case OpLast:
			v[i] = in.Last
		case OpTrans:
			v[i] = in.Trans
		case OpAdd:
			x.AddTo(&v[i], &v[n.A], &v[n.B])
		case OpSub:
			v[i] = x.Sub(v[n.A], v[n.B])
		case OpMul:
			x.MulTo(&v[i], &v[n.A], &v[n.B])
		case OpNeg:
			v[i] = x.Neg(v[n.A])
		}
	}
	return v
}
