package scheduler

import (
	"fmt"
	"slices"
)

// A worker that stops answering has either died or lost its connection, and the leader cannot tell which. If it has
// died, its job may be the cause, for example by exhausting its memory. Retried without a limit, such a job would kill
// one worker after another. Each job therefore counts the workers that vanished while they computed it (lostWorkers):
//
//	count                                     consequence
//	1                                         The job is retried.
//	isolateAfter                              The job is suspected of killing workers, and runs alone on its device.
//	max(Config.AttemptsMax, isolateAfter+1)   The job fails, unless it still has another lease.
//
// Workers also vanish for unrelated reasons, so the count falls again when there is evidence for the job: a vanished
// process reconnects (handleWorkerReappeared), or the proof gets further than before (recordProgress).

// isolateAfter is the number of workers that must vanish during a job before the job runs alone.
const isolateAfter = 2

// handleWorkerVanished ends a lease whose worker has disappeared. It may blame the job if the device was computing the
// job's proof at the time, alone or as its coordinator.
//
// It is called once for each of the worker's leases, and each call changes the device's queue. A later call must
// therefore work out what the device was doing before the first call.
func (p *blame) handleWorkerVanished(l *lease, reason string) {
	j := l.job
	d := l.device
	// A lease counts as begun once it is first in its device's queue. If the queue was [A, B], the call for A has made B
	// begin at this very moment, although B never ran.
	ran := l.isRunning() || (l.hasBegun() && l.start.Before(p.s.now))
	// If the device had paused A to run a more urgent lease, the preemptor, only the preemptor was computing. Ending
	// either lease erases that fact from the device, so the first call records it on both leases.
	if preemptor := d.preemptor(); preemptor != nil {
		d.currentLease().wasPaused, preemptor.wasPreemptor = true, true
	}
	wasComputing := (ran || l.wasPreemptor) && !l.wasPaused && !l.finished
	isLiveAttempt := !l.isCancelled() && !l.isBeingRevoked() && !l.isHelper()
	// The job is not to blame if the worker announced its shutdown, or if it only repeats a finished proof as a check.
	excused := d.worker.isLeaving() || j.isSampleCheck()
	countsAgainstJob := wasComputing && isLiveAttempt && !excused
	if l.isHelper() && !l.isCancelled() {
		p.s.groups.recordHelperVanished(l)
	}
	p.s.loseLease(l, reason)
	if countsAgainstJob {
		p.blameJobForVanishing(l)
	}
}

// blameJobForVanishing counts a lease's vanished worker against its job, and isolates the job if enough have vanished.
func (p *blame) blameJobForVanishing(l *lease) {
	j, d, w := l.job, l.device, l.device.worker
	j.blame.vanishedOnBytes = max(j.blame.vanishedOnBytes, d.memoryBytes)
	p.countLostWorker(j, workerProcess{w.id, w.process})
	if len(j.blame.lostWorkers) >= isolateAfter && j.state != JobEnded {
		j.blame.avoid(d)
		p.isolate(j)
		// An open group is a proof that helpers can join. It needs more memory than an unsplit proof even before any helper
		// has joined, and until then its lease does not count as a coordinator's. That memory may have killed the worker,
		// so the next attempts are unsplit, unless one bad worker could explain all the failures.
		wasAloneInOpenGroup := l.isInOpenGroup() && !l.isCoordinator()
		if wasAloneInOpenGroup && !p.onlyWorkerAtFault(j, w) {
			j.blame.vanishedInOpenGroup = true
		}
	}
}

// countLostWorker counts a worker that has vanished against the job, and fails the job if too many have.
func (p *blame) countLostWorker(j *job, process workerProcess) {
	j.blame.lostWorkers = append(j.blame.lostWorkers, process)
	lost := len(j.blame.lostWorkers)
	limit := max(p.s.config.AttemptsMax, isolateAfter+1) // The job must get a chance to run alone.
	mayYetSucceed := len(j.leases) > 0
	if lost >= limit && !mayYetSucceed {
		p.s.failJob(j, CodeAttempts, fmt.Sprintf("a worker has vanished %d times while it ran the job, most recently %s; the job may exceed the memory of a worker's machine or container", lost, process.worker))
	}
}

// recordProgress forgets the oldest of a job's lost workers whenever an attempt reports more progress than any earlier
// report. An advancing proof soon clears them all. Only one is forgotten at a time, because a job that kills every
// worker in the same step can also seem to advance, if a report happens to come later in that step.
func (p *blame) recordProgress(l *lease, w Work) {
	if b := &l.job.blame; !l.isHelper() && w.Done > b.furthestProgress {
		b.furthestProgress = w.Done
		if len(b.lostWorkers) > 0 {
			b.lostWorkers = b.lostWorkers[1:]
		}
	}
}

// workerProcess identifies a worker from its start to its exit.
type workerProcess struct {
	worker WorkerID
	number uint64
}

// handleWorkerReappeared takes back the counts of a process that reconnects, because that process was only cut off.
func (p *blame) handleWorkerReappeared(process workerProcess) {
	for j := range p.s.cohorts.singles { // any order; no other job has had a lease
		j.blame.lostWorkers = slices.DeleteFunc(j.blame.lostWorkers, func(lost workerProcess) bool { return lost == process })
	}
}

// isSuspectedOfKillingWorkers reports whether the job is suspected of killing its workers.
func (j *job) isSuspectedOfKillingWorkers() bool { return len(j.blame.lostWorkers) >= isolateAfter }

// exhaustedBytes is the memory of the largest device that may have been too small for the job. Kubernetes kills a whole
// worker whose device exhausts the container's memory, so a job that kills workers may also lack memory.
func (j *job) exhaustedBytes() uint64 {
	if j.isSuspectedOfKillingWorkers() {
		return max(j.blame.outOfMemoryBytes, j.blame.vanishedOnBytes)
	}
	return j.blame.outOfMemoryBytes
}

// workerHasOtherSuspect reports whether the worker has another job that is suspected of killing workers. Two such jobs
// are kept apart, so that a harmless job does not fail together with the job that is the cause.
func (j *job) workerHasOtherSuspect(w *worker) bool {
	return slices.ContainsFunc(w.devices, func(d *device) bool {
		return slices.ContainsFunc(d.queue, func(l *lease) bool { return l.job != j && l.job.isSuspectedOfKillingWorkers() })
	})
}
