package leaderstate

import (
	"encoding/hex"
	"maps"
	"slices"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/recording/timeline"
	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

// This file keeps the scheduler consistent with the replicated state. An event from the state machine only says what
// has changed. Each sync function reads the current state and compares it with the term's copy, so repeating a sync is
// harmless, and syncAll recovers from missed events.

// syncAll brings the term and the scheduler up to date with the whole replicated state.
func (t *Term) syncAll() {
	t.syncQuarantine()
	t.syncMembers()
	t.syncTenants()
	t.frozen = t.frozenFamilies()
	t.syncJobs()
	t.syncAggregations()
}

// StateChanged handles one change of the replicated state.
func (t *Term) StateChanged(e fsm.Event) {
	switch e.Kind {
	case fsm.Resync:
		t.syncAll()
	case fsm.JobChanged:
		t.syncJob(e.Job)
		t.markAggregationsDirty(e.Job)
	case fsm.AggregationChanged:
		t.dirtyAggregations[e.Aggregation] = true
	case fsm.JobForgotten:
		t.removeJob(e.Job, nil)
	case fsm.QuarantineChanged:
		t.syncQuarantine()
	case fsm.KeysChanged: // This event also reports that a family was frozen or unfrozen.
		if frozen := t.frozenFamilies(); !maps.Equal(frozen, t.frozen) {
			t.frozen = frozen
			t.syncJobs()
			t.syncAggregations()
		}
	case fsm.TenantsChanged:
		t.syncTenants()
	case fsm.MembersChanged:
		t.syncMembers()
	case fsm.VotersChanged:
		t.recountReceipts()
	}
}

// recountReceipts counts the receipts of each unreleased proof again, after the voters have changed.
func (t *Term) recountReceipts() {
	for _, id := range sortedJobIDs(t.pendingReleases) {
		pending := t.pendingReleases[id]
		if pending == nil { // The IDs were listed in advance, and applyVerdict can delete entries.
			continue
		}
		pending.gather.SetVoters(t.cfg.Voters()) // gather collects the voters' receipts for the proof.
		pending.retryAt = time.Time{}
		t.applyVerdict(pending, pending.gather.Verdict())
	}
}

// traceSpan reports a phase of a job that ends now, if the Observer is a Tracer.
func (t *Term) traceSpan(job fsm.JobID, what Span, from time.Time, details ...string) {
	if tracer, ok := t.cfg.Observer.(Tracer); ok {
		tracer.Span(job, what, from, details...)
	}
}

// replicatedJob returns a job from the replicated state, or nil if there is no such job.
func (t *Term) replicatedJob(id fsm.JobID) (j *fsm.Job) {
	t.cfg.State.View(func(s *fsm.State) { j, _ = s.Job(id) })
	return j
}

// isEpochOver reports whether the given generation (epoch) of the job's circuit keys has expired, so that work with
// those keys must be discarded. It is false if j is nil.
func (t *Term) isEpochOver(j *fsm.Job, epoch uint64) (over bool) {
	if j != nil {
		t.cfg.State.View(func(s *fsm.State) { over = s.IsEpochOver(j.VariantID, epoch) })
	}
	return over
}

// syncJobs makes the scheduler's jobs equal to the live jobs of the replicated state, except for the held jobs that
// have not started (see isHeld).
func (t *Term) syncJobs() {
	var jobs []*fsm.Job
	t.cfg.State.View(func(s *fsm.State) {
		jobs = slices.DeleteFunc(s.SharedLiveJobs(), func(j *fsm.Job) bool { return s.CheckJobRunnable(j) != nil && !t.hasStarted(j.ID) })
	})
	for _, j := range jobs {
		t.addJob(j)
	}
	if len(t.acceptIndexes) == len(jobs) { // The scheduler has no other job.
		return
	}
	live := make(map[fsm.JobID]bool, len(jobs))
	for _, j := range jobs {
		live[j.ID] = true
	}
	for _, id := range sortedJobIDs(t.acceptIndexes) {
		if !live[id] {
			t.removeJob(id, t.replicatedJob(id))
		}
	}
}

// syncJob does the work of syncJobs for one job.
func (t *Term) syncJob(id fsm.JobID) {
	j := t.replicatedJob(id)
	live := j != nil && j.IsLive()
	if live && (!t.isHeld(j) || t.hasStarted(id)) {
		if t.acceptIndexes[id] != j.AcceptIndex { // The job is new, or it ended and was submitted again.
			t.removeJob(id, nil)
		}
		t.addJob(j)
		return
	}
	t.removeJob(id, j)
}

// addJob gives a job to the scheduler. If the scheduler already has the job, addJob only updates its settings.
func (t *Term) addJob(j *fsm.Job) {
	if t.schedulerHas(j.ID) {
		t.syncSubscriptions(j)
		return
	}
	t.acceptIndexes[j.ID] = j.AcceptIndex
	job := t.schedulerJob(j)
	if job.PlansPending {
		t.requestPlans(j)
	}
	t.step(scheduler.JobAccepted{Job: job, Reservation: t.takeReservation(j.ID)})
}

// schedulerHas reports whether a job has been given to the scheduler, and has not been removed since.
func (t *Term) schedulerHas(id fsm.JobID) bool { return t.acceptIndexes[id] != 0 }

// hasStarted reports whether the scheduler has the job and the job is not queued, as when it is running or proved.
func (t *Term) hasStarted(id fsm.JobID) bool {
	v, ok := t.scheduler.Job(scheduler.JobID(id))
	return ok && t.schedulerHas(id) && v.State != scheduler.JobQueued
}

// isHeld reports whether a live job is on hold, because its circuit family is frozen or its witness is quarantined. A
// held job that is waiting is removed from the scheduler, and is added as a new job when the hold ends. A held job that
// has started continues, but its proof is not released until the hold ends.
func (t *Term) isHeld(j *fsm.Job) (held bool) {
	t.cfg.State.View(func(s *fsm.State) { held = s.CheckJobRunnable(j) != nil })
	return held
}

// frozenFamilies returns the names of the circuit families that an operator has frozen.
func (t *Term) frozenFamilies() map[string]bool {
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

// removeJob removes a job from the scheduler, acknowledges its reports, and drops the term's state for it. j is the
// job's replicated record, which says how the job ended. It may be nil if the record is gone, or if the job is removed
// only to be added again later.
func (t *Term) removeJob(id fsm.JobID, j *fsm.Job) {
	if !t.schedulerHas(id) {
		return
	}
	delete(t.acceptIndexes, id)
	if v, ok := t.scheduler.Job(scheduler.JobID(id)); ok {
		t.attempts.add(id, v.Attempts)
	}
	if j != nil && j.State == fsm.Cancelled {
		t.step(scheduler.JobCancelled{ID: scheduler.JobID(id)})
	} else {
		t.step(scheduler.JobFinished{ID: scheduler.JobID(id), Released: j != nil && j.State == fsm.Released})
	}
	if a := t.pendingReleases[id]; a != nil && j != nil && j.State == fsm.Released {
		// The release phase goes both to the Tracer and to the job's timeline.
		t.traceSpan(id, SpanRelease, a.startedAt)
		t.addSpan(id, &rppv1.Span{Kind: timeline.Release}, a.startedAt)
	}
	if j != nil {
		t.traceSpan(id, SpanJob, time.UnixMilli(j.AcceptedMS), "family", j.Family, "state", j.State.String())
	}
	t.storeTimeline(id, j)
	t.usage.jobEnded()
	delete(t.callers, id)
	delete(t.audits, id)
	delete(t.pendingReleases, id)
	delete(t.receivedProofs, id)
	t.ackReportsOfJob(id)
	for f, p := range t.parts {
		if p.job == id {
			t.removePart(f)
		}
	}
}

// syncQuarantine reports the added and the lifted entries of the replicated quarantine list to the scheduler.
func (t *Term) syncQuarantine() {
	var list []fsm.Quarantine
	t.cfg.State.View(func(s *fsm.State) { list = s.Quarantine() })
	before, current := map[fsm.Quarantine]bool{}, map[fsm.Quarantine]bool{}
	for _, q := range t.quarantines {
		before[q] = true
	}
	witnessesChanged := false // A witness was quarantined or cleared, which changes the set of held jobs.
	for _, q := range list {
		current[q] = true
		if q.Kind == fsm.QuarantinedWitness && !before[q] {
			witnessesChanged = true
		}
		if !before[q] {
			t.applyQuarantine(q)
		}
	}
	for _, q := range t.quarantines {
		if q.Kind == fsm.QuarantinedWitness && !current[q] {
			witnessesChanged = true
		}
		if !current[q] && !isStillQuarantined(list, q) {
			t.liftQuarantine(q)
		}
	}
	t.quarantines = list
	t.syncQuarantinedWorkers()
	if witnessesChanged {
		t.syncJobs()
	}
}

// isStillQuarantined reports whether list has an entry for the same subject as q, in which case q was only replaced.
func isStillQuarantined(list []fsm.Quarantine, q fsm.Quarantine) bool {
	for _, r := range list {
		if r.Kind == q.Kind && r.Subject == q.Subject && r.Tenant == q.Tenant {
			return true
		}
	}
	return false
}

// applyQuarantine reports a new entry to the scheduler. syncQuarantine handles nodes and witnesses separately.
func (t *Term) applyQuarantine(q fsm.Quarantine) {
	switch q.Kind {
	case fsm.QuarantinedDevice:
		t.step(scheduler.DeviceQuarantined{Device: scheduler.DeviceID(q.Subject)})
	case fsm.QuarantinedSpec:
		if d, ok := parseSpecDigest(q.Subject); ok {
			t.applySpecQuarantine(q, d)
		}
	case fsm.ClosedTenant:
		t.step(scheduler.IntakeClosed{Tenant: q.Subject, Until: time.UnixMilli(q.UntilMS)})
	}
}

// applySpecQuarantine reports to the scheduler that a spec (whose digest is the job's ID) is quarantined for one
// tenant. The state machine has already withdrawn that tenant from the job, so a job that is still live is wanted by
// another tenant. If the scheduler still has such a job under the quarantined tenant, it would fail the job. The job is
// therefore removed first, and then added again under the other tenant.
func (t *Term) applySpecQuarantine(q fsm.Quarantine, spec [32]byte) {
	replicated := t.replicatedJob(spec)
	scheduled, _ := t.Job(spec)
	changesTenant := scheduled.Tenant == q.Tenant && replicated != nil && replicated.IsLive()
	if changesTenant {
		t.removeJob(spec, nil)
	}
	t.step(scheduler.SpecQuarantined{Tenant: q.Tenant, Spec: spec, At: time.UnixMilli(q.AtMS)})
	if changesTenant {
		t.syncJob(spec)
	}
}

// liftQuarantine undoes applyQuarantine.
func (t *Term) liftQuarantine(q fsm.Quarantine) {
	switch q.Kind {
	case fsm.QuarantinedDevice:
		t.step(scheduler.DeviceLifted{Device: scheduler.DeviceID(q.Subject)})
	case fsm.QuarantinedSpec:
		if d, ok := parseSpecDigest(q.Subject); ok {
			t.step(scheduler.SpecLifted{Tenant: q.Tenant, Spec: d})
		}
	case fsm.ClosedTenant:
		t.step(scheduler.IntakeClosed{Tenant: q.Subject}) // a zero Until reopens the tenant's intake
	}
}

func parseSpecDigest(subject string) ([32]byte, bool) {
	b, err := hex.DecodeString(subject)
	if err != nil {
		return [32]byte{}, false
	}
	return digestOf(b)
}
