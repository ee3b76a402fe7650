package fsm

import (
	"cmp"
	"math"
	"slices"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
)

// deadlineReason is the Reason of a job whose deadline has passed.
const deadlineReason = "the job's deadline passed before its proof was released"

// Urgency states how soon a tenant wants a proof, and how many workers may see the witness. It belongs to a
// Subscription, which is one tenant's request for a job, because several tenants can share a job.
type Urgency struct {
	DeadlineMS int64 // when the subscription ends without a proof; zero for never
	Priority   int32 // orders the tenant's own jobs; higher goes first
	WorkersMax uint8 // the most workers that may compute the proof together; zero for no limit
}

func (u *Urgency) serialize(w *wire.Coder) {
	w.Millis(&u.DeadlineMS, "deadline")
	priority := uint32(u.Priority)
	w.U32(&priority, "priority")
	if w.Reading() {
		u.Priority = int32(priority)
	}
	if u.Priority < -MaxPriority || u.Priority > MaxPriority {
		w.Fail("priority", "out of range")
	}
	w.U8(&u.WorkersMax, "workers")
}

// WorkersMax returns the lowest WorkersMax of the job's active subscriptions, or zero if they set no limit.
func (j *Job) WorkersMax() (limit uint8) {
	for _, s := range j.Subscriptions {
		if s.Status == Active {
			limit = stricterLimit(limit, s.WorkersMax)
		}
	}
	return limit
}

// stricterLimit returns the lower of two limits, where zero means no limit.
// cmp.Or replaces a zero by the other limit.
func stricterLimit(a, b uint8) uint8 { return min(cmp.Or(a, b), cmp.Or(b, a)) }

// UrgencyFor combines a tenant's active subscriptions. It returns their highest priority, their strictest limit on
// workers, and their latest deadline, or no deadline if any of them has no deadline. If the tenant has no active
// subscription, it returns the urgency of the tenant's latest subscription.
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

// ViewFor returns the job as a tenant sees it. The caller must not modify the result. If all of the tenant's
// subscriptions were withdrawn, the job appears to have ended for the reason that ended the latest subscription: a
// cancellation, a deadline or a quarantine. That holds even if the job continues for another tenant.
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
	case j.State != Quarantined: // WithdrawnByQuarantine. A job that is itself quarantined keeps its own reason.
		view.State, view.Code, view.Reason = Quarantined, fault.CodeQuarantined, "the job was quarantined for this tenant"
	}
	return &view
}

// firstDeadline returns the earliest deadline of a live job's active subscriptions, or zero.
func (j *Job) firstDeadline() (ms int64) {
	for _, s := range j.Subscriptions {
		hasDeadline := j.IsLive() && s.Status == Active && s.DeadlineMS != 0
		if hasDeadline && (ms == 0 || s.DeadlineMS < ms) {
			ms = s.DeadlineMS
		}
	}
	return ms
}

// DeadlinePassed reports whether an Expire command at nowMS would end a subscription.
func (s *State) DeadlinePassed(nowMS int64) bool {
	if nowMS < s.noDeadlineBeforeMS {
		return false
	}
	for _, ms := range s.deadlines { // The result does not depend on the map's order.
		if ms <= nowMS {
			return true
		}
	}
	return false
}

// expireDeadlines ends the subscriptions whose deadline has passed, for a bounded number of jobs.
func (t *transition) expireDeadlines() {
	if t.nowMS < t.noDeadlineBeforeMS {
		return
	}
	t.noDeadlineBeforeMS = math.MaxInt64
	var due []*Job
	for id, ms := range t.deadlines {
		t.noDeadlineBeforeMS = min(t.noDeadlineBeforeMS, ms)
		if ms <= t.nowMS {
			due = append(due, t.jobs[id])
		}
	}
	// The map's order is random, but every voter must end the same jobs in the same order.
	slices.SortFunc(due, compareJobs)
	for _, listed := range due[:min(len(due), maxJobsPerCommand)] {
		// Look the job up again, because the end of an earlier job may have changed or ended it.
		if j := t.jobs[listed.ID]; j != nil && j.IsLive() {
			t.withdrawSubscriptions(j, WithdrawnByDeadline, "", func(s Subscription) bool { return s.DeadlineMS != 0 && s.DeadlineMS <= t.nowMS })
			t.result.Expired++
		}
	}
}

// rewindJobDeadlines moves back the deadlines that were set while the state's clock was ahead; see Rewind.
func (r clockRewind) rewindJobDeadlines() {
	for _, j := range r.liveRecords() {
		if j.firstDeadline() == 0 {
			continue
		}
		next := *j
		next.Subscriptions = slices.Clone(j.Subscriptions)
		for i, s := range j.Subscriptions {
			if s.SinceMS > r.toMS && s.DeadlineMS != 0 { // r.toMS is the time to which the clock is set back.
				next.Subscriptions[i].DeadlineMS = r.shiftDeadline(s.DeadlineMS)
			}
		}
		r.replaceJob(j, &next)
	}
}
