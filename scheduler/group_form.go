package scheduler

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"rpp-node/scheduler/costmodel"
)

// A job is oversized if no single device has the memory for it. Its proof consists of blocks (ranges of rows), and can
// run only on a group of devices, a coordinator and its helpers, that can store all blocks together. These devices must
// be free at the same time, which might never happen by chance in a busy cluster. The scheduler therefore holds
// (reserves) the devices that will be free first, and grants the job once they are all empty.
//
// For example, a job has 8 blocks, and each device can store 4. Device A is idle, B will be free in 10 s, and C in 60 s.
// placeOversized holds A and B. In each later step of the scheduler, formGroups makes the choice again, so C replaces B
// if it happens to become empty first. Otherwise the job starts on A and B after 10 s. Meanwhile A may still take a job
// that is predicted to end before then; hold.go has the rules for such work.
//
// A waiting job is in one of these states:
//
//   - Forming (formingJob): it holds devices. Only one job at a time does, so two jobs never wait for each other's
//     devices. A forming job is also listed in pendingJobs.
//   - Pending only: its tenant is at its limit on devices or on feeds, so holding devices would not help. (A feed is the
//     transfer of a job's witness, also called its traces, from the submitting client to a worker.) The tenant's later
//     jobs, except consensus jobs (the most urgent class), must leave enough of its limit on devices unused.
//   - Merely queued: for example, another job is forming, or the cluster has no suitable group.

// formGroups tries again to place each pending job, which also updates its holds. A job that no longer needs a new
// group, for example because its earlier group has reconnected, loses its holds and is no longer pending.
func (p *groups) formGroups() {
	for _, j := range slices.Clone(p.pendingJobs) {
		if p.needsGroup(j) && len(j.groupState.helpers) == 0 {
			p.placeOversized(j)
		} else {
			p.stopFormingGroup(j)
		}
	}
}

// needsGroup reports whether the job is oversized, and has neither an attempt nor a proof. Only proofs of the
// present round count: a job begins a new round if it must be proved again, for example because its proof was lost.
func (p *groups) needsGroup(j *job) bool {
	return len(j.leases)+len(j.checks.roundResults) == 0 && p.isOversized(j)
}

// placeOversized grants an oversized job to a group, and reports whether it did so. Otherwise it records why the job
// waits, and holds devices for it if the job lacks only free devices and no other group is forming.
func (p *groups) placeOversized(j *job) bool {
	devices := p.earliestGroup(j)
	switch {
	case devices == nil:
		p.stopFormingGroup(j)
		j.decision = p.whyNoGroup(j)
		return false
	case p.s.now.Before(j.groupState.retryAt):
		p.stopFormingGroup(j)
		j.decision = waitingFor(WaitGroupRetry)
		return false
	case len(j.groupState.helpers) > 0:
		j.decision = waitingFor(WaitOldHelpers)
		p.cancelOldHelpers(j)
		return false
	}
	hasLeases := func(d *device) bool { return d.leaseCount() > 0 }
	// A long job that has lost its worker waits briefly, because that worker may reconnect with the proof under way.
	awaitsEarlierWorker := p.s.deferForEarlierWorker(j, devices[0]) // This also sets j.decision.
	switch {
	case awaitsEarlierWorker:
		p.stopFormingGroup(j)
	case !j.tenant.mayUseAll(devices) || (j.isAttached() && !p.s.attachments.mayFeed(j)):
		// Free devices would not help yet: the tenant is at its limit on devices, or on feeds (tenantFeedsMax).
		p.releaseHolds(j)
		p.addPending(j, len(devices))
		j.decision = waitingForGroup(WaitGroupLimit, j, devices)
	case !slices.ContainsFunc(devices, hasLeases):
		p.grantOversized(j, devices)
		return true
	case p.formingJob == nil || p.formingJob == j:
		p.holdDevices(j, devices)
		p.addPending(j, len(devices))
		p.cancelLateBackfills(devices)
		j.decision = waitingForGroup(WaitGroup, j, devices)
	default:
		j.decision = p.explainBehindForming()
	}
	return false
}

// Devices are chosen for a group in the order of these tiers.
const (
	tierEmpty          = iota // has no lease, and has not recently failed
	tierHeld                  // is already held for this job, even if it has recently failed
	tierBusy                  // has leases
	tierRecentlyFailed        // see hasRecentlyFailed
)

// earliestGroup returns the devices with which the job can begin first, or nil. The first device is the coordinator,
// and can connect to all others.
func (p *groups) earliestGroup(j *job) []*device {
	candidates, emptyCount := p.candidates(j)
	group := p.earliestGroupAmong(j, candidates, emptyCount)
	p.chooseCoordinator(j, group)
	if group == nil || p.allReachCoordinator(group) {
		return group
	}
	// Some device cannot work with that coordinator. Try each candidate as the coordinator, with only the devices that
	// can help it.
	for _, coordinator := range candidates {
		cannotHelp := func(d *device) bool { return !p.canHelp(coordinator, d) }
		compatible := slices.DeleteFunc(slices.Clone(candidates), cannotHelp)
		compatibleEmpty := slices.DeleteFunc(slices.Clone(candidates[:emptyCount]), cannotHelp)
		group = p.earliestGroupAmong(j, compatible, len(compatibleEmpty))
		if at := slices.Index(group, coordinator); at > 0 {
			group[0], group[at] = group[at], group[0]
		}
		if group != nil && p.allReachCoordinator(group) {
			return group
		}
	}
	return nil
}

// chooseCoordinator moves the device that should coordinate to the front of group. It applies two rules, of which the
// second overrides the first.
func (p *groups) chooseCoordinator(j *job, group []*device) {
	// A worker whose proof of the job was rejected should only help, because an audit can check a helper's results.
	if i := slices.IndexFunc(group, func(d *device) bool { return d.worker.id != j.checks.rejectedFrom }); i > 0 {
		group[0], group[i] = group[i], group[0]
	}
	// A group starts with memory for all blocks. If it loses a helper, each remaining device may take up to
	// OverloadFactor (2) times the blocks that it can store, by recomputing the excess as needed. A device is
	// indispensable if even that cannot replace it. With 8 blocks, and devices A and B that store 6 and 2, A is
	// indispensable, because B can take only 4.
	//
	// Such a device should coordinate, because the proof would stall if it hung as a helper.
	groupBlocks := totalMaxBlocks(j, group)
	for i, d := range group {
		othersBlocks := groupBlocks - d.maxBlocks(j)
		indispensable := costmodel.OverloadFactor*othersBlocks < j.SplitProfile.Blocks
		if indispensable && !p.hasRecentlyFailed(j, d) {
			group[0], group[i] = d, group[0]
		}
	}
}

// hasRecentlyFailed reports whether the device has recently failed in a group, or this job has failed on its worker.
func (p *groups) hasRecentlyFailed(j *job, d *device) bool {
	return p.s.now.Before(d.excludedUntil) || j.blame.avoids(d)
}

func (p *groups) allReachCoordinator(group []*device) bool {
	for _, d := range group {
		if !p.canHelp(group[0], d) {
			return false
		}
	}
	return true
}

// candidates returns the devices that a group for the job may use, ordered by tier and then by the time at which they
// will be empty. It also returns the number of devices in tierEmpty, which come first.
func (p *groups) candidates(j *job) (devices []*device, emptyCount int) {
	type candidate struct {
		*device
		tier    int
		emptyAt time.Time
	}
	list := make([]candidate, 0, len(p.s.devices))
	for _, d := range p.s.filter(j, forGroupHold).allowedDevices(p.s.devices) {
		c := candidate{d, tierBusy, p.emptyAt(d)}
		switch recentlyFailed := p.hasRecentlyFailed(j, d); {
		case !recentlyFailed && d.leaseCount() == 0:
			c.tier = tierEmpty
		case p.heldFor(d) == j && j == p.formingJob:
			c.tier = tierHeld
		case recentlyFailed:
			c.tier = tierRecentlyFailed
		}
		if d.leaseCount() > 0 { // Sort it after an empty device, even if its work is about to end.
			c.emptyAt = c.emptyAt.Add(time.Nanosecond)
		}
		list = append(list, c)
	}
	slices.SortStableFunc(list, func(a, b candidate) int { return cmp.Or(a.tier-b.tier, a.emptyAt.Compare(b.emptyAt)) })
	devices = make([]*device, 0, len(list))
	for _, c := range list {
		devices = append(devices, c.device)
		if c.tier == tierEmpty {
			emptyCount++
		}
	}
	return devices, emptyCount
}

// earliestGroupAmong chooses a group among the candidates, or returns nil. It prefers a group from candidates[:emptyCount],
// which are the empty devices.
func (p *groups) earliestGroupAmong(j *job, candidates []*device, emptyCount int) []*device {
	limit := p.sizeLimit(&j.Job)
	spreadOverWorkers(nil, candidates[:emptyCount])
	if group := p.firstGroupThatFits(&j.Job, candidates[:emptyCount], min(limit, j.tenant.remainingDevices())); group != nil {
		return group
	}
	group := p.firstGroupThatFits(&j.Job, candidates, limit)
	// If this group exceeds the tenant's limit on devices, the held devices may not. Suppose that the limit is 2, and
	// the job holds A, which runs another job of the tenant, and the idle B. When C becomes empty, the choice is B and
	// C, which makes 3 devices with A. Keeping A and B makes only 2. placeOversized checks the limit for either result.
	if !j.tenant.mayUseAll(group) {
		held := slices.DeleteFunc(slices.Clone(candidates), func(d *device) bool { return d.hold.job != j })
		if heldGroup := p.firstGroupThatFits(&j.Job, held, limit); heldGroup != nil {
			return heldGroup
		}
	}
	return group
}

// cancelOldHelpers cancels the helpers that remain from the job's earlier group, unless they are dismissed.
func (p *groups) cancelOldHelpers(j *job) {
	for _, l := range j.groupState.helpers {
		// A dismissed helper, whose coordinator has already reported, is about to report too. That report has the
		// record of the helper's steps, which may show which device made the proof invalid.
		if !l.dismissed {
			p.s.cancelLease(l, "the job starts again")
		}
	}
}

// optionalHelper returns the device's only lease if that is a helper in an open group (one that devices can join), and
// the group can finish without it. Otherwise it returns nil.
func (p *groups) optionalHelper(d *device) *lease {
	l := helperOn(d)
	onlyHelps := l != nil && d.leaseCount() == 1
	const forUrgentJob = false
	if onlyHelps && l.isInOpenGroup() && p.canFinishWithout(l, forUrgentJob) {
		return l
	}
	return nil
}

// beginGathering tries to place the queued jobs that fit no single device, so that one of them starts to hold devices.
// placeQueuedJobs has not tried them if no device was available, but a group can also take the devices of helpers.
func (p *groups) beginGathering(helpers []*lease) {
	isOptional := func(h *lease) bool { return p.optionalHelper(h.device) != nil }
	for _, j := range p.waitingJobs() {
		mayStartForming := p.formingJob == nil && j.groupState.devicesNeeded == 0 && p.needsGroup(j)
		if mayStartForming && slices.ContainsFunc(helpers, isOptional) {
			p.s.placeJob(j)
		}
	}
}

// canVacate reports whether all leases on the held devices can be taken back, so that the forming group starts sooner.
// To take only some of them would be useless. Two kinds of lease can be taken: an optional helper's (gatherClaim), and a
// late backfill.
func (p *groups) canVacate(held []*device) bool {
	mustFinish := func(l *lease) bool { return !l.isCancelled() && !p.isLateBackfill(l) }
	return !slices.ContainsFunc(held, func(d *device) bool {
		return p.optionalHelper(d) == nil && slices.ContainsFunc(d.queue, mustFinish)
	})
}

// isLateBackfill reports whether the lease was granted during a hold, and its witness has not arrived within feedTime.
func (p *groups) isLateBackfill(l *lease) bool {
	return l.isBackfill && l.isUnfed() && p.s.now.Sub(l.grantedAt) > l.job.feedTime()
}

// cancelLateBackfills cancels the late backfills on the held devices, if the group can then start.
func (p *groups) cancelLateBackfills(held []*device) {
	if !p.canVacate(held) {
		return
	}
	for _, d := range held {
		if l := d.unfedLease(); l != nil && p.isLateBackfill(l) {
			const reason = "the traces have not arrived in time, and the device is held for a group"
			p.s.cancelLease(l, reason)
			p.s.requeueIfNeeded(l.job, reason)
		}
	}
}

// grantOversized grants an oversized job to the devices, and may add idle devices if no other job waits or is coming.
func (p *groups) grantOversized(j *job, devices []*device) {
	plan := p.planGroup(j, devices)
	othersNeedDevices := j.groupState.moreComing || p.otherJobsWait(j)
	if !othersNeedDevices {
		plan = p.bestEnlargement(j, p.appendIdleHelpers(j, devices), plan)
	}
	p.s.fairness.recordGrant(j)
	p.s.fairness.recordClassServed(j.Class)
	// This group starts afresh. Forget that an earlier group has failed, and that its helpers might continue its work.
	j.groupState.resetSplitting()
	// After a rejected proof, a job may want two new proofs to compare, each from a single device. No single device can
	// prove this job, so it settles for one proof by a group.
	if j.checks.proofsWanted > 1 {
		j.checks.repeatOnce()
	}
	p.startGroup(j, plan, fmt.Sprintf("%s, split over %d devices, because no single device has the %d MiB: predicted %s; %s",
		jobKind(j.RateKey, j.Class), len(plan.devices), j.bytesOn(devices[0])>>20, roundDuration(p.latencyWithKey(j, plan)), p.describePrediction(j, plan)))
	p.s.dequeue(j)
}
