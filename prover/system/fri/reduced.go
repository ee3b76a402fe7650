package fri

import (
	"slices"

	"rpp-node/prover/field"
)

// quotient is Σ α^k·(f(z) - f(x))/(z - x) over the columns f of all matrices of a height
// that are opened at z, for the point x of each query.
type quotient[T field.Element] struct {
	logHeight int
	z         T
	claimed   T   // Σ α^k·f(z)
	opened    []T // Σ α^k·f(x), by query
	inverses  []T // 1/(z - x), by query
}

// dotValues are how many values of rows are brought together and reduced at a time, in the
// first level of cache; but at least dotRows rows.
const (
	dotValues = 4096
	dotRows   = 16
)

// reduced returns the quotients' sum at each query's point, for each height of which there
// is a matrix. The queries' rows are those that the trees contain. All queries are worked
// on side by side: one at a time they would be half of a verification.
func (s *session[T]) reduced() ([][]T, error) {
	x, n := s.x, len(s.indices)
	widest := 0
	for _, r := range s.rounds {
		for _, m := range r.Mats {
			widest = max(widest, m.Width)
		}
	}
	s.powers.Set(x, s.alpha, widest)
	next := s.exts.Take(s.logMax+1, 0) // the power of α at which the height goes on
	for h := range next {
		next[h] = x.One()
	}
	points := make([][]field.Elem, s.logMax+1) // the queries' ones, by height
	var quotients []*quotient[T]
	rows, dots := s.elems.Take(max(dotValues, dotRows*widest), 0), s.exts.Zeros(n)
	for i := range s.p.Inputs {
		for j, m := range s.rounds[i].Mats {
			together := max(dotValues/max(m.Width, 1)/dotRows, 1) * dotRows
			for from := 0; from < n; from += together {
				to, width := min(from+together, n), len(s.p.Inputs[i].Rows[from][j])
				rows = rows[:0]
				for _, query := range s.p.Inputs[i].Rows[from:to] {
					rows = append(rows, query[j]...)
				}
				s.powers.RowDots(dots[from:to], rows, width, width)
			}
			step := x.Exp(s.alpha, uint64(m.Width))
			for _, o := range m.Openings {
				at := slices.IndexFunc(quotients, func(q *quotient[T]) bool { return q.logHeight == m.LogHeight && q.z == o.Z })
				if at < 0 {
					if points[m.LogHeight] == nil {
						points[m.LogHeight] = s.points(m.LogHeight)
					}
					q, err := s.newQuotient(m.LogHeight, o.Z, points[m.LogHeight])
					if err != nil {
						return nil, err
					}
					at, quotients = len(quotients), append(quotients, q)
				}
				q, start := quotients[at], &next[m.LogHeight]
				q.claimed = x.Add(q.claimed, x.Mul(*start, s.combine(o.Values)))
				x.ScaleAddVec(q.opened, *start, dots)
				x.MulTo(start, start, &step)
			}
		}
	}
	out := make([][]T, max(s.logMax, s.Params.LogBlowup)+1)
	for _, q := range quotients {
		if out[q.logHeight] == nil {
			out[q.logHeight] = s.exts.Zeros(n)
		}
		x.AffineVec(q.opened, q.claimed, x.Neg(x.One()), q.opened)
		x.MulAddVec(out[q.logHeight], q.opened, q.inverses)
	}
	return out, nil
}

// combine is Σ α^k·values[k], one coefficient of the values after the other: a row each for
// the kernel that reduces the opened rows.
func (s *session[T]) combine(values []T) T {
	d, n := s.Ext.D, len(values)
	rows := s.elems.Take(d*n, 0)
	for k := range values {
		for i, c := range field.Parts(&values[k])[:d] {
			rows[i*n+k] = c
		}
	}
	var sums [field.WideDegree]T
	s.powers.RowDots(sums[:d], rows, n, n)
	return s.x.FromBasis(sums[:d])
}

// points are those at which the queries read matrices of a height.
func (s *session[T]) points(logHeight int) []field.Elem {
	f, shift := s.Ext.Base, s.Ext.Base.Generator()
	out := s.elems.Take(len(s.indices), 0)
	for i, index := range s.indices {
		out[i] = f.Mul(shift, point(f, index>>(s.logMax-logHeight)))
	}
	return out
}

// newQuotient returns a sum of no columns, with the inverses: made one at a time, these
// would be a third of a verification.
func (s *session[T]) newQuotient(logHeight int, z T, points []field.Elem) (*quotient[T], error) {
	n := len(points)
	q := &quotient[T]{logHeight: logHeight, z: z, opened: s.exts.Zeros(n), inverses: s.exts.Zeros(n)}
	s.x.InverseDifferences(q.inverses, z, points)
	if slices.Contains(q.inverses, s.x.Zero()) { // z is the point
		return nil, ErrPoint
	}
	return q, nil
}
