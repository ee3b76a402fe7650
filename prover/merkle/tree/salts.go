package tree

import "rpp-node/prover/matrix"

// SaltReader gives the salts of the rows of one matrix. It belongs to one goroutine. A matrix.Matrix
// is a SaltReader, but salts that are derived as they are hashed need no memory.
type SaltReader interface {
	// Rows returns the salts of rows [from, to). They are valid until the next call.
	Rows(from, to int) matrix.Matrix
}

// Salter returns a new reader for the matrix at the given position in a tree's list.
type Salter func(mat int) SaltReader

// private returns the tree as one goroutine may hash it: with salts, a copy that has its own readers.
func (t *Tree) private() *Tree {
	if t.salter == nil {
		return t
	}
	c := &Tree{suite: t.suite, base: t.base, mats: t.mats, hashed: t.hashed, width: t.width}
	for i := range t.mats {
		c.salts = append(c.salts, t.salter(i))
	}
	return c
}
