package leaderstate

import (
	"encoding/hex"
	"maps"
	"slices"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/internal/timeline"
	"rpp-node/scheduler"
)

// begin gives the scheduler what the replicated state knows.
func (t *Term) begin() {
	t.readQuarantine()
	t.readMembers()
	t.readTenants()
	t.frozen = t.readFrozen()
	t.readJobs()
	t.readAggregations()
}

// Changed follows one change of the replicated state.
func (t *Term) Changed(e fsm.Event) {
	switch e.Kind {
	case fsm.Resync:
		t.begin()
	case fsm.JobChanged:
		t.readJob(e.Job)
		t.wakeAggregations(e.Job)
	case fsm.AggregationChanged:
		t.due[e.Aggregation] = true
	case fsm.JobForgotten:
		t.over(e.Job, nil)
	case fsm.QuarantineChanged:
		t.readQuarantine()
	case fsm.KeysChanged:
		if now := t.readFrozen(); !maps.Equal(now, t.frozen) {
			t.frozen = now
			t.readJobs()
			t.readAggregations()
		}
	case fsm.TenantsChanged:
		t.readTenants()
	case fsm.MembersChanged:
		t.readMembers()
	case fsm.VotersChanged:
		for _, id := range jobsOf(t.assemblies) {
			a := t.assemblies[id]
			if a == nil {
				continue
			}
			a.gather.SetVoters(t.cfg.Voters())
			a.again = time.Time{}
			t.judge(a, a.gather.Verdict())
		}
	}
}

// span tells who traces what a job has done until now.
func (t *Term) span(job fsm.JobID, what Span, from time.Time, details ...string) {
	if tracer, ok := t.cfg.Observer.(Tracer); ok {
		tracer.Span(job, what, from, details...)
	}
}

func (t *Term) job(id fsm.JobID) (j *fsm.Job) {
	t.cfg.State.View(func(s *fsm.State) { j, _ = s.Job(id) })
	return j
}

// epochOver says whether work for a job counts for nothing because its keys' epoch is over.
func (t *Term) epochOver(j *fsm.Job, epoch uint64) (over bool) {
	if j != nil {
		t.cfg.State.View(func(s *fsm.State) { over = s.IsEpochOver(j.VariantID, epoch) })
	}
	return over
}

// readJobs makes the scheduler's jobs those of the state, whatever was missed.
func (t *Term) readJobs() {
	var jobs []*fsm.Job
	t.cfg.State.View(func(s *fsm.State) {
		jobs = slices.DeleteFunc(s.LiveJobs(), func(j *fsm.Job) bool { return s.CheckJobRunnable(j) != nil && !t.underWay(j.ID) })
	})
	live := map[fsm.JobID]bool{}
	for _, j := range jobs {
		live[j.ID] = true
		t.accepted(j)
	}
	for _, id := range jobsOf(t.known) {
		if !live[id] {
			t.over(id, t.job(id))
		}
	}
}

func (t *Term) readJob(id fsm.JobID) {
	j := t.job(id)
	if j != nil && j.IsLive() && (!t.held(j) || t.underWay(id)) {
		if t.known[id] != j.AcceptIndex { // ended and revived since we looked
			t.over(id, nil)
		}
		t.accepted(j)
		return
	}
	t.over(id, j)
}

func (t *Term) accepted(j *fsm.Job) {
	if t.known[j.ID] != 0 {
		t.followSubscriptions(j)
		return
	}
	t.known[j.ID] = j.AcceptIndex
	job := t.schedulerJob(j)
	if job.PlansPending {
		t.requestPlans(j)
	}
	t.step(scheduler.JobAccepted{Job: job, Reservation: t.reservation(j.ID)})
}

// underWay says whether a device has a job, or has proved it.
func (t *Term) underWay(id fsm.JobID) bool {
	v, ok := t.scheduler.Job(scheduler.JobID(id))
	return ok && t.known[id] != 0 && v.State != scheduler.JobQueued
}

// held says whether no device may begin with a live job. The scheduler does not know of those
// that wait: they come as new ones when they are let go. What is under way goes on, and is not
// released until then.
func (t *Term) held(j *fsm.Job) (is bool) {
	t.cfg.State.View(func(s *fsm.State) { is = s.CheckJobRunnable(j) != nil })
	return is
}

// readFrozen is the set of frozen families.
func (t *Term) readFrozen() map[string]bool {
	frozen := map[string]bool{}
	t.cfg.State.View(func(s *fsm.State) {
		for _, f := range s.Families() {
			if f.Frozen {
				frozen[f.Name] = true
			}
		}
	})
	return frozen
}

// over ends what goes on for a job that has ended.
func (t *Term) over(id fsm.JobID, j *fsm.Job) {
	if t.known[id] == 0 {
		return
	}
	delete(t.known, id)
	if v, ok := t.scheduler.Job(scheduler.JobID(id)); ok {
		t.attempts.add(id, v.Attempts)
	}
	if j != nil && j.State == fsm.Cancelled {
		t.step(scheduler.JobCancelled{ID: scheduler.JobID(id)})
	} else {
		t.step(scheduler.JobFinished{ID: scheduler.JobID(id), Released: j != nil && j.State == fsm.Released})
	}
	if a := t.assemblies[id]; a != nil && j != nil && j.State == fsm.Released {
		t.span(id, SpanRelease, a.since)
		t.record(id, &rppv1.Span{Kind: timeline.Release}, a.since)
	}
	if j != nil {
		t.span(id, SpanJob, time.UnixMilli(j.AcceptedMS), "family", j.Family, "state", j.State.String())
	}
	t.storeTimeline(id, j)
	delete(t.callers, id)
	delete(t.audits, id)
	delete(t.assemblies, id)
	delete(t.arrivals, id)
	t.letGo(id)
	for f, p := range t.tracked {
		if p.job == id {
			t.untrack(f)
		}
	}
}

// readQuarantine follows the quarantine list.
func (t *Term) readQuarantine() {
	var list []fsm.Quarantine
	t.cfg.State.View(func(s *fsm.State) { list = s.Quarantine() })
	before, now := map[fsm.Quarantine]bool{}, map[fsm.Quarantine]bool{}
	for _, q := range t.banned {
		before[q] = true
	}
	witnesses := false // came or went
	for _, q := range list {
		now[q] = true
		witnesses = witnesses || q.Kind == fsm.QuarantinedWitness && !before[q]
		if !before[q] {
			t.ban(q)
		}
	}
	for _, q := range t.banned {
		witnesses = witnesses || q.Kind == fsm.QuarantinedWitness && !now[q]
		if !now[q] && !stillBanned(list, q) {
			t.lift(q)
		}
	}
	t.banned = list
	t.barNodes()
	if witnesses {
		t.readJobs()
	}
}

// stillBanned says whether an entry was only replaced by a newer one.
func stillBanned(list []fsm.Quarantine, q fsm.Quarantine) bool {
	for _, r := range list {
		if r.Kind == q.Kind && r.Subject == q.Subject && r.Tenant == q.Tenant {
			return true
		}
	}
	return false
}

func (t *Term) ban(q fsm.Quarantine) {
	switch q.Kind {
	case fsm.QuarantinedDevice:
		t.step(scheduler.DeviceQuarantined{Device: scheduler.DeviceID(q.Subject)})
	case fsm.QuarantinedSpec:
		if d, ok := specOf(q.Subject); ok {
			t.banSpec(q, d)
		}
	case fsm.ClosedTenant:
		t.step(scheduler.IntakeClosed{Tenant: q.Subject, Until: time.UnixMilli(q.UntilMS)})
	}
}

// banSpec tells the scheduler of a quarantined spec. If that tenant's job is still live, another
// tenant wants it: it begins again as the other tenant's job, or the scheduler would fail it.
func (t *Term) banSpec(q fsm.Quarantine, spec [32]byte) {
	j := t.job(spec)
	v, _ := t.Job(spec)
	spared := v.Tenant == q.Tenant && j != nil && j.IsLive()
	if spared {
		t.over(spec, nil)
	}
	t.step(scheduler.SpecQuarantined{Tenant: q.Tenant, Spec: spec, At: time.UnixMilli(q.AtMS)})
	if spared {
		t.readJob(spec)
	}
}

func (t *Term) lift(q fsm.Quarantine) {
	switch q.Kind {
	case fsm.QuarantinedDevice:
		t.step(scheduler.DeviceLifted{Device: scheduler.DeviceID(q.Subject)})
	case fsm.QuarantinedSpec:
		if d, ok := specOf(q.Subject); ok {
			t.step(scheduler.SpecLifted{Tenant: q.Tenant, Spec: d})
		}
	case fsm.ClosedTenant:
		t.step(scheduler.IntakeClosed{Tenant: q.Subject})
	}
}

func specOf(subject string) ([32]byte, bool) {
	b, err := hex.DecodeString(subject)
	if err != nil {
		return [32]byte{}, false
	}
	return digestOf(b)
}
