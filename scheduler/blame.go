package scheduler

import (
	"fmt"
	"slices"
)

// blame is the policy that decides what to do after an attempt has crashed, timed out or run out of memory. Either the
// job or the device may be the cause. A bad job that is retried for ever crashes device after device, and a bad device
// that keeps getting work fails job after job.
//
// One failure does not show the cause, so the job is retried alone (with no other job on its device), preferably on
// another worker. If the crashes follow the job, its spec (the statement to prove) is quarantined. If they stay with
// the device, the device gets no work for a while. With the default limits and three workers, a job that is never
// split or open to helpers goes through these steps:
//
//	crash on w1    it is queued again, runs alone from now on, and avoids w1
//	crash on w2    it is queued again, and avoids w1 and w2
//	crash on w3    its spec is quarantined (failedWorkersLimit)
//
// If w1 is the only worker, the job fails after Config.AttemptsMax crashes, without a quarantine.
//
// The state for each job is in jobBlame. vanished.go handles workers that disappear without a report.
type blame struct {
	s *Scheduler
}

// jobBlame is the blame policy's state for one job. It is not replicated, so it lasts for one Raft term.
type jobBlame struct {
	// attempts counts the failed attempts. It only grows, and the job ends at a failure that reaches Config.AttemptsMax.
	attempts int
	// avoided has at most avoidedMax devices on which the job has failed, latest last. The job prefers to avoid their
	// whole workers.
	avoided []DeviceID
	// failedOn has at most failedWorkersMax workers on which the job, or a job that ran beside it, crashed or ran out
	// of time. Each is listed once.
	failedOn []WorkerID
	// lostWorkers has an entry for each time that a worker vanished while it ran the job. A process that reconnects
	// loses its entries, and each report that exceeds furthestProgress removes the oldest entry.
	lostWorkers []workerProcess
	// furthestProgress is the largest fraction of the proof that any attempt has reported as done.
	furthestProgress float64
	// vanishedInOpenGroup is true if a worker has vanished while it proved the job as an open group (a proof that other
	// devices can join), which needs more memory. The job is then proved whole for as long as it is suspected of
	// killing workers.
	vanishedInOpenGroup bool
	// outOfMemoryBytes is the memory of the largest device on which the job ran out of memory.
	outOfMemoryBytes uint64
	// vanishedOnBytes is the memory of the largest device on which the disappearance of a worker was blamed on the job
	// (see handleWorkerVanished).
	vanishedOnBytes uint64

	timedOut     bool // an attempt has reached its time limit; never reset
	mustRunAlone bool // the job may have caused a failure, so its device holds no other job; never reset
}

// avoids reports whether the job has failed on the device's worker.
func (b *jobBlame) avoids(d *device) bool {
	return slices.ContainsFunc(b.avoided, func(id DeviceID) bool { return id.worker() == d.worker.id })
}

// avoid records that the job has failed on the device.
func (b *jobBlame) avoid(d *device) {
	if slices.Contains(b.avoided, d.id) {
		return
	}
	if len(b.avoided) == avoidedMax {
		b.avoided = slices.Delete(b.avoided, 0, 1)
	}
	b.avoided = append(b.avoided, d.id)
}

// addFailedWorker records that the job has crashed or run out of time on the worker.
func (b *jobBlame) addFailedWorker(w WorkerID) {
	if !slices.Contains(b.failedOn, w) && len(b.failedOn) < failedWorkersMax {
		b.failedOn = append(b.failedOn, w)
	}
}

func (b *jobBlame) noteTimeout() { b.timedOut = true }

// countAttempt counts a failed attempt, and reports whether the job has used up its attempts.
func (p *blame) countAttempt(j *job) (exhausted bool) {
	j.blame.attempts++
	return j.blame.attempts >= p.s.config.AttemptsMax
}

// handleCrashOrTimeout handles a crash or an exceeded time limit of job j on device d. The cause is unknown, so the
// other jobs that were running on the device are suspected too. A suspected job runs alone from then on.
//
// If j has failed on enough workers, its spec is quarantined for its tenant. Other specs with the same witness are not
// affected. One worker is not enough, however many devices it has, because it may be broken or dishonest.
func (p *blame) handleCrashOrTimeout(j *job, d *device, o Outcome, reportedReason string) {
	reason := fmt.Sprintf("%s on %s", o, d.id)
	if reportedReason != "" {
		reason += ": " + truncateReason(reportedReason)
	}
	p.suspectRunningJobs(d, o)
	j.blame.addFailedWorker(d.worker.id)
	p.s.counters.Suspicions++
	p.s.recordDecision(Decision{Kind: "suspect", Job: j.ID, Device: d.id, Reason: reason})
	p.countFailure(j, d)

	limit := p.failedWorkersLimit()
	// An attempt that other devices could have joined runs the code for split proofs, even if none has joined. That code
	// may be the cause, so the job gets an unsplit attempt before the limit on workers applies.
	wasJoinable := p.s.groups.isJoinable(j, d)
	if !p.mayRetrySplit(j, d.worker, limit) {
		j.groupState.disableSplitting()
	}
	outOfAttempts := j.blame.attempts >= p.s.config.AttemptsMax
	switch {
	case len(j.blame.failedOn) >= limit && !wasJoinable:
		p.quarantineSpec(j, fmt.Sprintf("%s; the job has failed on %s, and the limit is %d", reason, plural(len(j.blame.failedOn), "worker"), limit))
	case outOfAttempts && len(j.blame.failedOn) == 1:
		p.s.failJob(j, CodeAttempts, fmt.Sprintf("%s, attempt %d of %d; no other worker has tried the job, so the worker may be at fault", reason, j.blame.attempts, p.s.config.AttemptsMax))
	case outOfAttempts:
		p.quarantineSpec(j, fmt.Sprintf("%s, attempt %d of %d, on %s", reason, j.blame.attempts, p.s.config.AttemptsMax, plural(len(j.blame.failedOn), "worker")))
	default:
		p.s.requeueIfNeeded(j, reason+"; the next attempt runs alone")
	}
}

// suspectRunningJobs suspects the whole proofs that were running on d when another job ended there with the outcome o.
// A job that has been paused is not suspected, because it did not share a process with the job that pre-empted it.
func (p *blame) suspectRunningJobs(d *device, o Outcome) {
	for _, l := range slices.Clone(d.queue) {
		runsWholeProof := l.isRunning() && !l.isCancelled() && !l.isSplit()
		wasPaused := l.pausedFor != 0
		if runsWholeProof && !wasPaused {
			p.isolate(l.job)
			l.job.blame.addFailedWorker(d.worker.id)
			p.s.recordDecision(Decision{Kind: "suspect", Job: l.job.ID, Device: d.id, Fence: l.fence, Reason: "ran at the same time as another job, whose outcome was: " + o.String()})
		}
	}
}

// failedWorkersLimit returns the number of workers on which a job may fail before its spec is quarantined. That is
// Config.SuspicionsMax, or less in a cluster with fewer workers, but at least 2.
func (p *blame) failedWorkersLimit() int {
	limit := p.s.config.SuspicionsMax
	workersMayBeReconnecting := p.s.now.Before(p.s.joinGraceUntil)
	if !workersMayBeReconnecting {
		limit = min(limit, p.workersInServiceCount())
	}
	return max(limit, 2)
}

// mayRetrySplit reports whether a job that has just failed on w may still be split among devices. Splitting may itself
// be the cause, so it is tried again only if w could explain the failures, and if one more failure would not reach
// the limit on workers or on attempts.
func (p *blame) mayRetrySplit(j *job, w *worker, workersLimit int) bool {
	canAffordFailure := len(j.blame.failedOn)+1 < workersLimit && j.blame.attempts+1 < p.s.config.AttemptsMax
	return canAffordFailure && p.onlyWorkerAtFault(j, w)
}

// onlyWorkerAtFault reports whether w may be the sole cause of the job's failures: the job has failed on no other
// worker, and another worker can try it.
func (p *blame) onlyWorkerAtFault(j *job, w *worker) bool {
	failedElsewhere := slices.ContainsFunc(j.blame.failedOn, func(id WorkerID) bool { return id != w.id })
	vanishedElsewhere := slices.ContainsFunc(j.blame.lostWorkers, func(lost workerProcess) bool { return lost.worker != w.id })
	return !failedElsewhere && !vanishedElsewhere && p.s.hasUntriedWorker(j)
}

// countFailure counts an attempt, and makes the job run alone, preferably on another worker. From its second failure in
// a row, the device gets no work for a while.
func (p *blame) countFailure(j *job, d *device) {
	failedHereBefore := slices.Contains(j.blame.avoided, d.id)
	j.blame.attempts++
	j.blame.avoid(d)
	p.isolate(j)
	switch {
	case d.failures == 0: // d.failures counts the device's failures since its last proof.
		d.failures++
	case failedHereBefore:
		// The backoff grows with this job's attempts and not with d.failures. Otherwise a few bad jobs could keep the
		// only device idle.
		p.s.setBackoff(d, j.blame.attempts)
	default:
		p.s.backOffDevice(d) // After several failures in a row, the device may be the cause.
	}
}

// handleOutOfMemory handles a device that ran out of memory although the job was predicted to fit. The cause is the
// prediction or the machine's other load, so nothing is quarantined. The job next runs alone, on a device with more
// memory if there is one, and otherwise on another worker.
func (p *blame) handleOutOfMemory(j *job, d *device, reportedReason string) {
	reason := fmt.Sprintf("%s on %s, although the job was predicted to need %d MiB", OutOfMemory, d.id, j.bytesOn(d)>>20)
	if reportedReason != "" {
		reason += ": " + truncateReason(reportedReason)
	}
	p.s.counters.Shortages++
	p.s.recordDecision(Decision{Kind: "short", Job: j.ID, Device: d.id, Reason: reason})
	j.groupState.disableSplitting() // A proof that can be joined needs more memory.
	j.blame.outOfMemoryBytes = max(j.blame.outOfMemoryBytes, d.memoryBytes)
	p.countFailure(j, d)
	if j.blame.attempts >= p.s.config.AttemptsMax {
		p.s.failJob(j, CodeAttempts, fmt.Sprintf("%s, attempt %d of %d: the job needs a device with more memory", reason, j.blame.attempts, p.s.config.AttemptsMax))
		return
	}
	p.s.requeueIfNeeded(j, reason+"; the next attempt runs alone")
}

// isolate makes a job run alone from now on. A queued job is enqueued again, because the queue keeps such jobs in
// separate sub-queues (flows, see queue.go).
func (p *blame) isolate(j *job) {
	if j.blame.mustRunAlone {
		return
	}
	queued, reason := j.queued, j.decision
	p.s.dequeue(j)
	j.blame.mustRunAlone = true
	if queued {
		p.s.enqueue(j, reason)
	}
}

// workersInServiceCount counts the workers with a device that takes work.
func (p *blame) workersInServiceCount() int {
	n := 0
	for _, w := range p.s.workers { // The map's random order does not affect a count.
		if slices.ContainsFunc(w.devices, (*device).isInService) {
			n++
		}
	}
	return n
}

// quarantineSpec proposes the quarantine of the job's spec, and ends the job.
func (p *blame) quarantineSpec(j *job, reason string) {
	p.s.endJob(j, reason)
	p.s.counters.SpecsQuarantined++
	p.s.recordDecision(Decision{Kind: "quarantine-spec", Job: j.ID, Reason: reason})
	p.s.emit(QuarantineSpec{Job: j.ID, Tenant: j.Tenant, Spec: j.Spec, Reason: reason})
}
