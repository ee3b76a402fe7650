//width:any

package format06

import "errors"

// ErrUnsupported is wrapped by the errors for heights with which proofs cannot be converted.
var ErrUnsupported = errors.New("the proof cannot be converted for Plonky3 0.6")
