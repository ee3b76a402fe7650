package scheduler

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// The witness of an attached job is not stored in the cluster. Only the job's caller, which is the client that
// submitted it, has the witness (the traces). The caller must stay present to send it to a worker, and that transfer is
// called the feed. The job therefore waits outside the queue while its caller is absent, and fails if the caller stays
// absent. With the default Config.CallerWait:
//
//	every 5 s             the caller shows that it is present (the event CallerSeen)
//	after 15 s without    the caller is absent, and the job leaves the queue
//	after 60 s without    the job fails, unless a worker has the witness or a proof exists
//
// A proof may be split over a coordinator and helper devices. Helpers that have the witness can take over from a lost
// coordinator without the caller (takeover.go).
//
// Presence is not replicated, so a new leader regards every caller as absent, and starts the wait again.

// attachments is the policy for attached jobs. It tracks their callers (this file) and their feeds (feed.go).
//
// It owns job.caller. These invariants hold after each step:
//
//   - callers has exactly the attached jobs that have not ended.
//   - A job whose caller is absent is not in the queue.
type attachments struct {
	s       *Scheduler
	callers heap[*job] // ordered by when their callers are next checked
}

func newAttachments(s *Scheduler) attachments {
	return attachments{s: s, callers: heap[*job]{less: (*job).callerCheckDueBefore, indexOf: func(j *job) *int { return &j.caller.heapIndex }}}
}

// untrack stops tracking the caller of a job that has ended. It does nothing for a job that is not attached.
func (p *attachments) untrack(j *job) { p.callers.remove(j) }

// callerState is the state of an attached job's caller. At most one of the two flags is set, and neither is set while
// the caller is present.
type callerState struct {
	// absent is true if the caller is not present, and the job must stay out of the queue.
	absent bool
	// absenceAllowed is true if the caller is not present, but the job may be queued anyway. The helpers of its split
	// proof have the witness, and may take over from their lost coordinator.
	absenceAllowed bool
	lastSeen       time.Time // the latest CallerSeen, or else when this scheduler received the job
	checkAt        time.Time // when checkCallers next examines the job
	heapIndex      int       // in attachments.callers; -1 if the job is not tracked
}

// Config.CallerWait is divided into callerIntervalsPerWait intervals, and the caller should show its presence in each.
const callerIntervalsPerWait = 12

// callerWait returns how long a job waits for a silent caller before it fails.
func (c Config) callerWait() time.Duration { return cmp.Or(c.CallerWait, time.Minute) }

// CallerInterval returns how often the caller of an attached job should show that it is present. After three intervals
// without that, the job gets no new lease, except for a takeover.
func (c Config) CallerInterval() time.Duration { return c.callerWait() / callerIntervalsPerWait }

// callerAbsentAfter returns the silence after which a caller is no longer present, which is three intervals.
func (c Config) callerAbsentAfter() time.Duration {
	return c.callerWait() / (callerIntervalsPerWait / 3)
}

func (c *callerState) isPresent() bool { return !c.absent && !c.absenceAllowed }

func (c *callerState) isTracked() bool { return c.heapIndex >= 0 }

func (j *job) isAttached() bool { return j.AttachedBytes > 0 }

func (j *job) callerCheckDueBefore(k *job) bool {
	if !j.caller.checkAt.Equal(k.caller.checkAt) {
		return j.caller.checkAt.Before(k.caller.checkAt)
	}
	return j.isOlderThan(k)
}

// awaitCaller begins to wait for the caller of a job that is new in this term.
func (p *attachments) awaitCaller(j *job) {
	j.caller.absent = true
	j.caller.lastSeen = p.s.now
	j.caller.checkAt = p.s.now.Add(p.s.config.callerWait())
	p.callers.push(j)
}

func (p *attachments) checkCallerAt(j *job, due time.Time) {
	j.caller.checkAt = due
	p.callers.update(j)
}

// handleCallerSeen records that a job's caller is present, and queues the job if it waited for the caller.
func (p *attachments) handleCallerSeen(id JobID) {
	j := p.s.jobs[id]
	if j == nil || !j.caller.isTracked() {
		return
	}
	j.caller.absent = false
	j.caller.absenceAllowed = false
	j.caller.lastSeen = p.s.now
	p.checkCallerAt(j, p.s.now.Add(p.s.config.callerAbsentAfter()))
	// A parked job stays out of the queue for another reason: no device can hold it.
	if !j.queued && !j.parked && j.leasesNeeded() > 0 {
		p.s.enqueue(j, newJobExplanation(j))
	}
}

// allowAbsence lets a job be queued without its caller for the given time, because its helpers have the witness. It
// does nothing if the caller is present, or if the job needs no lease.
func (p *attachments) allowAbsence(j *job, duration time.Duration) {
	if !j.caller.isPresent() && j.caller.isTracked() && j.leasesNeeded() > 0 {
		j.caller.absent, j.caller.absenceAllowed = false, true
		p.checkCallerAt(j, p.s.now.Add(duration))
		// A job that is just losing its lease is not queued here, because it may be ending. If it is not ending, it is
		// queued once the lease is gone.
		if j.state == JobQueued {
			p.s.requeueIfNeeded(j, "the helpers have the traces")
		}
	}
}

// disallowAbsence ends an allowed absence because the job's helpers cannot take over. It makes the caller's check due,
// so that the job leaves the queue in the next step.
func (p *attachments) disallowAbsence(j *job) {
	p.checkCallerAt(j, p.s.now)
	j.decision = waitingFor(WaitCaller)
}

// checkCallers examines the jobs whose checks are due. It takes the jobs of absent callers out of the queue, and fails
// the jobs that have waited too long. Each case either moves the job's check to a new time or ends the job.
//
// A caller that stays silent moves one step to the right at each check:
//
//	present --> absenceAllowed (if helpers may take over) --> absent --> the job fails, or is checked again later
func (p *attachments) checkCallers() {
	wait := p.s.config.callerWait()
	for p.callers.len() > 0 && !p.callers.first().caller.checkAt.After(p.s.now) {
		j := p.callers.first()
		switch {
		case j.caller.isPresent() && j.state == JobQueued && p.s.groups.mayTakeOver(j):
			// The caller has just gone silent, but the helpers have the witness. Give them time to take over.
			j.caller.absenceAllowed = true
			p.checkCallerAt(j, p.s.now.Add(2*p.s.config.Lease))
		case !j.caller.absent:
			// The caller has just gone silent, or the time for a takeover has run out.
			j.caller.absent, j.caller.absenceAllowed = true, false
			p.checkCallerAt(j, j.caller.lastSeen.Add(wait))
			if j.queued {
				p.s.dequeue(j)
				j.decision = waitingFor(WaitCaller)
			}
			p.cancelUnfedGroup(j)
		default:
			p.failOrAwaitAbsentCaller(j, wait)
		}
	}
}

// failOrAwaitAbsentCaller decides about a job whose caller has been silent for the whole wait. It fails the job, unless
// the job can do without the caller, or the witness may still turn up. In those cases it schedules another check.
func (p *attachments) failOrAwaitAbsentCaller(j *job, wait time.Duration) {
	switch {
	case !j.needsCaller():
		// The job will need its caller again if its worker or its proof is lost.
		p.checkCallerAt(j, p.s.now.Add(p.s.config.CallerInterval()))
	case p.s.now.Sub(j.orphanedSince) < p.s.config.JoinGrace:
		// The job may still be running on a worker that has lost its lease, and that worker may return with the witness.
		p.checkCallerAt(j, j.orphanedSince.Add(p.s.config.JoinGrace))
	case len(j.leases) == 0 && p.s.now.Before(p.reconnectDeadline()):
		// This leader's process was suspended, so the caller has not had the time to reach it.
		p.checkCallerAt(j, p.reconnectDeadline())
	default:
		p.s.counters.AbsentCallers++
		p.s.failJob(j, CodeCallerAbsent, fmt.Sprintf("the caller has been absent for %s, and no worker has the traces", wait))
	}
}

// cancelUnfedGroup cancels the job's split proof if its coordinator is known to lack the witness. Otherwise all the
// group's devices would wait for the absent caller.
func (p *attachments) cancelUnfedGroup(j *job) {
	hasGroup := len(j.groupState.helpers) > 0 && len(j.leases) > 0
	if !hasGroup || !p.isKnownUnfed(j.leases[0]) {
		return
	}
	coordinator := j.leases[0]
	// Unless the group continues the work of an earlier group, its helpers have no results to take over with.
	continuesEarlierGroup := coordinator.group != nil && coordinator.group.resumed
	if !continuesEarlierGroup {
		j.groupState.resetSplitting()
	}
	const reason = "the caller left before it had sent the traces"
	p.s.cancelLease(coordinator, reason)
	p.requeueStalled(coordinator, reason)
}

// isKnownUnfed reports whether the lease's worker is known to lack the witness. A worker that is cut off from the
// leader may have received the witness without being able to report that.
func (p *attachments) isKnownUnfed(l *lease) bool {
	w := l.device.worker
	return l.isUnfed() && w.connected && p.s.now.Sub(w.lastSeen) <= p.s.config.SilentAfter
}

// reconnectDeadline returns when the callers and the workers should have reached a leader that was suspended.
func (p *attachments) reconnectDeadline() time.Time {
	return p.s.resumedAt.Add(max(p.s.config.callerWait(), p.s.config.JoinGrace))
}

// needsCaller reports whether an attached job has neither a proof nor a worker with its witness.
func (j *job) needsCaller() bool {
	if !j.state.isUnproved() {
		return false
	}
	if len(j.leases) > 0 {
		return j.leases[0].isUnfed()
	}
	hasWitness := func(helper *lease) bool { return helper.isFed() && !helper.isCancelled() }
	return !slices.ContainsFunc(j.groupState.helpers, hasWitness)
}

// waitsForCaller reports whether the job is held up by its caller, and not by the cluster.
func (j *job) waitsForCaller() bool {
	waitsForCluster := j.queued || (j.parked && !j.caller.absent) // A parked job is one that no device can hold.
	return j.isAttached() && j.needsCaller() && !waitsForCluster
}
