package fri

import (
	"fmt"
	"slices"

	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/codec"
)

// fold folds all queries down to the final polynomial. It returns, for each round, the
// rows that its tree must contain, one query after the other.
func (s *session[T]) fold() ([][]field.Elem, error) {
	x, f, n := s.x, s.Ext.Base, len(s.indices)
	inputs, err := s.reduced()
	if err != nil {
		return nil, err
	}
	opened := make([][]field.Elem, len(s.arities))
	word := s.exts.Take(n<<slices.Max(append([]int{0}, s.arities...)), 0)
	cur, at, h := s.exts.Zeros(n), append(s.ints.Take(n, 0)[:0], s.indices...), s.logMax
	copy(cur, inputs[h])
	for i, a := range s.arities {
		rows := s.elems.Take(n*x.D<<a, 0)[:0]
		for q, siblings := range s.p.Rounds[i].Values {
			row, pos := word[q<<a:][:1<<a], at[q]&(1<<a-1)
			copy(row, siblings[:pos])
			row[pos] = cur[q]
			copy(row[pos+1:], siblings[pos:])
			for k := range row {
				rows = append(rows, field.Parts(&row[k])[:x.D]...)
			}
			at[q] >>= a
		}
		opened[i] = rows
		NewFolderOf(x, h, a, s.betas[i]).FoldRowsAt(cur, word, at)
		h -= a
		if inputs[h] != nil {
			x.ScaleAddVec(cur, s.checks.rollIn(x, s.betas[i], a), inputs[h])
		}
	}
	stop := s.Params.LogBlowup + s.Params.LogFinalPolyLen
	for q := range cur {
		if constant := inputs[s.Params.LogBlowup]; constant != nil && constant[q] != x.Zero() {
			return nil, fmt.Errorf("%w: query %d", ErrConstantInput, q)
		}
		if h != stop {
			return nil, fmt.Errorf("%w: folded to height 2^%d, want 2^%d", ErrRoundCount, h, stop)
		}
		var want T
		at := point(f, at[q])
		for _, c := range slices.Backward(s.p.FinalPoly) {
			want = x.Add(x.MulBase(want, at), c)
		}
		if cur[q] != want {
			return nil, fmt.Errorf("%w: query %d", ErrFinalPoly, q)
		}
	}
	return opened, nil
}

// openRounds checks that the rounds' trees contain the rows that were folded.
func (s *session[T]) openRounds(opened [][]field.Elem) error {
	n, h := len(s.indices), s.logMax
	list := make([]treeOpening, len(s.arities))
	for i, a := range s.arities {
		h -= a
		width := s.Ext.D << a
		at, row, rows := s.ints.Take(n, 0), s.rows.Take(n, 0), s.queries.Take(n, 0)
		for q, index := range s.indices {
			at[q] = index >> (s.logMax - h)
			row[q] = opened[i][q*width:][:width]
			rows[q] = row[q : q+1]
		}
		shape := merkle.Shape{LogHeights: []int{h}, Widths: []int{width}}
		in := codec.BatchOpening{Rows: rows, Siblings: s.p.Rounds[i].Siblings, Salts: s.p.Rounds[i].Salts}
		list[i] = s.opening(s.folds, shape, s.p.Commits[i], at, &in)
	}
	if i, err := s.checkOpenings(list); err != nil {
		return fmt.Errorf("%w: round %d: %w", ErrRoundOpening, i, err)
	}
	return nil
}
