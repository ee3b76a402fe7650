package fsm

import (
	"slices"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
)

// The state records which proofs their tenants have fetched, because the cluster may have the only copy of any other
// proof. Neither a quota nor the removal of a circuit deletes an unfetched proof (circuitevict.go, finishedlimit.go).
//
// The job of a registered circuit has one tenant, and one mark (Job.Fetched). Tenants share the other jobs, so each
// subscription to such a job has a mark of its own (Subscription.Fetched).

// FetchesVersion is the log version from which the state records the downloads of all proofs, and no command but
// DeleteJobs and Expire removes an unfetched proof.
const FetchesVersion = 11

// NoteFetched records that a voter has sent the proofs of jobs of registered circuits to their tenants. It ignores
// other jobs. NoteDownloads replaces it from FetchesVersion on.
type NoteFetched struct {
	Header
	Jobs []JobID
}

func (*NoteFetched) kind() kind { return kindNoteFetched }

func (c *NoteFetched) serialize(w *wire.Coder) {
	wire.List(w, &c.Jobs, MaxFetched, "jobs", func(id *JobID) { w.Fixed(id[:], "job") })
}

func (c *NoteFetched) apply(t *transition) *fault.Error {
	for _, id := range c.Jobs {
		if j := t.jobs[id]; j != nil {
			t.markFetched(j, j.Owner()) // A built-in family has no owner, so its job does not change.
		}
	}
	return nil
}

// Download says that a tenant has fetched the proof of a job.
type Download struct {
	Job    JobID
	Tenant string
}

// NoteDownloads records that a voter has sent proofs to tenants. It ignores a download for which AwaitsFetchBy is false.
type NoteDownloads struct {
	Header
	Downloads []Download
}

func (*NoteDownloads) kind() kind { return kindNoteDownloads }

func (c *NoteDownloads) serialize(w *wire.Coder) {
	wire.List(w, &c.Downloads, MaxDownloads, "downloads", func(d *Download) {
		w.Fixed(d.Job[:], "job")
		w.Text(&d.Tenant, maxNameBytes, "tenant")
	})
}

func (c *NoteDownloads) apply(t *transition) *fault.Error {
	for _, d := range c.Downloads {
		if j := t.jobs[d.Job]; j != nil {
			t.markFetched(j, d.Tenant)
		}
	}
	return nil
}

func (t *transition) markFetched(j *Job, tenant string) {
	if !j.AwaitsFetchBy(tenant) {
		return
	}
	next := *j
	if j.IsRegistered() {
		next.Fetched = true
	} else {
		next.Subscriptions = slices.Clone(j.Subscriptions)
		for i, sub := range next.Subscriptions {
			next.Subscriptions[i].Fetched = sub.Fetched || sub.Tenant == tenant
		}
	}
	t.replaceJob(j, &next)
	t.emit(Event{Kind: JobChanged, Job: j.ID, State: Released})
}

// clearFetched removes all marks from a copy of a job's record.
func (j *Job) clearFetched() {
	j.Fetched, j.Subscriptions = false, slices.Clone(j.Subscriptions)
	for i := range j.Subscriptions {
		j.Subscriptions[i].Fetched = false
	}
}

// AwaitsFetch reports whether the job has a verified (released) proof that one of its tenants has yet to fetch.
func (j *Job) AwaitsFetch() bool { return slices.ContainsFunc(j.Subscriptions, j.isAwaitedBy) }

// AwaitsFetchBy reports whether the job has a released proof that the tenant has yet to fetch.
func (j *Job) AwaitsFetchBy(tenant string) bool {
	return slices.ContainsFunc(j.Subscriptions, func(sub Subscription) bool { return sub.Tenant == tenant && j.isAwaitedBy(sub) })
}

func (j *Job) isAwaitedBy(sub Subscription) bool {
	switch {
	case j.State != Released:
		return false
	case j.IsRegistered():
		return !j.Fetched
	}
	return sub.Status == Active && !sub.Fetched
}

// canForgetEarly reports whether a finished job may be forgotten before its retention period ends, so that its circuit
// can be evicted. Its tenant must have fetched the proof, or must have had time to read why there is no proof.
func (s *State) canForgetEarly(j *Job) bool {
	if j.State == Released {
		return j.Fetched
	}
	return j.FinishedMS+FailureLifetime.Milliseconds() <= s.nowMS
}
