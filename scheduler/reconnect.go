package scheduler

import "slices"

// A worker that is only cut off from the leader keeps proving. After an election or an expired lease, the leader cannot
// tell such a worker from a dead one, and starting the job again at once might waste minutes of progress. Two rules
// protect that progress if the job is long, which means that it takes more than a lease period (Config.Lease):
//
//  1. The job waits briefly for its earlier worker before it is granted again (deferForEarlierWorker).
//  2. If the worker returns after the job has been granted again, both attempts may run, and race (hasHeadStart).
//
// With the default Lease of 10 s and JoinGrace of 15 s, the wait is:
//
//	predicted run time  wait
//	8 s                 none, because the job is not long
//	60 s                6 s, a tenth of the run time
//	10 min              15 s, the limit
//
// A part is one device's work for a job. A worker that reconnects describes each part that it still has in a Resident.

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
// have been cut off, and no worker could have reconnected. The waits of rule 1 then start again from now.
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

// hasHeadStart reports whether a long part that a worker brings back may continue beside the attempt that has replaced
// it. The part is probably ahead, but the only evidence is the worker's own claim, so the newer attempt continues too.
func (s *Scheduler) hasHeadStart(j *job, d *device, r Resident) bool {
	// A job wants more than one proof if its result is being cross-checked.
	singleAttempt := len(j.leases) == 1 && j.checks.proofsWanted == 1
	if !singleAttempt || j.hasLeaseOnWorker(d.worker) || !s.mayBeLong(j, d) {
		return false
	}
	// If the part coordinates a proof that is split among devices, it may be useless without its helpers.
	return r.hasProgress(j) && (r.canFinishAlone(j, d) || j.hasHelpers(j.groupOf(r)))
}

// hasProgress reports whether the part has begun to prove. If the job is attached (its submitter sends the witness to
// the worker), the witness must have arrived (Fed).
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
