package scheduler

import (
	"fmt"
	"slices"
	"time"
)

// A split proof is made by a group: a coordinator, which leads the proof, and its helpers. Each of them ends its work
// with a Report. A group has more ways to fail than a single device, and many are not the job's fault, so this file
// decides what a report means for the job's next attempt.
//
// A helper's report mainly leaves a note of what went wrong in the group (helperWasLost, helperDeviceFailed,
// connectionFailed). The coordinator's report ends the attempt, and is interpreted with those notes:
//
//	the coordinator reports                      the job continues
//	a crash                                      with a takeover, if one is possible
//	an invalid proof, OutOfMemory or TimeLimit   on a single device
//	Declined, after a lost helper or in a drain  in the queue, and may be split again
//	Declined for another reason                  in one more group, and after that on a single device
//	anything else                                as after the same report from a single device
//
// A lost helper does not excuse Declined if a helper's device has failed, because the job may have caused that.
//
// In a takeover, a former helper becomes the coordinator and reuses the helpers' results (takeover.go). The devices that
// could do so are the takeover candidates. Clearing that list makes the next attempt start afresh.
//
// An oversized job fits no single device. Where another job would fall back on one, it gets a new group, and the failed
// attempt counts against Config.AttemptsMax.

// handleCoordinatorReport releases the helpers of a coordinator that has reported, and deals with the failures that
// are special to groups. If handled is false, the caller must go on to treat the report like that of an unsplit proof.
func (p *groups) handleCoordinatorReport(l *lease, r Report) (handled bool) {
	j := l.job
	reason := fmt.Sprintf("%s on %s, the coordinator: %s", r.Outcome, l.device.id, truncateReason(r.Reason))
	p.s.counters.StolenShards += uint64(max(r.StolenShards, 0))
	if r.Moved { // Shards have moved between participants, so the time says little about this device's speed.
		l.timeFraction = 0
	}
	p.handleReportedUnreached(l, r)
	p.recordDepartingHelpers(l)
	lostMember := l.groupLostMember()
	p.releaseHelpersAfterReport(l, r)
	switch {
	case r.Outcome == Crashed && !r.InvalidProof:
		j.groupState.crashes++
		p.handleCoordinatorFailure(l, reason)
	case r.Outcome == Crashed, r.Outcome == OutOfMemory, r.Outcome == TimeLimit: // Crashed here means an invalid proof.
		p.handleGroupFailure(l, r, reason)
	case r.Outcome == Declined:
		return p.handleCoordinatorDeclined(l, r, lostMember, reason)
	case r.Outcome == InvalidWitness:
		j.groupState.disableSplitting()
		return false
	case l.group.resumed && (r.Outcome == Unavailable || r.Outcome == FeedStalled):
		// The coordinator that took over has lost the traces, but other helpers have them.
		p.holdTakeoverCandidates(j, 2*p.s.config.Lease)
		return false
	default:
		j.groupState.takeoverCandidates = nil
		return false
	}
	return true
}

// handleReportedUnreached handles the helpers to which, according to its report, a coordinator could not connect. In an
// open group (one that devices can join while it runs), it ignores those that have already left.
func (p *groups) handleReportedUnreached(coordinator *lease, r Report) {
	for rank, participant := range coordinator.group.participants {
		leftOpenGroup := participant.Left && coordinator.isInOpenGroup()
		if slices.Contains(r.Unreached, participant.Device) && !leftOpenGroup {
			p.handleUnreachedHelper(coordinator, rank)
		}
	}
}

// releaseHelpersAfterReport cancels the helpers of a coordinator that has stopped. If it has made a proof, valid or not,
// they are only marked as dismissed: their own reports are on their way, with the records that an audit needs.
func (p *groups) releaseHelpersAfterReport(coordinator *lease, r Report) {
	madeProof := r.Outcome == Proved || r.InvalidProof
	for _, h := range coordinator.groupLeases()[1:] {
		h.dismissed = madeProof
		if !madeProof {
			p.s.cancelLease(h, "the coordinator has stopped")
		}
	}
}

// handleCoordinatorDeclined handles a coordinator that has given the job back. If handled is false, the report must
// still be treated like that of an unsplit proof.
func (p *groups) handleCoordinatorDeclined(l *lease, r Report, lostMember bool, reason string) (handled bool) {
	j := l.job
	switch {
	case lostMember && !l.group.helperDeviceFailed: // A device's failure is excluded, as the job may have caused it.
		p.requeueAfterHelperLoss(l, reason)
	case r.Reason == ReasonDraining: // The leader does not know of the drain yet.
		p.s.backOffDevice(l.device)
		p.requeueAfterHelperLoss(l, reason)
	case p.isOversized(j):
		p.handleGroupFailure(l, r, reason)
	case j.groupState.declined: // An earlier group has given the job back too.
		j.groupState.disableSplitting()
		return false
	default:
		// Allow one more group. The cause may be a helper that never joined.
		j.groupState.declined = true
		j.groupState.takeoverCandidates = nil
		return false
	}
	return true
}

// recordDepartingHelpers records as lost the helpers whose workers are shutting down, or are disconnected and so may
// have died.
func (p *groups) recordDepartingHelpers(coordinator *lease) {
	for _, h := range coordinator.groupLeases()[1:] {
		if w := h.device.worker; !w.connected {
			p.recordHelperVanished(h)
		} else if w.isLeaving() {
			coordinator.group.helperWasLost = true
		}
	}
}

// groupLostMember reports whether the coordinator's group has lost a helper, or the coordinator's own worker is
// shutting down.
func (l *lease) groupLostMember() bool {
	// If the lease was adopted from a reconnecting worker, a participant without a lease counts as lost, because an
	// earlier leader may have seen the loss.
	lostEarlier := l.adopted && len(l.groupLeases()) < len(l.group.participants)
	return lostEarlier || l.group.helperWasLost || l.device.worker.isLeaving()
}

// recordHelperVanished records that a helper's worker has disappeared.
func (p *groups) recordHelperVanished(l *lease) {
	l.group.helperWasLost = true
	if !l.device.worker.isLeaving() {
		l.group.vanishedHelper = workerProcess{l.device.worker.id, l.device.worker.process}
	}
}

// requeueAfterHelperLoss queues the job of a group that had too few helpers left. That costs the job no attempt, because
// a network fault or a shutdown is not its fault. However, the job may have killed a worker that has vanished without
// notice, so it is blamed for that worker as an unsplit proof would be.
func (p *groups) requeueAfterHelperLoss(coordinator *lease, reason string) {
	j, vanished := coordinator.job, coordinator.group.vanishedHelper
	p.s.recordDecision(Decision{Kind: "lost", Job: j.ID, Device: coordinator.device.id, Fence: coordinator.fence, Reason: reason})
	j.groupState.takeoverCandidates = nil
	if coordinator.group.connectionFailed {
		j.groupState.connectionFailures++
		// The wait is zero after the first failure, because other workers may be tried at once.
		j.groupState.retryAt = p.s.now.Add(backoff(time.Second, j.groupState.connectionFailures, time.Minute) - time.Second)
	}
	p.s.requeueIfNeeded(j, reason)
	w := p.s.workers[vanished.worker]
	processIsGone := w == nil || !w.connected || w.process != vanished.number
	if vanished.worker != "" && processIsGone {
		p.s.blame.countLostWorker(j, vanished)
	}
}

// handleCoordinatorFailure handles a coordinator that has crashed or hung. A helper may take over, unless that has
// happened too often.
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

// requeueFailedAttempt queues the job of a failed coordinator again, preferably for other devices. The attempt counts
// only if the job is oversized, and the last allowed attempt fails the job. Any other job is eventually proved on a
// single device, where the usual limits apply.
func (p *groups) requeueFailedAttempt(l *lease, reason string) {
	j := l.job
	j.blame.avoid(l.device)
	p.excludeFromGroups(l.device.id)
	p.s.recordDecision(Decision{Kind: "lost", Job: j.ID, Device: l.device.id, Fence: l.fence, Reason: reason})
	if p.isOversized(j) {
		exhausted := p.s.blame.countAttempt(j)
		if exhausted {
			p.s.failJob(j, CodeAttempts, fmt.Sprintf("%s; attempt %d of %d in a group, and no single device has the memory", reason, j.blame.attempts, p.s.config.AttemptsMax))
			return
		}
	}
	p.s.requeueIfNeeded(j, reason)
}

// handleHelperReport records that a helper has finished its work (Helped), or else treats the helper as lost.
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
		if !l.device.worker.isLeaving() {
			l.group.helperDeviceFailed = true
		}
		p.excludeFromGroups(l.device.id)
		j.groupState.removeTakeoverCandidate(l.device.id)
	case o == Orphaned:
		p.handleOrphanedHelper(l)
	}
}

// backOffGrowth keeps further devices out of a group for a while, after a helper has ended without being asked to.
// Helpers that end during that time do not lengthen it.
func (p *groups) backOffGrowth(g *group) {
	if !p.s.now.Before(g.mayGrowAt) {
		g.helperDropouts++
		g.mayGrowAt = p.s.now.Add(backoff(time.Second, g.helperDropouts, time.Minute))
	}
}

// handleOrphanedHelper handles a helper that has lost the connection to its coordinator, or never had one.
func (p *groups) handleOrphanedHelper(l *lease) {
	j := l.job
	// Make the device the newest takeover candidate. Of all orphaned helpers, the one that reports last keeps its traces
	// the longest.
	if slices.Contains(j.groupState.takeoverCandidates, l.device.id) {
		j.groupState.removeTakeoverCandidate(l.device.id)
		j.groupState.takeoverCandidates = append(j.groupState.takeoverCandidates, l.device.id)
	}
	isRunning := func(h *lease) bool { return h.isRunning() }
	isLive := func(h *lease) bool { return !h.isCancelled() }
	switch coordinator := j.coordinator(l.group); {
	case coordinator != nil && !l.isRunning() && slices.ContainsFunc(coordinator.groupLeases()[1:], isRunning):
		// The coordinator never connected to this new helper. Other helpers are running, so the coordinator does not
		// count as unreachable.
		coordinator.group.connectionFailed = true
	case coordinator != nil:
		// The coordinator still has its lease, but loses it at once if the leader cannot reach it either.
		coordinator.unreachable, coordinator.group.connectionFailed = true, true
		p.holdTakeoverCandidates(j, p.s.config.SilentAfter) // The leader may be about to lose the coordinator too.
		p.endIfUnreachable(coordinator)
		p.s.removeWorkerIfUnused(coordinator.device.worker)
	case l.group == j.groupState.latest && len(j.leases) == 0 && !slices.ContainsFunc(j.groupState.helpers, isLive):
		// The coordinator has no lease, and its last helper has now lost it too.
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

// handleAudited proposes to quarantine the participants whose results an audit has shown to be wrong. An audit repeats
// the steps of a group's invalid proof. If it has found a faulty device, the other participants may join groups again.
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
