package air

import "rpp-node/prover/field"

// DegreeLimit is where degrees stop growing: far above what any blow-up allows, and far
// below where sums of them over the messages of a column could overflow. Without it a
// long chain of products would come round to a small degree, and be given quotient
// chunks in which any value fits.
const DegreeLimit = 1 << 20

// Degrees returns the degree multiple of every node, by upstream's rules: columns and
// the first/last selectors count 1, the transition selector and constants 0; sums take
// the larger, products add. Constants fold first (const∘const, 0+x, x-0, 0-x, 1·x, 0·x),
// which matters where a factor vanishes.
func (t *Table) Degrees(f *field.Field) []int {
	// One record for each node halves the cache misses of a large graph.
	type info struct {
		value    field.Elem
		degree   int32
		constant bool
	}
	deg := make([]int, len(t.Nodes))
	inf := make([]info, len(t.Nodes))
	constant := func(value field.Elem) info { return info{value: value, constant: true} }
	for i, n := range t.Nodes {
		switch n.Op {
		case OpConst:
			inf[i] = constant(n.Value)
		case OpMain, OpPrep, OpPeriodic, OpFirst, OpLast:
			inf[i].degree = 1
		case OpPublic, OpTrans:
		case OpNeg:
			if inf[i] = inf[n.A]; inf[i].constant {
				inf[i] = constant(f.Neg(inf[i].value))
			}
		case OpAdd, OpSub:
			switch a, b := inf[n.A], inf[n.B]; {
			case a.constant && b.constant && n.Op == OpAdd:
				inf[i] = constant(f.Add(a.value, b.value))
			case a.constant && b.constant:
				inf[i] = constant(f.Sub(a.value, b.value))
			default:
				inf[i].degree = max(a.degree, b.degree)
			}
		case OpMul:
			switch a, b := inf[n.A], inf[n.B]; {
			case a.constant && b.constant:
				inf[i] = constant(f.Mul(a.value, b.value))
			case a == constant(0), b == constant(0):
				inf[i] = constant(0)
			default:
				inf[i].degree = min(a.degree+b.degree, DegreeLimit)
			}
		}
		deg[i] = int(inf[i].degree)
	}
	return deg
}

// BaseDegree is the largest degree of the table's own constraints, or the hint where the
// table has one.
func (t *Table) BaseDegree(deg []int) int {
	if t.MaxDegree != NoDegreeHint {
		return t.MaxDegree
	}
	d := 0
	for _, c := range t.Constraints {
		d = max(d, deg[c])
	}
	return d
}

// PolynomialDegrees returns the degree of every node as a polynomial, for a table of the given
// height whose periodic columns have the given periods. A column of period P has degree
// rows − rows/P, so products of periodic columns can need fewer quotient chunks than Degrees
// suggests. Constants are expected to be folded already.
func (t *Table) PolynomialDegrees(rows int, periods []int) []int {
	deg := make([]int, len(t.Nodes))
	for i, n := range t.Nodes {
		switch n.Op {
		case OpMain, OpPrep, OpFirst, OpLast:
			deg[i] = rows - 1
		case OpPeriodic:
			deg[i] = rows - rows/periods[n.A]
		case OpTrans:
			deg[i] = 1
		case OpNeg:
			deg[i] = deg[n.A]
		case OpAdd, OpSub:
			deg[i] = max(deg[n.A], deg[n.B])
		case OpMul:
			deg[i] = min(deg[n.A]+deg[n.B], DegreeLimit*rows)
		}
	}
	return deg
}
