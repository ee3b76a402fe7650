package scheduler

import "slices"

// A worker that is only cut off from the leader keeps proving, and its progress is worth keeping. After an election or
// an expired lease, a long job therefore waits briefly for its earlier worker before it is granted again. If the worker
// returns later than that, the work that it still has (a part, described by a Resident) may continue as a hedge, which
// is a second, parallel attempt.

// reconnectWaitFraction is the share of its predicted time for which a long job waits for its earlier worker, up to
// Config.JoinGrace.
const reconnectWaitFraction = 0.1

// isLongOn reports whether repeating the job on the device would take more than a lease period.
func (s *Scheduler) isLongOn(j *job, d *device) bool { return d.predictRunTime(j) > s.config.Lease }

// mayBeLong is like isLongOn, but for a part that is already running, which may take 1.5 times its prediction.
// It therefore compares the prediction with 2/3 of a lease period.
func (s *Scheduler) mayBeLong(j *job, d *device) bool {
	return d.predictRunTime(j) > s.config.Lease*2/3
}

// noteReachable is called before a worker joins. If no other worker has been in contact recently, the leader itself may
// have been cut off, so the other workers' time to reconnect starts again.
func (s *Scheduler) noteReachable() {
	inContact := func(d *device) bool { return s.now.Sub(d.worker.lastSeen) <= s.config.SilentAfter }
	if slices.ContainsFunc(s.devices, inContact) {
		return
	}
	if s.reachableSince.IsZero() {
		// The term's first worker begins the period in which this leader adopts the parts of earlier terms.
		s.adoptUntil = s.now.Add(max(s.config.HoldOff, s.config.JoinGrace, s.config.Lease))
	}
	s.reachableSince = s.now
}

// deferForEarlierWorker reports whether a job must not start on the device yet, because a worker that is still
// proving it may reconnect. If so, it also records that reason in j.decision, and the end of the wait in
// reconnectWaitDue, so that the scheduler is woken then.
func (s *Scheduler) deferForEarlierWorker(j *job, d *device) bool {
	if j.orphanedSince.IsZero() || !s.isLongOn(j, d) {
		return false
	}
	// The wait begins when the job lost its worker, or when the leader became reachable again if that was later.
	since := j.orphanedSince
	if s.reachableSince.After(since) {
		since = s.reachableSince
	}
	wait := min(s.config.JoinGrace, clampDuration(float64(d.predictRunTime(j))*reconnectWaitFraction))
	until := since.Add(wait)
	if !s.now.Before(until) {
		return false
	}
	wakeUpPending := s.reconnectWaitDue.After(s.now)
	if !wakeUpPending || until.Before(s.reconnectWaitDue) {
		s.reconnectWaitDue = until
	}
	j.decision = waitingFor(WaitEarlierWorker)
	return true
}

// hasHeadStart reports whether a long part that a worker brings back may continue as a hedge of the attempt that has
// replaced it. That attempt is not cancelled, because only the worker's own claim says how far the part has come.
func (s *Scheduler) hasHeadStart(j *job, d *device, r Resident) bool {
	// A job wants more than one proof if its result is being cross-checked.
	singleAttempt := len(j.leases) == 1 && j.checks.proofsWanted == 1
	if !singleAttempt || j.hasLeaseOnWorker(d.worker) || !s.mayBeLong(j, d) {
		return false
	}
	// A coordinator needs its helpers, unless it can finish alone.
	return r.hasProgress(j) && (r.canFinishAlone(j, d) || j.hasHelpers(j.groupOf(r)))
}

// hasProgress reports whether the part has begun to prove. If the job is attached (its submitter sends the witness to
// the worker), the witness must have arrived.
func (r Resident) hasProgress(j *job) bool {
	hasWitness := !j.isAttached() || r.Fed
	return r.Finished || (r.Started && hasWitness)
}

// canFinishAlone reports whether the part can make the proof without helpers. An unfinished coordinator can do so only
// if its group is open (its participants may change while it proves) and the whole job fits its device.
func (r Resident) canFinishAlone(j *job, d *device) bool {
	if !r.IsCoordinator || r.Finished {
		return true
	}
	return r.Open && d.fits(j)
}
