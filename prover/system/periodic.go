package system

import (
	"math/bits"

	"rpp-node/prover/field"
)

// periodicAt evaluates the periodic columns of a table at ζ. A column of N rows and period P is
// q(X^(N/P)), where q interpolates one period over the subgroup of order P.
func (s Typed[T]) periodicAt(p *ZetaPointOf[T], table int, columns [][]field.Elem) []T {
	if len(columns) == 0 {
		return nil
	}
	x, f := s.X, s.Ext.Base
	out := make([]T, len(columns))
	weights := map[int][]T{} // by period
	for c, column := range columns {
		period := len(column)
		if weights[period] == nil {
			// The point lies outside the subgroup, because ζ lies outside the trace domain.
			log := bits.TrailingZeros(uint(period))
			weights[period] = make([]T, period)
			x.BarycentricWeights(weights[period], x.Exp2(p.Zeta, p.logHeights[table]-log), f.One(), log, f.Powers(f.One(), f.Root(log), period))
		}
		for i, w := range weights[period] {
			out[c] = x.Add(out[c], x.MulBase(w, column[i]))
		}
	}
	return out
}
