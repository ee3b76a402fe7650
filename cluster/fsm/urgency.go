package fsm

import (
	"cmp"
	"slices"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/wire"
)

// deadlineReason is the verdict on a job whose deadline has passed.
const deadlineReason = "the job's deadline passed before its proof was released"

// Urgency is how soon a tenant wants a proof, and how many workers may see its witness. It belongs to a subscription, because tenants can share a job.
type Urgency struct {
	DeadlineMS int64 // when the subscription ends without a proof; zero for never
	Priority   int32 // among the tenant's jobs, higher first
	WorkersMax uint8 // that may share the proof; zero for no limit
}

func (u *Urgency) serialize(w *wire.Coder) {
	w.Millis(&u.DeadlineMS, "deadline")
	priority := uint32(u.Priority)
	if w.U32(&priority, "priority"); w.Reading() {
		u.Priority = int32(priority)
	}
	if u.Priority < -MaxPriority || u.Priority > MaxPriority {
		w.Fail("priority", "out of range")
	}
	w.U8(&u.WorkersMax, "workers")
}

// WorkersMax is the strictest limit of the job's active subscriptions, or zero.
func (j *Job) WorkersMax() (limit uint8) {
	for _, s := range j.Subscriptions {
		if s.Status == Active {
			limit = stricterLimit(limit, s.WorkersMax)
		}
	}
	return limit
}

// stricterLimit returns the lower of two limits, of which zero is no limit.
func stricterLimit(a, b uint8) uint8 { return min(cmp.Or(a, b), cmp.Or(b, a)) }

// UrgencyFor returns the highest priority, the last deadline and the strictest limit of a tenant's active subscriptions. If none
// is active, it returns those of the tenant's latest subscription.
func (j *Job) UrgencyFor(tenant string) Urgency {
	if !j.IsWantedBy(tenant) {
		return j.latestSubscription(tenant).Urgency
	}
	u, noDeadline := Urgency{Priority: -MaxPriority}, false
	for _, s := range j.Subscriptions {
		if s.Tenant == tenant && s.Status == Active {
			u.Priority, u.DeadlineMS = max(u.Priority, s.Priority), max(u.DeadlineMS, s.DeadlineMS)
			u.WorkersMax = stricterLimit(u.WorkersMax, s.WorkersMax)
			noDeadline = noDeadline || s.DeadlineMS == 0
		}
	}
	if noDeadline {
		u.DeadlineMS = 0
	}
	return u
}

// latestSubscription returns a tenant's latest subscription, or zero.
func (j *Job) latestSubscription(tenant string) (latest Subscription) {
	for _, s := range j.Subscriptions {
		if s.Tenant == tenant && s.SinceMS >= latest.SinceMS {
			latest = s
		}
	}
	return latest
}

// ViewFor returns the record that a tenant sees, which must not be modified. For a tenant whose subscriptions
// have all ended, the job has ended in the same way, even if it goes on for another tenant.
func (j *Job) ViewFor(tenant string) *Job {
	if j.IsWantedBy(tenant) || !j.IsKnownTo(tenant) {
		return j
	}
	last, view := j.latestSubscription(tenant), *j
	view.Release, view.Violation, view.FinishedMS = nil, nil, cmp.Or(last.EndedMS, j.FinishedMS)
	switch {
	case last.Status == WithdrawnByCancel:
		view.State, view.Code, view.Reason = Cancelled, "", ""
	case last.Status == WithdrawnByDeadline:
		view.State, view.Code, view.Reason = Failed, fault.CodeDeadline, deadlineReason
	case j.State != Quarantined:
		view.State, view.Code, view.Reason = Quarantined, fault.CodeQuarantined, "the job was quarantined for this tenant"
	}
	return &view
}

// firstDeadline returns the earliest deadline of a live job's active subscriptions, or zero.
func (j *Job) firstDeadline() (ms int64) {
	for _, s := range j.Subscriptions {
		if j.IsLive() && s.Status == Active && s.DeadlineMS != 0 && (ms == 0 || s.DeadlineMS < ms) {
			ms = s.DeadlineMS
		}
	}
	return ms
}

// DeadlinePassed reports whether an Expire at that time would end a subscription.
func (s *State) DeadlinePassed(nowMS int64) bool {
	for _, ms := range s.deadlines { // any order
		if ms <= nowMS {
			return true
		}
	}
	return false
}

// expireDeadlines ends the subscriptions whose deadline has passed, for a bounded number of jobs.
func (t *transition) expireDeadlines() {
	var due []*Job
	for id, ms := range t.deadlines {
		if ms <= t.nowMS {
			due = append(due, t.jobs[id])
		}
	}
	slices.SortFunc(due, compareJobs)
	for _, listed := range due[:min(len(due), maxJobsPerCommand)] {
		if j := t.jobs[listed.ID]; j != nil && j.IsLive() {
			t.withdrawSubscriptions(j, WithdrawnByDeadline, "", func(s Subscription) bool { return s.DeadlineMS != 0 && s.DeadlineMS <= t.nowMS })
			t.result.Expired++
		}
	}
}

// rewindJobDeadlines moves back the deadlines that were set while the clock was ahead.
func (r clockRewind) rewindJobDeadlines() {
	for _, j := range r.liveRecords() {
		if j.firstDeadline() == 0 {
			continue
		}
		next := *j
		next.Subscriptions = slices.Clone(j.Subscriptions)
		for i, s := range j.Subscriptions {
			if s.SinceMS > r.toMS && s.DeadlineMS != 0 {
				next.Subscriptions[i].DeadlineMS = r.shiftDeadline(s.DeadlineMS)
			}
		}
		r.replaceJob(j, &next)
	}
}
