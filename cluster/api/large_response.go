package api

import "context"

// AdmitLargeAnswer limits how many large answers are in memory at once. A handler calls it, with its context, before it
// loads a large answer to a small request. The call then holds one of the slots for large calls until its answer is
// written. If no slot is free, AdmitLargeAnswer returns an overload error. A call holds at most one such slot.
// AdmitLargeAnswer does nothing for a call that has not passed through the Server's admission control.
func AdmitLargeAnswer(ctx context.Context) (err error) {
	if c := callOf(ctx); c.admission != nil && c.large == nil {
		c.large, err = c.admission.acquire(classLarge, c.caller.Identity)
	}
	return err
}

// releaseLargeSlot releases the slot that AdmitLargeAnswer has taken, if any.
func (c *call) releaseLargeSlot() {
	if c.large != nil {
		c.large.release()
	}
}
