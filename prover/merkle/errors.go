//width:any

package merkle

import "errors"

// The ways in which a multiproof can be wrong.
var (
	ErrCapLength        = errors.New("merkle: the cap has the wrong number of digests")
	ErrRowShape         = errors.New("merkle: an opened row has the wrong width")
	ErrInconsistentRows = errors.New("merkle: the same row is opened with different values")
	ErrSiblingCount     = errors.New("merkle: the multiproof has the wrong number of siblings")
	ErrCapMismatch      = errors.New("merkle: the opened rows do not hash to the cap")
)
