package scheduler

import (
	"fmt"
	"slices"
	"time"
)

// handleCoordinatorReport handles a coordinator's report. It returns false if the report must also be handled like that of
// a whole proof.
func (p *groups) handleCoordinatorReport(l *lease, r Report) bool {
	j := l.job
	reason := fmt.Sprintf("%s on %s, the coordinator: %s", r.Outcome, l.device.id, truncateReason(r.Reason))
	p.s.counters.StolenShards += uint64(max(r.StolenShards, 0))
	if r.Moved { // The time depends on a slow helper, so it says little about this device.
		l.timeFraction = 0
	}
	for rank, at := range l.group.participants {
		if slices.Contains(r.Unreached, at.Device) && (!at.Left || !l.isInOpenGroup()) {
			p.handleUnreachedHelper(l, rank)
		}
	}
	lostHelper := p.detectLostHelper(l)
	for _, h := range l.groupLeases()[1:] {
		// Their reports are on the way, with their journals.
		h.dismissed = r.Outcome == Proved || r.InvalidProof
		if !h.dismissed {
			p.s.cancelLease(h, "the coordinator has stopped")
		}
	}
	switch {
	case r.Outcome == Crashed && !r.InvalidProof:
		j.groupState.crashes++
		p.handleCoordinatorFailure(l, reason)
	case r.Outcome == Crashed, r.Outcome == OutOfMemory, r.Outcome == TimeLimit:
		p.handleGroupFailure(l, r, reason)
	case r.Outcome == Declined:
		return p.handleCoordinatorDeclined(l, r, lostHelper, reason)
	case r.Outcome == InvalidWitness:
		j.groupState.disableSplitting()
		return false
	case l.group.resumed && (r.Outcome == Unavailable || r.Outcome == FeedStalled): // It has lost the traces, but other helpers have them.
		p.holdTakeoverCandidates(j, 2*p.s.config.Lease)
		return false
	default:
		j.groupState.takeoverCandidates = nil
		return false
	}
	return true
}

// handleCoordinatorDeclined is handleCoordinatorReport for a coordinator that has given the job back.
func (p *groups) handleCoordinatorDeclined(l *lease, r Report, lostHelper bool, reason string) bool {
	j := l.job
	switch {
	case lostHelper && !l.group.helperDeviceFailed:
		p.requeueAfterHelperLoss(l, reason)
	case r.Reason == ReasonDraining: // The leader does not know of the drain yet.
		p.s.backOffDevice(l.device)
		p.requeueAfterHelperLoss(l, reason)
	case p.isOversized(j):
		p.handleGroupFailure(l, r, reason)
	case j.groupState.declined:
		j.groupState.disableSplitting()
		return false
	default: // The cause may be a join that never came, or a lost connection that an older release does not report.
		j.groupState.declined = true
		j.groupState.takeoverCandidates = nil
		return false
	}
	return true
}

// detectLostHelper reports whether a coordinator's group has lost a helper, or its own worker is shutting down. It notes a
// helper whose worker has just lost its session, because that worker may have died.
func (p *groups) detectLostHelper(c *lease) bool {
	for _, h := range c.groupLeases()[1:] {
		if w := h.device.worker; !w.connected {
			p.recordHelperVanished(h)
		} else if w.isLeaving() {
			c.group.helperWasLost = true
		}
	}
	inherited := c.adopted && len(c.groupLeases()) < len(c.group.participants) // An earlier leader may have seen the loss.
	return inherited || c.group.helperWasLost || c.device.worker.isLeaving()
}

// recordHelperVanished records that a helper's worker has disappeared.
func (p *groups) recordHelperVanished(l *lease) {
	l.group.helperWasLost = true
	if !l.device.worker.isLeaving() {
		l.group.vanishedHelper = workerProcess{l.device.worker.id, l.device.worker.process}
	}
}

// requeueAfterHelperLoss queues the job of a group that had too few helpers left. A network fault or a shutdown is not the job's
// fault, so it costs no attempt. A worker that has vanished counts as it does for a whole job.
func (p *groups) requeueAfterHelperLoss(c *lease, reason string) {
	j, lost := c.job, c.group.vanishedHelper
	p.s.recordDecision(Decision{Kind: "lost", Job: j.ID, Device: c.device.id, Fence: c.fence, Reason: reason})
	j.groupState.takeoverCandidates = nil
	if c.group.connectionFailed {
		j.groupState.connectionFailures++
		j.groupState.retryAt = p.s.now.Add(backoff(time.Second, j.groupState.connectionFailures, time.Minute) - time.Second) // Other workers may be tried at once.
	}
	p.s.requeueIfNeeded(j, reason)
	if w := p.s.workers[lost.worker]; lost.worker != "" && (w == nil || !w.connected || w.process != lost.number) {
		p.s.blame.countLostWorker(j, lost)
	}
}

// handleCoordinatorFailure handles a coordinator that has crashed or hung. The helpers take over, unless that has happened too often.
func (p *groups) handleCoordinatorFailure(l *lease, reason string) {
	j := l.job
	j.groupState.failures++
	if j.groupState.crashes >= crashesMax || j.groupState.failures >= p.s.config.AttemptsMax {
		j.groupState.disableSplitting()
	}
	p.holdTakeoverCandidates(j, 2*p.s.config.Lease)
	p.requeueFailedAttempt(l, reason)
}

// handleGroupFailure handles a failure after which the results of the helpers are of no use.
func (p *groups) handleGroupFailure(l *lease, r Report, reason string) {
	j := l.job
	j.groupState.disableSplitting()
	if r.Outcome == TimeLimit {
		j.blame.noteTimeout()
	}
	if r.InvalidProof {
		j.groupState.hadInvalidProof, j.groupState.latest = true, l.group
		for _, id := range l.group.helpers() {
			if d := p.s.deviceByID[id]; d != nil {
				j.blame.avoid(d)
				p.excludeFromGroups(id)
			}
		}
	}
	p.requeueFailedAttempt(l, reason)
}

// requeueFailedAttempt queues the job of a failed coordinator again, for other devices. The attempt counts only if the job is
// oversized. Any other job is proved whole in the end, and has the usual limits then.
func (p *groups) requeueFailedAttempt(l *lease, reason string) {
	j := l.job
	j.blame.avoid(l.device)
	p.excludeFromGroups(l.device.id)
	p.s.recordDecision(Decision{Kind: "lost", Job: j.ID, Device: l.device.id, Fence: l.fence, Reason: reason})
	if p.isOversized(j) && p.s.blame.countAttempt(j) {
		p.s.failJob(j, CodeAttempts, fmt.Sprintf("%s; attempt %d of %d in a group, and no single device has the memory", reason, j.blame.attempts, p.s.config.AttemptsMax))
		return
	}
	p.s.requeueIfNeeded(j, reason)
}

// handleHelperReport handles a helper's report.
func (p *groups) handleHelperReport(l *lease, r Report) {
	j := l.job
	p.backOffGrowth(l.group)
	if r.Outcome == Helped {
		l.group.participants[l.rank].Left = true
		j.groupState.removeTakeoverCandidate(l.device.id)
		return
	}
	p.handleHelperLost(l)
	switch o := r.Outcome; {
	case o == Unavailable, o == Declined && r.Reason == ReasonDraining: // The leader may not know of the drain yet.
		p.s.backOffDevice(l.device)
	case o == Crashed, o == OutOfMemory, o == Declined:
		l.group.helperDeviceFailed = l.group.helperDeviceFailed || !l.device.worker.isLeaving()
		p.excludeFromGroups(l.device.id)
		j.groupState.removeTakeoverCandidate(l.device.id)
	case o == Orphaned:
		p.handleOrphanedHelper(l)
	}
}

// backOffGrowth keeps further devices out of a group for a while, after a helper has ended by itself.
func (p *groups) backOffGrowth(r *group) {
	if !p.s.now.Before(r.mayGrowAt) {
		r.helperDropouts++
		r.mayGrowAt = p.s.now.Add(backoff(time.Second, r.helperDropouts, time.Minute))
	}
}

// handleOrphanedHelper handles a helper that has lost the connection to its coordinator.
func (p *groups) handleOrphanedHelper(l *lease) {
	j := l.job
	if slices.Contains(j.groupState.takeoverCandidates, l.device.id) { // A helper that is still in a step keeps its traces longer.
		j.groupState.removeTakeoverCandidate(l.device.id)
		j.groupState.takeoverCandidates = append(j.groupState.takeoverCandidates, l.device.id)
	}
	switch c := j.coordinator(l.group); {
	case c != nil && !l.isRunning() && slices.ContainsFunc(c.groupLeases()[1:], func(h *lease) bool { return h.isRunning() }):
		c.group.connectionFailed = true // A newcomer that was never called says nothing about the helpers that are at work.
	case c != nil:
		c.unreachable, c.group.connectionFailed = true, true
		p.holdTakeoverCandidates(j, p.s.config.SilentAfter) // the leader may be about to lose the coordinator too
		p.endIfUnreachable(c)
		p.s.removeWorkerIfUnused(c.device.worker)
	case l.group == j.groupState.latest && len(j.leases) == 0 && !slices.ContainsFunc(j.groupState.helpers, func(h *lease) bool { return !h.isCancelled() }):
		j.groupState.coordinatorLost = l.group
	}
}

// endIfUnreachable ends the lease of a coordinator that neither the leader nor a helper can reach, without waiting for
// it to expire.
func (p *groups) endIfUnreachable(l *lease) {
	if l.unreachable && !l.device.worker.connected {
		p.s.blame.handleWorkerVanished(l, "neither the leader nor any helper can reach the coordinator")
	}
}

// handleAudited quarantines the participants whose results an audit has shown to be wrong. The other participants may then
// join groups again.
func (p *groups) handleAudited(e Audited) {
	for _, id := range e.Faulty {
		p.s.quarantine.proposeDevice(id, id.worker(), "its result for a step differs from the reference result of the same build")
	}
	for _, id := range e.Participants {
		if d := p.s.deviceByID[id]; d != nil && len(e.Faulty) > 0 {
			d.excludedUntil = time.Time{}
		}
	}
}
