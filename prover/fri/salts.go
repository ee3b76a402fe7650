package fri

import (
	"fmt"

	"rpp-node/prover/codec"
	"rpp-node/prover/merkle"
)

// open checks that a tree contains the opened rows at the given leaves. A leaf has each salt directly
// after its row, so the salts of a matrix are checked as one more matrix of the same height.
func (s *session[T]) open(trees Trees, shape *merkle.Shape, commitment []merkle.Digest, at []int, in *codec.BatchOpening) error {
	if trees.Salt == 0 && in.Salts == nil {
		return s.checker.Verify(trees.Suite, shape, trees.CapHeight, commitment, at, in.Rows, in.Siblings)
	}
	if trees.Salt == 0 || len(in.Salts) != len(in.Rows) {
		return fmt.Errorf("%w: %d queries have salts", merkle.ErrRowShape, len(in.Salts))
	}
	var salted merkle.Shape
	for m, h := range shape.LogHeights {
		salted.LogHeights = append(salted.LogHeights, h, h)
		salted.Widths = append(salted.Widths, shape.Widths[m], trees.Salt)
	}
	rows := s.queries.Take(len(in.Rows), 0)
	for q := range rows {
		if len(in.Salts[q]) != len(in.Rows[q]) {
			return fmt.Errorf("%w: query %d has %d salts for %d rows", merkle.ErrRowShape, q, len(in.Salts[q]), len(in.Rows[q]))
		}
		rows[q] = s.rows.Take(2*len(in.Rows[q]), 0)
		for m, row := range in.Rows[q] {
			rows[q][2*m], rows[q][2*m+1] = row, in.Salts[q][m]
		}
	}
	return s.checker.Verify(trees.Suite, &salted, trees.CapHeight, commitment, at, rows, in.Siblings)
}
