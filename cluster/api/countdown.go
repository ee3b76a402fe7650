package api

import (
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// deadlineCountdown keeps a job's deadline fixed while a Client retries the submission. The request states the deadline
// as a duration, so each retry must state the remaining time. The methods of a nil countdown do nothing.
type deadlineCountdown struct {
	request    *rppv1.SubmitRequest
	originalMS int64
	deadline   time.Time
}

// countdownOf starts the countdown for a request. It returns nil unless the request submits a job with a valid deadline,
// so that an invalid deadline reaches the server unchanged.
func countdownOf(req any) *deadlineCountdown {
	r, _ := req.(*rppv1.SubmitRequest)
	ms := r.GetDeadlineInMs()
	if ms <= 0 || ms > DeadlineMax.Milliseconds() {
		return nil
	}
	return &deadlineCountdown{r, ms, time.Now().Add(time.Duration(ms) * time.Millisecond)}
}

// endsWithin reports whether the job's deadline is at most d away.
func (c *deadlineCountdown) endsWithin(d time.Duration) bool {
	return c != nil && time.Until(c.deadline) <= d
}

// update writes the remaining time into the request.
func (c *deadlineCountdown) update() {
	if c != nil {
		c.request.DeadlineInMs = max(time.Until(c.deadline).Milliseconds(), 1) // 0 would mean no deadline
	}
}

// restore writes the original duration back, because the request belongs to the Client's caller.
func (c *deadlineCountdown) restore() {
	if c != nil && c.request.DeadlineInMs != c.originalMS {
		c.request.DeadlineInMs = c.originalMS
	}
}
