package node

import "time"

// pace has what a node does again and again happen at the same moments. To wake a process costs
// more than most of these rounds do.
type pace struct{ origin time.Time }

// next fires at the next multiple of a pause.
func (p pace) next(pause time.Duration) <-chan time.Time {
	return time.After(pause - time.Since(p.origin)%pause)
}
