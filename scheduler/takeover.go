package scheduler

import (
	"slices"
	"time"

	"rpp-node/scheduler/costmodel"
)

// A split proof is made by a group of devices: a coordinator and its helpers. Starting again after the loss of the
// coordinator would waste the work of the whole group, although the helpers still have the witness and most of the
// results. In a takeover, the former helpers (the takeover candidates) form a new group and continue from those results.
//
// placeJob calls takeOver before it considers any other placement. Each call goes as far down this table as it can:
//
//	situation                                       action
//	the coordinator may still be proving            wait for it to reconnect (deferForCoordinator)
//	that wait is over                               cancel the helpers' leases (cancelHelpersIfAbandoned)
//	no candidates, or two proofs are wanted         no takeover: the job is placed like any other
//	other jobs wait, and the results are not        no takeover either
//	  worth the devices (isWorthHolding)
//	a usable helper still has its old lease         wait for its release
//	the candidates have enough memory               grant the job to them (chooseSuccessors, resumeGroup)
//	otherwise                                       no takeover; forget the candidates
//
// Between its old lease and its new one, a candidate would look free to other jobs. A hold may reserve it meanwhile.
//
// For some jobs, the client (the caller) sends the witness directly to a worker, and the cluster stores no copy. While
// caller.absenceAllowed is set, that client is away, so the job depends on the helpers' copy of the witness.

// crashesMax is the number of crashed coordinators after which a job is split only if it must be, because the split may
// be the cause. A hang is more often a wrong prediction or a faulty machine, so its limit is Config.AttemptsMax.
const crashesMax = 2

// takeOver tries to grant a job whose coordinator is lost to its helpers. placed is true if it did. wait is true if the
// job must wait, either for the coordinator to reconnect or for the helpers to release their former leases. If both are
// false, there is no takeover.
func (p *groups) takeOver(j *job) (placed, wait bool) {
	p.cancelHelpersIfAbandoned(j)
	stillWaiting := p.deferForCoordinator(j)
	if stillWaiting {
		j.decision = waitingFor(WaitCoordinator)
		return false, true
	}
	if !p.mayTakeOver(j) {
		return false, false
	}
	worthIt := func(id DeviceID) bool { return p.s.deviceByID[id] != nil && p.isWorthHolding(j, p.s.deviceByID[id]) }
	othersWait := p.otherJobsWait(j)
	if othersWait && !slices.ContainsFunc(j.groupState.takeoverCandidates, worthIt) {
		return false, false
	}
	awaitsFormerLeases := slices.ContainsFunc(j.groupState.helpers, func(l *lease) bool { return p.s.isUsable(l.device) })
	if awaitsFormerLeases {
		return false, true
	}
	successors := p.chooseSuccessors(j, forParticipant)
	// The caller is absent, so only the former helpers have the witness. Accept busy devices too.
	if successors == nil && j.caller.absenceAllowed {
		successors = p.chooseSuccessors(j, forBusyTakeover)
	}
	if successors == nil {
		j.groupState.takeoverCandidates = nil // The helpers would drop their results before the next chance.
		if p.formingJob != j {
			p.releaseHolds(j)
		}
		return false, false
	}
	p.resumeGroup(j, successors, true /* open */, "the coordinator is lost: the helpers continue with the results that they have")
	p.s.dequeue(j)
	return true, false
}

// mayTakeOver reports whether the job's helpers may still replace a lost coordinator. They may not if the job must be
// proved twice, as a check.
func (p *groups) mayTakeOver(j *job) bool {
	return len(j.groupState.takeoverCandidates) > 0 && j.checks.proofsWanted == 1
}

// holdTakeoverCandidates keeps other jobs off the devices that may take over from a coordinator, if that is worthwhile,
// for at most holdTime. It also lets the job's caller be absent for that time, because the helpers have the witness.
func (p *groups) holdTakeoverCandidates(j *job, holdTime time.Duration) {
	if p.mayTakeOver(j) {
		p.s.attachments.allowAbsence(j, holdTime)
	}
	for _, id := range j.groupState.takeoverCandidates {
		d := p.s.deviceByID[id]
		if d == nil || !p.mayTakeOver(j) || !p.isWorthHolding(j, d) {
			continue
		}
		hasOtherJob := slices.ContainsFunc(d.queue, func(l *lease) bool { return l.job != j && !l.isPreemptor() })
		if hasOtherJob {
			continue
		}
		if holder := p.heldFor(d); holder == nil || holder == j {
			d.hold = hold{job: j, expires: p.s.now.Add(holdTime)}
			j.groupState.holdsDevices = true
		}
	}
}

// removeTakeoverCandidatesOn records that a worker has restarted, so that its devices have no results with which they
// could take over.
func (p *groups) removeTakeoverCandidatesOn(w *worker) {
	for _, d := range w.devices { // A worker that is new to this leader has no devices yet.
		for j := range p.s.cohorts.singles { // any order; no other job has had a helper
			j.groupState.removeTakeoverCandidate(d.id)
		}
		// A hold for a takeover is now useless. A hold for formingJob, which is collecting devices for a new group,
		// does not depend on results.
		if d.hold.job != p.formingJob {
			d.hold = hold{}
		}
	}
}

// isWorthHolding reports whether a helper's results are worth more than its device is to the waiting jobs.
// They are if the job is long, if it fits no single device, or if the helpers have its only available witness.
func (p *groups) isWorthHolding(j *job, helper *device) bool {
	return p.s.isLongOn(j, helper) || p.isOversized(j) || j.caller.absenceAllowed
}

// hasMissingCoordinator reports whether the coordinator (participants[0]) of the job's latest group has no lease, but
// may still be proving.
func (j *job) hasMissingCoordinator() bool {
	latest := j.groupState.latest
	return latest != nil && !latest.participants[0].missingSince.IsZero()
}

// deferForCoordinator reports whether the job should still wait for the coordinator of its latest group to reconnect. A
// coordinator that has lost only its connection to the leader goes on proving, and a takeover would discard its work.
// The call may update the job's decision and the time of the next wake-up; see deferForEarlierWorker.
func (p *groups) deferForCoordinator(j *job) bool {
	latest := j.groupState.latest
	if !j.hasMissingCoordinator() || len(p.s.devices) == 0 {
		return false
	}
	// If no helper can reach the coordinator either, the coordinator gets only the time that any worker needs to
	// reconnect after an outage of the leader itself.
	helpersLostItToo := j.groupState.coordinatorLost == latest
	if helpersLostItToo {
		return p.s.now.Sub(p.s.reachableSince) < p.s.config.SilentAfter
	}
	// A new leader that knows the group only from its helpers gives the coordinator's worker time to reconnect.
	if !latest.confirmed && p.s.now.Before(p.s.joinGraceUntil) {
		return true
	}
	// The wait depends on the job's predicted time, so some device must stand in for the coordinator's.
	standIn := p.s.devices[0]
	if len(j.groupState.helpers) > 0 {
		standIn = j.groupState.helpers[0].device
	}
	return p.s.deferForEarlierWorker(j, standIn)
}

// cancelHelpersIfAbandoned gives up a missing coordinator and cancels its helpers, once the wait is over or a new
// attempt has replaced it.
func (p *groups) cancelHelpersIfAbandoned(j *job) {
	latest := j.groupState.latest
	// An adopted lease, which a reconnecting worker brought back, is no replacement: the order in which workers
	// reconnect says nothing about their progress.
	isReplacement := func(l *lease) bool { return !l.adopted && l.device.worker.connected }
	replaced := slices.ContainsFunc(j.leases, isReplacement)
	if !j.hasMissingCoordinator() {
		return
	}
	if !replaced {
		stillWaiting := p.deferForCoordinator(j)
		if stillWaiting {
			return
		}
	}
	// Stop waiting for the coordinator. The helpers' leases are cancelled, but their devices may be held, so that
	// takeOver can grant them new leases.
	latest.participants[0].missingSince = time.Time{}
	if j.groupState.coordinatorLost == latest {
		j.orphanedSince = time.Time{} // The helpers have lost it too, so a new attempt need not wait for it.
	}
	if j.leasesNeeded() > 0 {
		p.holdTakeoverCandidates(j, 2*p.s.config.Lease)
	}
	p.cancelHelpers(j, "the coordinator did not reconnect")
}

// takeOverOnBusyDevices tries the takeover of each job whose only copy of the witness is on a busy device. It is needed
// because placeQueuedJobs considers a job only if some device can accept a lease.
func (p *groups) takeOverOnBusyDevices() {
	if p.s.now.Before(p.s.holdOffUntil) {
		return
	}
	for _, d := range p.s.devices {
		j := p.heldFor(d)
		dependsOnHelpers := j != nil && j.queued && j.caller.absenceAllowed
		if dependsOnHelpers && d.leaseCount() > 0 && p.s.allows(forBusyTakeover, j, d) {
			p.takeOver(j)
		}
	}
}

// chooseSuccessors returns the former helpers that can continue the job, with the new coordinator first, or nil if they
// lack the memory for it. Idle devices count towards that memory if they can join the group afterwards.
func (p *groups) chooseSuccessors(j *job, usedFor purpose) (devices []*device) {
	limit := min(p.configuredSizeLimit(j.DevicesMax), j.tenant.remainingDevices(), ParticipantsMax-len(j.groupState.helpers))
	for _, id := range j.groupState.takeoverCandidates {
		d := p.s.deviceByID[id]
		if d == nil || len(devices) >= limit || !p.s.allows(usedFor, j, d) {
			continue
		}
		if devices == nil || p.canHelp(devices[0], d) {
			devices = append(devices, d)
		}
	}
	if devices == nil {
		return nil
	}
	if i := slices.IndexFunc(devices, j.groupState.latest.hasResults); i > 0 { // A coordinator without results would start over.
		devices[0], devices[i] = devices[i], devices[0]
	}
	withJoiners := p.limitToMaxWorkers(j, j.groupState.latest, p.appendIdleHelpers(j, slices.Clone(devices)), len(devices))
	withJoiners = withJoiners[:min(len(withJoiners), limit)]
	// A block is a piece of the extended rows. A device may own OverloadFactor times as many blocks as fit its memory,
	// because it can recompute them.
	if costmodel.OverloadFactor*totalMaxBlocks(j, withJoiners) < j.SplitProfile.Blocks {
		return nil
	}
	return devices
}

// totalMaxBlocks returns how many of the job's blocks fit the memory of the devices together.
func totalMaxBlocks(j *job, devices []*device) (blocks int) {
	for _, d := range devices {
		blocks += d.maxBlocks(j)
	}
	return blocks
}

// resumeGroup grants the job to a new group that keeps the last group's division into shards, so that the devices'
// results stay usable. If the new group is open (devices may join it), it lists the last group's workers as former
// participants, so that it remembers which workers have seen the witness.
func (p *groups) resumeGroup(j *job, devices []*device, open bool, reason string) {
	last := j.groupState.latest
	next := &group{division: last.division, open: open, resumed: true, confirmed: true}
	shares := make([]int, len(devices))
	next.predecessors = last.contributors()
	if plan := p.planWithDivision(j, devices, next); plan != nil && open {
		shares = plan.cut.Shares
	}
	leases := p.addParticipants(j, next, devices, shares)
	leases[0].stall.longestStep = j.groupState.longestStep
	if open {
		next.addFormerParticipants(last.participants)
	}
	const resumes = true
	p.sendGrants(leases, resumes, reason)
}

// needsTieBreakRun reports whether the device must repeat all steps of an invalid proof that two workers made. This is
// no takeover, but that run also begins with resumeGroup, on the device alone, so that the steps stay the same.
//
// The faulty worker is found by comparing journals (records of the steps' results). Two journals that disagree do not
// show which is wrong, so a third is needed. A voter (Raft member) normally supplies it. The device does so if the job
// is too large for a voter, or is attached (the cluster does not store its witness).
func (p *groups) needsTieBreakRun(j *job, d *device) bool {
	pairFailed := j.groupState.hadInvalidProof && j.groupState.splitDisabled && len(j.groupState.latest.workers()) == 2
	if !pairFailed || j.blame.avoids(d) {
		return false
	}
	noVoterRepeats := j.isAttached() || j.Cells > AuditCellsMax
	isOrdinaryAttempt := !j.blame.mustRunAlone && j.checks.proofsWanted == 1
	if !noVoterRepeats || !isOrdinaryAttempt {
		return false
	}
	return p.s.allows(forParticipant, j, d) && d.maxBlocks(j) == j.SplitProfile.Blocks
}
