package scheduler

import (
	"fmt"
)

// handleReport ends an attempt. One that does not match a living lease changes nothing, except
// that a second digest of one job is evidence.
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
	j, d := l.job, l.device
	if l.isUnfed() { // The part may have run between two heartbeats.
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
	case Crashed, OutOfMemory, TimeLimit: // Its process has ended.
		d.keys = nil
	}
	if r.Wrong { // a worker's word is enough against its own device
		s.quarantine.proposeDevice(d.id, d.worker.id, "its worker reports: "+truncateReason(r.Reason))
	}
	if l.isCancelled() {
		if r.Outcome == Proved && !l.isHelper() {
			s.checks.compareWithEarlier(j, resultOf(l, r))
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
	if j.isSampleCheck() && r.Outcome != Proved { // nothing is held against a job that has a proof
		s.handleUnavailable(j, d, r)
		return
	}
	switch r.Outcome {
	case Proved:
		d.failures = 0
		d.provedCount++
		if l.isUnfed() { // the proof came before the next heartbeat
			s.counters.Feeds++
		}
		if !l.isPreemptor() { // A guest also starts a process and loads its key.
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

// handleUnavailable is an infrastructure outcome: no attempt is used up, the device rests, and
// the job prefers another.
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
