package api

import (
	"time"

	"connectrpc.com/connect"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// countdown keeps the deadline of a job from moving when its submission is repeated. The request states the deadline
// as a duration, so every try must state what is left of it. A nil countdown does nothing.
type countdown struct {
	request *rppv1.SubmitRequest
	firstMS int64
	end     time.Time
}

// countdownOf returns nil unless the request submits a job with a deadline.
func countdownOf(req connect.AnyRequest) *countdown {
	r, _ := req.Any().(*rppv1.SubmitRequest)
	ms := r.GetDeadlineInMs()
	if ms <= 0 || ms > DeadlineMax.Milliseconds() {
		return nil
	}
	return &countdown{r, ms, time.Now().Add(time.Duration(ms) * time.Millisecond)}
}

func (c *countdown) endsWithin(d time.Duration) bool { return c != nil && time.Until(c.end) <= d }

func (c *countdown) update() {
	if c != nil {
		c.request.DeadlineInMs = max(time.Until(c.end).Milliseconds(), 1) // 0 would mean no deadline
	}
}

// restore leaves the request as its caller has made it.
func (c *countdown) restore() {
	if c != nil && c.request.DeadlineInMs != c.firstMS {
		c.request.DeadlineInMs = c.firstMS
	}
}
