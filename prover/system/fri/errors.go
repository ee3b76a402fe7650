//width:any

package fri

import "errors"

// The ways in which the low-degree test's part of a proof can be wrong, besides those of
// package merkle.
var (
	ErrRoundCount    = errors.New("fri: wrong number of folding rounds")
	ErrArity         = errors.New("fri: the arity of a round does not match the folding schedule")
	ErrQueryCount    = errors.New("fri: wrong number of queries")
	ErrSiblingValues = errors.New("fri: a query has the wrong number of sibling values")
	ErrInputCount    = errors.New("fri: wrong number of opened commitments")
	ErrFinalPolyLen  = errors.New("fri: the final polynomial has the wrong length")
	ErrPoW           = errors.New("fri: proof-of-work witness rejected")
	ErrPoint         = errors.New("fri: the opening point is in the evaluation domain")
	ErrConstantInput = errors.New("fri: an input of one row is not constant")
	ErrFinalPoly     = errors.New("fri: the folded codeword does not match the final polynomial")
	ErrTooShort      = errors.New("fri: a matrix has too few rows for the low-degree test")
	ErrInputOpening  = errors.New("fri: invalid Merkle opening of committed rows")
	ErrRoundOpening  = errors.New("fri: invalid Merkle opening of a folded codeword")
)
