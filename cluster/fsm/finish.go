package fsm

import (
	"slices"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/wire"
)

// CancelJob withdraws a tenant's subscription: the one with that key, or all of the
// tenant's to that job. When none is active any more, the job is cancelled.
type CancelJob struct {
	Header
	Tenant         string
	IdempotencyKey string // if empty, Job counts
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
	t.withdrawSubscriptions(j, WithdrawnByCancel, "", func(s Subscription) bool {
		return s.Tenant == c.Tenant && (c.IdempotencyKey == "" || s.Key == c.IdempotencyKey)
	})
	t.result.Job = t.jobs[id].clone()
	return nil
}

// FailJob ends a job that cannot be proved. Code is one of package fault. AcceptIndex is the
// job's, so that a verdict which comes late, or twice, does not end a job that was revived
// meanwhile; 0 is about whatever job there is.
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

func (c *FailJob) fail(t *transition, v *Violation) *fault.Error {
	j := t.jobs[c.Job]
	switch {
	case j == nil:
		return fault.New(fault.CodeNoJob, "job %s does not exist", c.Job)
	case c.AcceptIndex != 0 && c.AcceptIndex != j.AcceptIndex:
		return fault.New(fault.CodeFinal, "job %s has been resubmitted in the meantime", c.Job)
	case j.State == Failed: // the first verdict stands
		t.result.Job = j.clone()
		return nil
	case !j.IsLive():
		return fault.New(fault.CodeFinal, "job %s is %s", c.Job, j.State)
	case c.Code == "":
		return fault.New(fault.CodeField, "code: must not be empty")
	case c.Code == fault.CodeKeyEpoch && t.logVersion() >= 2 && t.checkEpochActive(j) == nil:
		return fault.New(fault.CodeFinal, "job %s continues in key epoch %d", c.Job, j.Epoch)
	}
	next := *j
	next.Code, next.Reason, next.Violation = c.Code, c.Reason, v
	t.finishJob(j, &next, Failed)
	t.result.Job = t.jobs[c.Job].clone()
	return nil
}

// withdrawSubscriptions ends the active subscriptions that match. If a live job then has none left,
// it ends for the same reason.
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
		t.failWithdrawnAggregations(j, &next)
	}
}

// finishJob ends a live job and lets the longest finished one go if there are too many.
func (t *transition) finishJob(old, next *Job, state JobState) {
	next.State = state
	next.FinishedMS, next.FinishIndex = max(t.nowMS, next.AcceptedMS), t.applied // it may be from before a Rewind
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

// trimFinished forgets the finished jobs beyond the configured number, oldest first. Pinned jobs do
// not count. After the number was lowered, it takes several rounds.
//
// From TenantsVersion on, the jobs of a tenant that has less than an equal share of the number go last, so that no
// tenant can displace another tenant's proofs. The search passes over those jobs, so it forgets a batch at a time.
func (t *transition) trimFinished() {
	limit := int(t.config.FinishedJobsMax)
	excess := min(t.unpinnedFinishedCount()-limit, maxJobsPerCommand)
	if excess > 0 && t.logVersion() >= TenantsVersion {
		share := limit / len(t.spaceByTenant)
		isWithinShare := func(s Subscription) bool { return t.spaceByTenant[s.Tenant].jobCount <= share }
		excess -= t.forgetOldest(excess+limit/trimBatches, func(j *Job) bool {
			return !slices.ContainsFunc(j.Subscriptions, isWithinShare)
		})
	}
	t.forgetOldest(excess, func(*Job) bool { return true })
}

// unpinnedFinishedCount is the number of jobs that count against the limit on finished jobs.
func (s *State) unpinnedFinishedCount() int {
	return len(s.jobs) - s.countByState[Accepted] - len(s.pins)
}

// forgetOldest forgets up to that many of the chosen finished jobs, and returns their number.
func (t *transition) forgetOldest(count int, match func(*Job) bool) int {
	var oldest []*Job
	for j := range t.finishedJobs.jobs() {
		if len(oldest) >= min(count, maxJobsPerCommand) {
			break
		}
		// The end of one job can cancel many nodes, and the command's result still needs that job.
		if j.FinishIndex == t.applied && t.logVersion() >= AggregatesVersion {
			break
		}
		if !t.isPinned(j.ID) && match(j) {
			oldest = append(oldest, j)
		}
	}
	for _, j := range oldest {
		t.forgetJob(j)
	}
	return len(oldest)
}

// forgetJob removes a finished job.
func (t *transition) forgetJob(j *Job) {
	t.replaceJob(j, nil)
	t.emit(Event{Kind: JobForgotten, Job: j.ID, State: j.State})
}
