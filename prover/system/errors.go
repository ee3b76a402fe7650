//width:any

package system

import "errors"

// The ways in which a system or an instance of it can be unsound or out of bounds.
var (
	ErrQuotientDegree = errors.New("system: more quotient chunks than the blow-up allows")
	ErrSeed           = errors.New("system: seed must be empty or 8 elements")
	ErrHeights        = errors.New("system: table heights not allowed")
	ErrPublics        = errors.New("system: wrong number of public values")
	ErrPreprocessed   = errors.New("system: wrong preprocessed commitment")
)

// The ways in which a claim is false.
var (
	ErrZeta        = errors.New("system: the out-of-domain point is in a trace domain")
	ErrConstraints = errors.New("system: constraints do not match the quotient")
	ErrBalance     = errors.New("system: lookup terminals do not add up to zero")
)

// ErrProtocol is wrapped by the errors for a Protocol that is inconsistent or out of range.
var ErrProtocol = errors.New("system: invalid protocol")

// ErrHiding is wrapped by the errors for parameters or heights with which the masks would not hide
// the witness.
var ErrHiding = errors.New("system: the masks would not hide the witness")
