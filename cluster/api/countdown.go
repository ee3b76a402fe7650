package api

import (
	"time"

	"connectrpc.com/connect"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// deadlineCountdown keeps the deadline of a job from moving when its submission is repeated. The request states the deadline
// as a duration, so every try must state what is left of it. A nil countdown does nothing.
type deadlineCountdown struct {
	request    *rppv1.SubmitRequest
	originalMS int64
	deadline   time.Time
}

// countdownOf returns nil unless the request submits a job with a deadline.
func countdownOf(req connect.AnyRequest) *deadlineCountdown {
	r, _ := req.Any().(*rppv1.SubmitRequest)
	ms := r.GetDeadlineInMs()
	if ms <= 0 || ms > DeadlineMax.Milliseconds() {
		return nil
	}
	return &deadlineCountdown{r, ms, time.Now().Add(time.Duration(ms) * time.Millisecond)}
}

func (c *deadlineCountdown) endsWithin(d time.Duration) bool {
	return c != nil && time.Until(c.deadline) <= d
}

func (c *deadlineCountdown) update() {
	if c != nil {
		c.request.DeadlineInMs = max(time.Until(c.deadline).Milliseconds(), 1) // 0 would mean no deadline
	}
}

// restore leaves the request as its caller has made it.
func (c *deadlineCountdown) restore() {
	if c != nil && c.request.DeadlineInMs != c.originalMS {
		c.request.DeadlineInMs = c.originalMS
	}
}
