package fri

import (
	"fmt"
	"slices"

	"rpp-node/prover/field"
	"rpp-node/prover/internal/parallel"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/codec"
)

// treeOpening claims that a Merkle tree contains rows at some leaves.
type treeOpening struct {
	trees      Trees
	shape      merkle.Shape
	commitment []merkle.Digest
	at         []int
	rows       [][][]field.Elem
	siblings   []merkle.Digest
	invalid    error // why the salts do not fit the rows
}

// opening returns the claim that a tree contains the opened rows at the given leaves. A leaf has each salt directly
// after its row, so the salts of a matrix are checked as one more matrix of the same height.
func (s *session[T]) opening(trees Trees, shape merkle.Shape, commitment []merkle.Digest, at []int, in *codec.BatchOpening) treeOpening {
	o := treeOpening{trees: trees, shape: shape, commitment: commitment, at: at, rows: in.Rows, siblings: in.Siblings}
	if trees.Salt == 0 && in.Salts == nil {
		return o
	}
	if trees.Salt == 0 || len(in.Salts) != len(in.Rows) {
		return treeOpening{invalid: fmt.Errorf("%w: %d queries have salts", merkle.ErrRowShape, len(in.Salts))}
	}
	o.shape, o.rows = merkle.Shape{}, s.queries.Take(len(in.Rows), 0)
	for m, h := range shape.LogHeights {
		o.shape.LogHeights = append(o.shape.LogHeights, h, h)
		o.shape.Widths = append(o.shape.Widths, shape.Widths[m], trees.Salt)
	}
	for q := range o.rows {
		if len(in.Salts[q]) != len(in.Rows[q]) {
			return treeOpening{invalid: fmt.Errorf("%w: query %d has %d salts for %d rows", merkle.ErrRowShape, q, len(in.Salts[q]), len(in.Rows[q]))}
		}
		o.rows[q] = s.rows.Take(2*len(in.Rows[q]), 0)
		for m, row := range in.Rows[q] {
			o.rows[q][2*m], o.rows[q][2*m+1] = row, in.Salts[q][m]
		}
	}
	return o
}

// checkOpenings returns the first claim that is false, and its error.
func (s *session[T]) checkOpenings(list []treeOpening) (int, error) {
	s.checkers = slices.Grow(s.checkers[:0], len(list))[:len(list)]
	return parallel.FirstError(s.Loop, len(list), func(worker, i int) error {
		o := &list[i]
		if o.invalid != nil {
			return o.invalid
		}
		return s.checkers[worker].Verify(o.trees.Suite, &o.shape, o.trees.CapHeight, o.commitment, o.at, o.rows, o.siblings)
	})
}
