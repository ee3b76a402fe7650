package scheduler

import (
	"fmt"
)

// handleReport handles a worker's report that a part (one device's work for a job) has ended. It removes the part's
// lease, and passes the outcome to the policy that is responsible for it.
//
// A report is discarded unless its fence, which identifies the lease, and its device and job all match. The report of a
// cancelled lease is discarded too, but its proof is first compared with the job's earlier proofs, because different
// digests are evidence of a faulty device.
func (s *Scheduler) handleReport(r Report) {
	l := s.leases[r.Fence]
	switch {
	case l == nil:
		s.discardReport(r.Fence, "no lease has this fence: the lease expired, was revoked, or is from another term")
		return
	case l.device.worker.id != r.Worker || l.device.id != r.Device || l.job.ID != r.Job:
		s.discardReport(r.Fence, "the lease belongs to another device or job")
		return
	}
	s.endReportedLease(l, r)
	if l.isCancelled() {
		if r.Outcome == Proved && !l.isHelper() {
			s.checks.compareWithEarlier(l.job, resultOf(l, r))
		}
		s.discardReport(r.Fence, "late: "+l.cancelReason)
		return
	}
	if l.isHelper() {
		s.groups.handleHelperReport(l, r)
		return
	}
	s.counters.Reports++
	if l.isCoordinator() {
		handled := s.groups.handleCoordinatorReport(l, r)
		if handled {
			return
		}
	}
	s.handleOutcome(l, r)
}

// endReportedLease removes the lease, and records what its report says about the device and the worker. This applies
// to cancelled leases too.
func (s *Scheduler) endReportedLease(l *lease, r Report) {
	j, d := l.job, l.device
	// The caller of an attached job sends (feeds) the witness to the worker, and the lease is unfed until a heartbeat
	// confirms its arrival. The part may still have run since the last heartbeat, so the tenant is charged for that time.
	if l.isUnfed() {
		s.fairness.addDeviceTime(j, s.plausibleRunTime(l, r.Wall))
	}
	s.removeLease(l)
	s.groups.recordLinkRate(d.worker, r.LinkRate)
	if l.isHelper() {
		s.groups.noteHelperLink(l, r)
	}
	switch r.Outcome {
	case Proved, Helped:
		d.recordKey(j, l.plan)
	case Crashed, OutOfMemory, TimeLimit: // The device's process has ended, and its cached keys are gone.
		d.keys = nil
	}
	if r.Wrong { // A worker that reports its own device as faulty needs no confirmation.
		s.quarantine.proposeDevice(d.id, d.worker.id, "its worker reports: "+truncateReason(r.Reason))
	}
}

// handleOutcome passes the outcome of an attempt at a job to the policy that is responsible for it.
func (s *Scheduler) handleOutcome(l *lease, r Report) {
	j, d := l.job, l.device
	// A sample check tests a GPU by repeating a proof that the job already has, so its failure does not count against
	// the job.
	if j.isSampleCheck() && r.Outcome != Proved {
		s.handleUnavailable(j, d, r)
		return
	}
	switch r.Outcome {
	case Proved:
		d.failures = 0
		d.provedCount++
		if l.isUnfed() { // The proof came before the heartbeat that would have counted the witness's transfer.
			s.counters.Feeds++
		}
		// A preemptor, for which another part was paused, also had to start a process and load its key, so its time is
		// misleading.
		if !l.isPreemptor() {
			s.updateRatesFromReport(l, r)
		}
		s.checks.handleProof(j, resultOf(l, r))
	case InvalidWitness:
		s.checks.handleInvalidWitness(j, d, r)
	case OutOfMemory:
		s.blame.handleOutOfMemory(j, d, r.Reason)
	case Crashed:
		s.blame.handleCrashOrTimeout(j, d, r.Outcome, r.Reason)
	case TimeLimit:
		s.blame.handleTimeLimit(l, r.Reason)
	case BadFeed, FeedStalled:
		s.attachments.handleFeedFailed(l, r)
	default:
		s.handleUnavailable(j, d, r)
	}
}

func resultOf(l *lease, r Report) result {
	d := l.device
	made := result{device: d.id, worker: d.worker.id, build: d.build, fence: r.Fence, digest: r.ProofDigest}
	if l.isCoordinator() {
		made.split, made.helpers = true, l.group.helpers()
	}
	return made
}

func (s *Scheduler) discardReport(f Fence, reason string) {
	s.counters.Discards++
	s.recordDecision(Decision{Kind: "discard", Fence: f, Reason: reason})
	s.emit(Discard{Fence: f, Reason: reason})
}

// ReasonDraining is the reason with which a draining worker declines a part. It says nothing about the job.
const ReasonDraining = "the worker is draining"

// ReasonLeak begins the reason of a bad feed that stands for a worker's refusal of a leak. Only a leader of 0.9.0 needs
// that form, and a later leader passes the report on as an invalid witness.
const ReasonLeak = "the traces have arrived, but the worker refuses to prove them: "

// handleUnavailable handles an outcome that is not the job's fault. The job is queued again without using up an
// attempt, and the device backs off. The job prefers another device, unless the worker was only draining.
func (s *Scheduler) handleUnavailable(j *job, d *device, r Report) {
	reason := fmt.Sprintf("%s on %s", r.Outcome, d.id)
	if r.Reason != "" {
		reason += ": " + truncateReason(r.Reason)
	}
	s.counters.Unavailable++
	if r.Reason != ReasonDraining {
		j.blame.avoid(d)
	}
	s.backOffDevice(d)
	s.recordDecision(Decision{Kind: "unavailable", Job: j.ID, Device: d.id, Fence: r.Fence, Reason: reason})
	s.requeueIfNeeded(j, reason)
}
