package scheduler

import "slices"

// A worker that is only cut off from the leader is still proving, and its progress is worth keeping.

// reconnectWaitFraction is the share of its predicted time for which a long job waits for its earlier worker.
const reconnectWaitFraction = 0.1

// isLongOn tells whether repeating the job on the device would cost more than a lease period.
func (s *Scheduler) isLongOn(j *job, d *device) bool { return d.predictRunTime(j) > s.config.Lease }

// mayBeLong is long for a part that is already running, which may take half as long again as predicted.
func (s *Scheduler) mayBeLong(j *job, d *device) bool {
	return d.predictRunTime(j) > s.config.Lease*2/3
}

// noteReachable is called before a worker joins. If the leader hears no other worker, it may have been cut off itself,
// so the others get their time to reconnect from now on. The time for adoption likewise begins with the first worker.
func (s *Scheduler) noteReachable() {
	if !slices.ContainsFunc(s.devices, func(d *device) bool { return s.now.Sub(d.worker.lastSeen) <= s.config.SilentAfter }) {
		if s.reachableSince.IsZero() {
			s.adoptUntil = s.now.Add(max(s.config.HoldOff, s.config.JoinGrace, s.config.Lease))
		}
		s.reachableSince = s.now
	}
}

// shouldWaitForEarlierWorker tells whether a job must not start on the device yet, because a worker that is proving it may reconnect.
func (s *Scheduler) shouldWaitForEarlierWorker(j *job, d *device) bool {
	if j.orphanedSince.IsZero() || !s.isLongOn(j, d) {
		return false
	}
	since := j.orphanedSince
	if s.reachableSince.After(since) {
		since = s.reachableSince
	}
	until := since.Add(min(s.config.JoinGrace, clampDuration(float64(d.predictRunTime(j))*reconnectWaitFraction)))
	if !s.now.Before(until) {
		return false
	}
	if !s.reconnectWaitDue.After(s.now) || until.Before(s.reconnectWaitDue) {
		s.reconnectWaitDue = until
	}
	j.decision = waitingFor(WaitEarlierWorker)
	return true
}

// hasHeadStart tells whether a long part that a worker brings back may continue as a hedge of the attempt that has
// replaced it. That attempt is not cancelled, because only the worker's word says how far the part has come. An
// attached part must have its witness, and ends an attempt that has none yet, so that the caller need not feed again.
// A coordinator must still have helpers, or be able to finish without them.
func (s *Scheduler) hasHeadStart(j *job, d *device, r Resident) bool {
	singleAttempt := len(j.leases) == 1 && j.checks.proofsWanted == 1
	if !singleAttempt || j.hasLeaseOnWorker(d.worker) || !s.mayBeLong(j, d) {
		return false
	}
	return r.hasProgress(j) && (r.canFinishAlone(j, d) || j.hasHelpers(j.groupOf(r)))
}

// hasProgress reports whether the part has begun to prove. An attached part needs its witness for that.
func (r Resident) hasProgress(j *job) bool {
	hasWitness := !j.isAttached() || r.Fed
	return r.Finished || r.Started && hasWitness
}

// canFinishAlone reports whether the part can make the proof without helpers.
func (r Resident) canFinishAlone(j *job, d *device) bool {
	if !r.IsCoordinator || r.Finished {
		return true
	}
	return r.Open && d.fits(j)
}
