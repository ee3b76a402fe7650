//width:any

package split

import "errors"

// The width:any directive above says that this file does not depend on the width of a field element, so the generator
// of prover/goldilocks (the prover for a 64-bit field) does not copy it.

// ErrTooFew ends a proof whose participants lack the memory for all shards, usually because a helper was lost.
var ErrTooFew = errors.New("proving group: too many helpers are lost, and the others lack the memory for their shards")

// ErrFrame is wrapped by the errors for malformed messages.
var ErrFrame = errors.New("proving group: malformed frame")
