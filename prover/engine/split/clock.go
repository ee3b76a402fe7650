//width:any

package split

import "time"

// The width:any directive above says that this file does not depend on the width of a field element, so the generator
// of prover/goldilocks (the prover for a 64-bit field) does not copy it.

// Clock lets the coordinator of a split proof detect participants whose answers are late. Without a clock, or with a zero
// Clock, no participant is late.
type Clock struct {
	Now   func() time.Time
	After func(time.Duration) <-chan time.Time // if it is nil, no participant is late
	CPU   func() time.Duration                 // the CPU time of this process for this proof; may be nil
}
