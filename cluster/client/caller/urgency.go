package caller

import (
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
)

// Urgency says how soon a tenant wants a proof, and how many workers may see its witness.
type Urgency struct {
	// Deadline is the time, by this machine's clock, at which the job fails unless it is released. Zero means never.
	Deadline time.Time
	// Priority orders the tenant's own jobs, higher first.
	Priority int32
	// MaxWorkers limits the workers that share the proof. Zero is no limit.
	MaxWorkers uint32
}

// Apply puts the urgency into a request that is about to be sent. The request states the time that is left, so the
// clocks of the caller and the leader do not have to agree. Apply returns an error if no time is left.
func (u Urgency) Apply(req *rppv1.SubmitRequest) error {
	if req.Priority, req.MaxWorkers = u.Priority, u.MaxWorkers; u.Deadline.IsZero() {
		return nil
	}
	if req.DeadlineInMs = time.Until(u.Deadline).Milliseconds(); req.DeadlineInMs <= 0 {
		return fault.New(fault.CodeDeadline, "the deadline passed before the job was submitted")
	}
	return nil
}

// urgencyOf is the inverse of Apply.
func urgencyOf(req *rppv1.SubmitRequest) Urgency {
	u := Urgency{Priority: req.Priority, MaxWorkers: req.MaxWorkers}
	if req.DeadlineInMs != 0 {
		u.Deadline = time.Now().Add(time.Duration(req.DeadlineInMs) * time.Millisecond)
	}
	return u
}
