package fsm

import (
	"slices"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
)

// This file ends live (waiting or running) jobs. Equal requests share one job, and each request is a Subscription to
// that job. A job ends when a quorum of voters has verified its proof (see ReleaseJob), when it fails, or when its last
// active subscription is withdrawn. Each of these leads to finishJob.
//
// A rule that depends on logVersion was introduced in that version. Older entries must still replay without it.

// CancelJob withdraws the tenant's subscription with that idempotency key or, without a key, all of the tenant's
// subscriptions to Job. A live job is cancelled when it has no active subscription left. A released job is refused.
type CancelJob struct {
	Header
	Tenant         string
	IdempotencyKey string // if not empty, it identifies the job, and Job is ignored
	Job            JobID
}

func (*CancelJob) kind() kind { return kindCancelJob }

func (c *CancelJob) serialize(w *wire.Coder) {
	w.Text(&c.Tenant, maxNameBytes, "tenant")
	w.Text(&c.IdempotencyKey, maxIDBytes, "idempotency key")
	w.Fixed(c.Job[:], "job")
}

func (c *CancelJob) apply(t *transition) *fault.Error {
	id := c.Job
	if c.IdempotencyKey != "" {
		id = t.bySubscription[subscriptionKey{c.Tenant, c.IdempotencyKey}]
	}
	j := t.jobs[id]
	if j == nil || !j.IsKnownTo(c.Tenant) {
		return fault.New(fault.CodeNoJob, "tenant %s has no such job", c.Tenant)
	}
	if j.State == Released {
		return fault.New(fault.CodeFinal, "job %s is already released", id)
	}
	t.withdrawSubscriptions(j, WithdrawnByCancel, t.canceller(), func(s Subscription) bool {
		return s.Tenant == c.Tenant && (c.IdempotencyKey == "" || s.Key == c.IdempotencyKey)
	})
	t.result.Job = t.jobs[id].clone()
	return nil
}

// FailJob ends a job that cannot be proved. AcceptIndex must match the job's AcceptIndex, so that a late or repeated
// command does not end a job that has since been resubmitted. An AcceptIndex of 0 skips this check.
type FailJob struct {
	Header
	Job         JobID
	AcceptIndex uint64
	Code        fault.Code
	Reason      string
}

func (*FailJob) kind() kind { return kindFailJob }

func (c *FailJob) serialize(w *wire.Coder) {
	w.Fixed(c.Job[:], "job")
	w.U64(&c.AcceptIndex, "accept index")
	serializeFailure(w, &c.Code, &c.Reason)
}

func (c *FailJob) apply(t *transition) *fault.Error { return c.fail(t, nil) }

// fail applies the command. v describes what is wrong with an invalid witness, and may be nil.
func (c *FailJob) fail(t *transition, v *Violation) *fault.Error {
	j := t.jobs[c.Job]
	switch {
	case j == nil:
		return fault.New(fault.CodeNoJob, "job %s does not exist", c.Job)
	case c.AcceptIndex != 0 && c.AcceptIndex != j.AcceptIndex:
		return fault.New(fault.CodeFinal, "job %s has been resubmitted in the meantime", c.Job)
	case j.State == Failed: // The job keeps the code and the reason of its first failure.
		t.result.Job = j.clone()
		return nil
	case !j.IsLive():
		return fault.New(fault.CodeFinal, "job %s is %s", c.Job, j.State)
	case c.Code == "":
		return fault.New(fault.CodeField, "code: must not be empty")
	case c.Code == fault.CodeKeyEpoch && t.logVersion() >= keyEpochsVersion && t.checkEpochActive(j) == nil:
		// The command fails the job because its key epoch (a generation of proving keys) has ended, but the job's
		// present epoch is active. A resubmission may have moved it to a newer epoch in the meantime.
		return fault.New(fault.CodeFinal, "job %s continues in key epoch %d", c.Job, j.Epoch)
	}
	next := *j
	next.Code, next.Reason, next.Violation = c.Code, c.Reason, v
	t.finishJob(j, &next, Failed)
	t.result.Job = t.jobs[c.Job].clone()
	return nil
}

// withdrawSubscriptions sets the status of each active subscription of j for which match returns true. If a live job
// then has no active subscription left, the job ends as cancelled, quarantined or failed, according to the status.
// reason is the cause of a quarantine, or names who has cancelled.
func (t *transition) withdrawSubscriptions(j *Job, status SubscriptionStatus, reason string, match func(Subscription) bool) {
	next := *j
	next.Subscriptions = slices.Clone(j.Subscriptions)
	changed := false
	for i, s := range next.Subscriptions {
		if s.Status == Active && match(s) {
			next.Subscriptions[i].Status = status
			changed = true
			if t.logVersion() >= TenantsVersion {
				next.Subscriptions[i].EndedMS = max(t.nowMS, j.AcceptedMS)
			}
			if status == WithdrawnByCancel && t.logVersion() >= FetchesVersion {
				next.Subscriptions[i].CancelledBy = reason
			}
		}
	}
	switch {
	case !changed:
	case next.IsLive() && len(next.activeTenants()) == 0:
		state := Cancelled
		switch status {
		case WithdrawnByQuarantine:
			state, next.Code, next.Reason = Quarantined, fault.CodeQuarantined, reason
		case WithdrawnByDeadline:
			state, next.Code, next.Reason = Failed, fault.CodeDeadline, deadlineReason
		}
		t.finishJob(j, &next, state)
	default:
		t.replaceJob(j, &next)
		t.emit(Event{Kind: JobChanged, Job: j.ID, State: j.State})
		// An aggregation, which combines the proofs of several jobs, may depend on a withdrawn subscription.
		t.failWithdrawnAggregations(j, &next)
	}
}

// finishJob replaces old, the record of a live job, with next in the given final state. It updates the totals, the
// tenants' usage and the aggregations that contain the job, and forgets old jobs if too many have finished.
func (t *transition) finishJob(old, next *Job, state JobState) {
	next.State = state
	// A Rewind command sets the replicated clock back, so it may be earlier than the time at which the job was accepted.
	next.FinishedMS, next.FinishIndex = max(t.nowMS, next.AcceptedMS), t.applied
	t.replaceJob(old, next)
	switch state {
	case Released:
		t.totals.Released++
		for _, tenant := range next.activeTenants() {
			t.recordUsage(tenant, Amounts{Proofs: 1, ProofBytes: next.Release.ProofBytes})
		}
	case Failed:
		t.totals.Failed++
	case Cancelled:
		t.totals.Cancelled++
	case Quarantined:
		t.totals.Quarantined++
	}
	t.emit(Event{Kind: JobChanged, Job: next.ID, State: state})
	t.propagateJobEnd(next)
	t.trimFinished()
}

// forgetJob removes a finished job.
func (t *transition) forgetJob(j *Job) {
	t.replaceJob(j, nil)
	t.emit(Event{Kind: JobForgotten, Job: j.ID, State: j.State})
}
