package api

import "context"

// AdmitLargeAnswer gives the call that a handler serves a slot of the large class, until its answer is
// written. A handler calls it before it loads a large answer to a small request.
func AdmitLargeAnswer(ctx context.Context) (err error) {
	if c := callOf(ctx); c.admission != nil && c.large == nil {
		c.large, err = c.admission.acquire(classLarge, c.caller.Identity)
	}
	return err
}

func (c *call) releaseLargeSlot() {
	if c.large != nil {
		c.large.release()
	}
}
