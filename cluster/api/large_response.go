package api

import "context"

// AdmitLargeAnswer limits how many large answers one caller gets at once. A handler calls it, with its context, before it
// loads a large answer to a small request. The call then holds one of the slots for large calls until its answer is
// written. If no slot is free, AdmitLargeAnswer returns an overload error. A call holds at most one such slot.
// AdmitLargeAnswer does nothing for a call that has not passed through the Server's admission control.
func AdmitLargeAnswer(ctx context.Context) (err error) {
	if c := callOf(ctx); c.admission != nil && c.large == nil {
		c.large, err = c.admission.acquire(classLarge, c.caller.Identity)
	}
	return err
}

// ReserveAnswer waits until the node has memory for an answer of the given size. A handler calls it, with its context,
// before it loads such an answer. The reservation replaces an earlier one of the call, and lasts until the answer is
// written. A user gets an overload error after answerWaitMax, and a node when ctx ends.
// ReserveAnswer does nothing for a call that has not passed through the Server's admission control.
func ReserveAnswer(ctx context.Context, bytes int64) (err error) {
	c := callOf(ctx)
	if c.admission == nil || bytes < reservedAnswerBytesMin {
		return nil
	}
	budget := &c.admission.userAnswers
	switch {
	case c.route.class == classReport:
		budget = &c.admission.reportAnswers
	case c.caller.Role.Node():
		budget = &c.admission.nodeAnswers
	default:
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, answerWaitMax)
		defer cancel()
		if c.admission.pressure.IsHigh() {
			bytes *= shortAnswerFactor
		}
	}
	party := partyOf(c.caller.Identity)
	c.answer.Release()
	c.answer, err = budget.Wait(ctx, party, bytes)
	switch {
	case err == nil:
		return nil
	case budget.ExceedsShare(party, bytes):
		return overloadError(tenantAtLimit+" downloads that fill its share of %d MiB", budget.Size>>21)
	}
	return overloadError("downloads fill the %d MiB that are reserved for them", budget.Size>>20)
}

// ShrinkAnswer gives back what ReserveAnswer has reserved beyond the given size.
func ShrinkAnswer(ctx context.Context, bytes int64) { callOf(ctx).answer.Shrink(bytes) }

// releaseAnswer releases what AdmitLargeAnswer and ReserveAnswer have taken, if anything.
func (c *call) releaseAnswer() {
	c.answer.Release()
	if c.large != nil {
		c.large.release()
	}
}
