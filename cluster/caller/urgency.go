package caller

import (
	"context"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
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

// prepareUrgency is Apply for a request to this caller's cluster. An older leader would drop the fields and accept the
// job, so prepareUrgency first makes sure that every voter knows them.
func (c *Caller) prepareUrgency(ctx context.Context, u Urgency, req *rppv1.SubmitRequest) error {
	if u == (Urgency{}) {
		return nil
	}
	if !c.knowsUrgency.Load() {
		status, err := c.Cluster.Status(ctx, &rppv1.StatusRequest{})
		if err != nil {
			return err
		}
		if status.LogVersion < fsm.TenantsVersion {
			refusal := fault.New(fault.CodeNotFinalised, "the cluster does not support deadlines, priorities and limits on workers yet, so the job was not submitted")
			refusal.Remedy = "submit the job without them, or ask the operator to upgrade the cluster and to run 'rpp-node cluster finalise'"
			return refusal
		}
		c.knowsUrgency.Store(true)
	}
	return u.Apply(req)
}
