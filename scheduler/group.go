package scheduler

import (
	"slices"
	"time"

	"rpp-node/scheduler/costmodel"
)

// A proof may be too slow or too large for one device, so the scheduler can split it over a group of devices. The device
// with rank 0 is the coordinator, and the other participants are helpers. The scheduler gives each participant a lease,
// and the coordinator decides which participant computes which shard (a range of the proof's rows).
//
// A job's first group begins in one of two ways:
//
//   - startGroup grants the job to several devices at once.
//   - createSoloLease gives a long job to one device, but can have it cut into shards, so that helpers can join later.
//     Until the first one does, this group of one is treated as a whole (unsplit) proof.
//
// A group is open if all its workers support joins. While it runs, idle devices can then be added (grow.go), and helpers
// can be recalled for other jobs (helper_recall.go). If a helper is lost, the others redo its shards
// (handleHelperLost). If the coordinator is lost, a helper may take over and reuse the results so far (takeover.go).
//
// An oversized job fits no single device, so it cannot start until enough devices are free at once. Its group is
// forming while the scheduler holds (reserves) those devices and lets their work drain (group_form.go).

const (
	// groupExclusionTime is how long a device that has failed in a group is excluded from groups. See
	// excludeFromGroups.
	groupExclusionTime = 10 * time.Minute
	// joinableTimeMin is the predicted proving time from which a proof is cut into the maximum number of shards, so
	// that further devices can join it later.
	joinableTimeMin = 4 * time.Second
)

// groups is the policy that splits proofs. A failure in a group does not normally count against a job that one device
// can prove.
//
// The policy owns jobGroupState, every group, a device's hold and excludedUntil, and a worker's link. These invariants
// hold after each step:
//
//   - All live helpers of a job that are not dismissed (see role) belong to the group jobGroupState.latest.
//   - At most one group is forming. Its job is queued, and is in pendingJobs.
//   - A job is in pendingJobs if and only if its jobGroupState.devicesNeeded is not zero.
//   - A device is held either for the forming job, or until a time at most two lease periods away.
//   - formingDelayedSince is zero while no group is forming.
type groups struct {
	s *Scheduler

	// formingJob is the oversized job for whose group devices are held (see hold), or nil.
	// formingReadyAt is when all of those devices should be free.
	formingJob     *job
	formingReadyAt time.Time
	// formingDelayedSince is the time since which that group has waited only for work that was granted after its
	// devices were held. It is zero while a held device still has earlier work.
	formingDelayedSince time.Time
	// pendingJobs lists the oversized jobs whose turn in the queue has come: the forming job, and the jobs that wait
	// because of their tenant's limits.
	pendingJobs []*job
	// growthCheckAt is when the idle devices are next offered to the open groups.
	growthCheckAt time.Time
	recruiter     recruiter
}

// jobGroupState is the part of a job's state that the groups policy owns.
type jobGroupState struct {
	// helpers are the leases of the job's helpers, including cancelled leases that a worker has not dropped yet. There
	// are fewer than ParticipantsMax.
	helpers []*lease
	// latest is the group of the latest attempt that has had helpers, or nil.
	latest *group
	// coordinatorLost is a group whose coordinator has lost both its lease and its connections to all helpers. If that
	// group is latest, the leader waits for the coordinator to reconnect, but only until the leader itself has been
	// reachable for Config.SilentAfter.
	coordinatorLost *group
	// takeoverCandidates are the helpers' devices that may have results of that attempt, and could take over from its
	// coordinator. There are fewer than ParticipantsMax.
	takeoverCandidates []DeviceID
	// devicesNeeded is the number of devices that the group needs while the job is in groups.pendingJobs, and otherwise
	// 0.
	devicesNeeded int
	// failures counts the coordinators that have crashed or hung, and the helpers that have delayed a step beyond its
	// time limit. crashes counts only the crashed coordinators. Neither count decreases.
	failures, crashes int
	// connectionFailures counts the groups that have ended because connections to their helpers failed. No group is
	// formed before retryAt.
	connectionFailures int
	retryAt            time.Time
	// recruitingUntil is when the job stops waiting for the helpers with which it should begin. It is zero before the job
	// has claimed them (recruit.go).
	recruitingUntil time.Time
	// longestStep is the longest time that a coordinator's step is known to have taken. A coordinator that takes over
	// inherits it.
	longestStep time.Duration

	splitDisabled   bool // after a failure, the job is split only if it is oversized
	declined        bool // a coordinator has declined for an unknown reason; the next such decline sets splitDisabled
	moreComing      bool // see AdmissionRequest.MoreComing
	hadInvalidProof bool // a group has given an invalid proof; never reset
	holdsDevices    bool // true whenever a device is held for the job
}

// addHelper records a helper's lease, and makes its device the newest takeover candidate. The first helper of a new
// group discards the candidates of the previous group.
func (g *jobGroupState) addHelper(l *lease) {
	if g.latest != l.group {
		g.latest, g.takeoverCandidates = l.group, nil
	}
	g.helpers = append(g.helpers, l)
	g.removeTakeoverCandidate(l.device.id)
	if len(g.takeoverCandidates) == ParticipantsMax-1 {
		g.takeoverCandidates = slices.Delete(g.takeoverCandidates, 0, 1)
	}
	g.takeoverCandidates = append(g.takeoverCandidates, l.device.id)
}

// removeHelper does nothing if the lease is not a helper's.
func (g *jobGroupState) removeHelper(l *lease) {
	g.helpers = slices.DeleteFunc(g.helpers, func(x *lease) bool { return x == l })
}

// removeTakeoverCandidate records that the device no longer has results of the job.
func (g *jobGroupState) removeTakeoverCandidate(id DeviceID) {
	g.takeoverCandidates = slices.DeleteFunc(g.takeoverCandidates, func(x DeviceID) bool { return x == id })
}

// clearTakeoverCandidates keeps the former helpers from taking over.
func (g *jobGroupState) clearTakeoverCandidates() { g.takeoverCandidates = nil }

// resetSplitting lets the job be split as if it had had no group. Its former helpers do not take over.
func (g *jobGroupState) resetSplitting() { g.splitDisabled, g.takeoverCandidates = false, nil }

// disableSplitting makes the next attempt whole, if a single device can prove the job.
func (g *jobGroupState) disableSplitting() { g.splitDisabled, g.takeoverCandidates = true, nil }

// role is the place of a lease in a group. It is zero for a whole proof, unless that proof is an open group with one
// participant or is a preemptor (see roleKind).
type role struct {
	roleKind         roleKind
	group            *group
	rank             int           // the index in group.participants; 0 is the coordinator
	warmAt           time.Time     // for a helper that joined late: when it should own its shards
	wastedTimeAtJoin time.Duration // for a helper that joined late: group.wastedTime when it joined
	initialShards    int           // the number of shards with which it began; 0 if that is unknown
	// timeFraction is the time that this participant's work should take, divided by the time of the whole proof. It is 0
	// if that is unknown, or if the group has changed.
	timeFraction float64
	peakBytes    uint64 // the predicted peak memory, as sent in the grant
	dismissed    bool   // for a helper: its coordinator has reported, so it has one lease period to report too
	unreachable  bool   // for a coordinator: a helper has lost the connection to it
	stall        stallTracker
	// recalledWith is set for a recalled helper. It has all devices on which the same claim counts.
	recalledWith []*device
}

// isInOpenGroup reports whether the lease belongs to a group that can grow. Only the group of a tie-break run cannot,
// and it has no helpers (needsTieBreakRun).
func (r *role) isInOpenGroup() bool { return r.group != nil && r.group.open }

// wholeProofTime converts the time that a lease took to the time that its device would have needed alone. For example,
// 3 s at a timeFraction of 0.25 gives 12 s. It returns 0 if the fraction is unknown.
func (r *role) wholeProofTime(took time.Duration) time.Duration {
	switch {
	case !r.isSplit():
		return took
	case r.timeFraction == 0:
		return 0
	}
	return clampDuration(float64(took) / r.timeFraction)
}

// isSplittable reports whether the job's next attempt may have helpers, although a single device could prove it.
func (p *groups) isSplittable(j *job) bool {
	// An open group needs more memory than a whole proof, which may be why one of the job's workers has vanished.
	suspectedInOpenGroup := j.blame.vanishedInOpenGroup && j.isSuspectedOfKillingWorkers()
	mustStayWhole := j.groupState.splitDisabled || suspectedInOpenGroup
	divisible := p.sizeLimit(&j.Job) > 1 && j.SplitProfile.Blocks > 1
	// A job that needs a second proof as a cross-check is not split.
	return divisible && !mustStayWhole && j.checks.proofsWanted == 1
}

// isJoinable reports whether other devices could join the job if it began on this device alone. The job must be long
// and splittable, and the device must have the memory to begin without helpers.
func (p *groups) isJoinable(j *job, d *device) bool {
	long := j.Cells >= p.s.config.SplitCells && d.predictRunTime(j) >= joinableTimeMin
	if !long || p.s.config.NoGrowth || !p.isSplittable(j) {
		return false
	}
	maxBlocks := p.maxBlocksOf(d, &j.Job)
	// Extended rows are stored in blocks. Frugal mode recomputes the blocks that do not fit.
	holdsAllBlocks := maxBlocks >= j.SplitProfile.Blocks
	return holdsAllBlocks || (maxBlocks > 0 && d.canCoordinateFrugally(j))
}

// createSoloLease leases the whole job to one device. A joinable job becomes an open group with one participant.
func (p *groups) createSoloLease(j *job, d *device) *lease {
	if !p.isJoinable(j, d) {
		return p.s.createLease(j, d, role{})
	}
	const allShards = 1 << costmodel.LogShardsMax
	solo := &group{division: Division{costmodel.LogShardsMax, d.usesGPU()}, open: true, confirmed: true}
	// Cutting the proof into shards adds serial work, even while the device is alone.
	solo.timeFraction = 1 + j.SerialOn(d.threads).Total(allShards, 1)
	if d.maxBlocks(j) < j.SplitProfile.Blocks { // The device cannot store all blocks, so it uses frugal mode.
		plan, _ := j.frugalPlan(d)
		solo.frugal = true
		// Record how the device will divide the quotient and the openings among the shards: over all of them (Even),
		// or over the first ones (Accelerated). A coordinator that takes over, and an audit that repeats the proof's
		// steps, must do the same.
		solo.division.Accelerated = !plan.Even
	}
	return p.addParticipant(j, d, role{group: solo}, allShards)
}

// addParticipant creates a lease for the device, and gives it the next rank in leaseRole.group.
func (p *groups) addParticipant(j *job, d *device, leaseRole role, shards int) *lease {
	leaseRole.peakBytes, leaseRole.initialShards = participantBytes(j, d, leaseRole, shards), shards
	l := p.s.createLease(j, d, leaseRole)
	leaseRole.group.add(l, shards)
	return l
}

// startGroup grants the job to a new group.
func (p *groups) startGroup(j *job, plan *groupPlan, reason string) {
	newGroup := &group{
		open:         true,
		confirmed:    true,
		timeFraction: plan.timeFraction,
		keyFraction:  max(p.timeFractionWithKey(j, plan)-plan.timeFraction, 0), // extra if some lack the proving key
	}
	cut := plan.initialCut(j)
	newGroup.division = Division{cut.LogShards, slices.ContainsFunc(plan.devices, (*device).usesGPU)}
	leases := p.addParticipants(j, newGroup, plan.devices, cut.Shares)
	const resumes = false // This is not a takeover.
	p.sendGrants(leases, resumes, reason)
}

// initialCut returns the division into shards with which a new group begins. A group with a long proof gets the
// smallest shards, so that devices that join later can take some over.
func (g *groupPlan) initialCut(j *job) costmodel.Cut {
	if g.devices[0].predictRunTime(j) >= joinableTimeMin {
		return g.cut.Refined(costmodel.LogShardsMax)
	}
	return g.cut
}

// addParticipants gives each device a lease and a rank in newGroup. The first device is the coordinator. shares has
// each device's number of shards.
func (p *groups) addParticipants(j *job, newGroup *group, devices []*device, shares []int) (leases []*lease) {
	j.groupState.latest, j.groupState.takeoverCandidates = newGroup, nil
	for i, d := range devices {
		leaseRole := role{roleKind: asHelper, group: newGroup, timeFraction: newGroup.timeFraction + newGroup.keyFraction}
		if i == 0 {
			leaseRole.promoteToCoordinator()
		}
		leases = append(leases, p.addParticipant(j, d, leaseRole, shares[i]))
	}
	return leases
}

// sendGrants sends the grants of a new group, and counts the attempt as a split. leases[0] is the coordinator's lease.
// resumes says that the participants continue from their results for a lost coordinator.
func (p *groups) sendGrants(leases []*lease, resumes bool, reason string) {
	grant := p.s.recordAttempt(leases[0], "split", reason)
	grant.Resumes = resumes
	for _, l := range leases {
		grant.Worker = l.device.worker.id
		grant.Device = l.device.id
		grant.Fence = l.fence
		grant.Plan = l.plan
		grant.PeakBytes = l.peakBytes
		p.s.emit(grant)
		// Only the coordinator's grant can count as the job's first grant.
		grant.First = false
	}
	p.s.counters.Splits++
}

// handleLeaseLost updates a group after one of its leases has ended without a result.
func (p *groups) handleLeaseLost(l *lease, reason string) {
	switch {
	case l.isHelper():
		p.handleHelperLost(l)
	case l.isCoordinator():
		if l.job.leasesNeeded() > 0 { // No takeover is needed while a second attempt (a hedge) still runs.
			p.holdTakeoverCandidates(l.job, 2*p.s.config.Lease)
		}
		if l.group != l.job.groupState.latest { // The job's helpers belong to another group.
			return
		}
		coordinatorMayReconnect := !l.group.participants[0].missingSince.IsZero()
		helpersStillUseful := coordinatorMayReconnect && l.job.leasesNeeded() > 0
		if !helpersStillUseful {
			p.cancelHelpers(l.job, "the coordinator is gone: "+reason)
		}
	}
}

// handleHelperLost marks a helper as having left, unless its worker may reconnect, and predicts the group's end again.
func (p *groups) handleHelperLost(l *lease) {
	participant := &l.group.participants[l.rank]
	l.group.helperWasLost = true
	participant.Left = participant.missingSince.IsZero() // missingSince is set if its worker may still be proving.
	// Its results count if it has finished a step and, if it joined late, has had the time to catch up.
	participant.hasResults = l.stall.steps > 0 && !p.s.now.Before(l.warmAt)
	if l.job.isAttached() && !l.isFed() { // It never received the caller's witness, so it cannot take over.
		l.job.groupState.removeTakeoverCandidate(l.device.id)
	}
	coordinator := l.job.coordinator(l.group)
	if coordinator == nil {
		return
	}
	p.extendStepAfterHelperLoss(coordinator, l)
	// The prediction is adjusted for the time that the others need to redo the helper's work.
	warmUpLeft := max(l.warmAt.Sub(p.s.now), 0)
	p.updatePredictedEnd(coordinator, warmUpLeft, p.costOfLosing(l).CatchUp)
	if participant.Left {
		p.sendRegroup(coordinator)
	}
}

// sendRegroup sends the current list of participants to a member of an open group.
func (p *groups) sendRegroup(l *lease) {
	if l.device.worker.connected {
		p.s.emit(Regroup{Worker: l.device.worker.id, Fence: l.fence, Participants: l.group.copyParticipants()})
	}
}

// cancelHelpers cancels the leases of all helpers of the job.
func (p *groups) cancelHelpers(j *job, reason string) {
	for _, l := range j.groupState.helpers {
		p.s.cancelLease(l, reason)
	}
}

// excludeFromGroups keeps the device from being chosen for a group for groupExclusionTime. An oversized job may still
// use the device as a last resort.
func (p *groups) excludeFromGroups(id DeviceID) {
	if d := p.s.deviceByID[id]; d != nil {
		d.excludedUntil = p.s.now.Add(groupExclusionTime)
	}
}

// backoff returns initial for the first failure, and doubles it for each further failure (at most 16 times), up to
// limit.
func backoff(initial time.Duration, failures int, limit time.Duration) time.Duration {
	doublings := min(max(failures-1, 0), 16)
	if initial > limit>>doublings {
		return limit
	}
	return initial << doublings
}
