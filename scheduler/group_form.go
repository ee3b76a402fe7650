package scheduler

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// A job is oversized if no single device holds it. It then runs only in a group, also while other jobs wait.
//
// When its turn comes, the devices that will be free first are held for it. Only an empty device replaces a held device
// that can still take work. A held device finishes its parts, and takes only consensus jobs and jobs that are predicted
// to end before the last held device is free. So it stays idle for no longer than the parts that the other held devices
// have. New jobs cannot put the group off for ever: once the parts from before the hold have ended, a held device takes
// only consensus jobs, and after Config.AgeStep only those that are predicted to end in time. Only one group forms at a
// time, so two jobs never wait for each other's devices.
//
// A helper that its group can do without counts as free, and is recalled when the other held devices are empty.
//
// No device is held while the tenant's limit has no room for the group. The tenant's later jobs then leave it that room.
//
// The helpers of a long proof are also held while one of them takes over from a lost coordinator: for Config.SilentAfter
// when a helper loses the coordinator, and for at most two lease periods when the leader does.

// The order in which devices are chosen for a group.
const (
	tierEmpty = iota
	tierHeld
	tierBusy
	tierRecentlyFailed
)

// earliestGroup returns the devices with which the job can begin first, or nil. The first device can connect to all others.
func (p *groups) earliestGroup(j *job) []*device {
	candidates, empty := p.candidates(j)
	group := p.earliestGroupAmong(j, candidates, empty)
	p.chooseCoordinator(j, group)
	if group == nil || p.allReachCoordinator(group) {
		return group
	}
	for _, coordinator := range candidates {
		unfit := func(d *device) bool { return !p.canHelp(coordinator, d) }
		others := slices.DeleteFunc(slices.Clone(candidates), unfit)
		group = p.earliestGroupAmong(j, others, len(slices.DeleteFunc(slices.Clone(candidates[:empty]), unfit)))
		if at := slices.Index(group, coordinator); at > 0 {
			group[0], group[at] = group[at], group[0]
		}
		if group != nil && p.allReachCoordinator(group) {
			return group
		}
	}
	return nil
}

// chooseCoordinator moves a device to the front if the others could not compute its blocks. If such a helper hung, a
// coordinator of 0.5.0 would be blamed, because it does not say for whom it waits. A worker whose proof was rejected only helps, because an
// audit can expose the results of a helper.
func (p *groups) chooseCoordinator(j *job, group []*device) {
	if i := slices.IndexFunc(group, func(d *device) bool { return d.worker.id != j.checks.rejectedFrom }); i > 0 {
		group[0], group[i] = group[i], group[0]
	}
	maxBlocks := totalMaxBlocks(j, group)
	for i, d := range group {
		if overloadFactor*(maxBlocks-d.maxBlocks(j)) < j.SplitProfile.Blocks && !p.hasRecentlyFailed(j, d) {
			group[0], group[i] = d, group[0]
		}
	}
}

// hasRecentlyFailed reports whether the device has recently failed in a group, or with this job.
func (p *groups) hasRecentlyFailed(j *job, d *device) bool {
	return p.s.now.Before(d.excludedUntil) || j.blame.avoids(d)
}

func (p *groups) allReachCoordinator(group []*device) bool {
	return !slices.ContainsFunc(group, func(d *device) bool { return !p.canHelp(group[0], d) })
}

// candidates returns the devices that a group for the job may have, in the order of their ranks, and how many of them
// are empty and untroubled. Devices that have recently failed come last.
func (p *groups) candidates(j *job) (devices []*device, empty int) {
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
		if d.leaseCount() > 0 { // after an empty device, even if its parts are about to end
			c.emptyAt = c.emptyAt.Add(1)
		}
		list = append(list, c)
	}
	slices.SortStableFunc(list, func(a, b candidate) int { return cmp.Or(a.tier-b.tier, a.emptyAt.Compare(b.emptyAt)) })
	devices = make([]*device, 0, len(list))
	for _, c := range list {
		devices = append(devices, c.device)
		if c.tier == tierEmpty {
			empty++
		}
	}
	return devices, empty
}

// earliestGroupAmong chooses a group among candidates, of which so many at the front are empty.
func (p *groups) earliestGroupAmong(j *job, candidates []*device, empty int) []*device {
	limit := p.sizeLimit(&j.Job)
	spreadOverWorkers(nil, candidates[:empty])
	if group := p.firstGroupThatFits(&j.Job, candidates[:empty], min(limit, j.tenant.remainingDevices())); group != nil {
		return group
	}
	group := p.firstGroupThatFits(&j.Job, candidates, limit)
	if !j.tenant.mayUseAll(group) { // An empty device may have replaced a held device that the tenant already uses.
		held := slices.DeleteFunc(slices.Clone(candidates), func(d *device) bool { return d.hold.job != j })
		held = p.firstGroupThatFits(&j.Job, held, limit)
		if held != nil {
			return held
		}
	}
	return group
}

// needsGroup reports whether the job is oversized, and has neither an attempt nor a proof.
func (p *groups) needsGroup(j *job) bool {
	return len(j.leases)+len(j.checks.roundResults) == 0 && p.isOversized(j)
}

// placeOversized grants an oversized job to a group, or else holds devices for it if no other group is forming.
func (p *groups) placeOversized(j *job) bool {
	devices := p.earliestGroup(j)
	switch {
	case devices == nil:
		p.endHolds(j)
		j.decision = p.whyNoGroup(j)
	case p.s.now.Before(j.groupState.retryAt):
		p.endHolds(j)
		j.decision = waitingFor(WaitGroupRetry)
	case len(j.groupState.helpers) > 0:
		j.decision = waitingFor(WaitOldHelpers)
		for _, l := range j.groupState.helpers {
			if !l.dismissed { // The journal of a dismissed helper may show who has spoiled the proof.
				p.s.cancelLease(l, "the job starts again")
			}
		}
	case p.s.shouldWaitForEarlierWorker(j, devices[0]):
		p.endHolds(j)
	case !j.tenant.mayUseAll(devices) || j.isAttached() && !p.s.attachments.mayFeed(j):
		p.releaseDevices(j)
		p.addPending(j, len(devices))
		p.recallOwnHelpers(j, len(devices))
		j.decision = waitingForGroup(WaitGroupLimit, j, devices)
	case !slices.ContainsFunc(devices, func(d *device) bool { return d.leaseCount() > 0 }):
		p.grantOversized(j, devices)
		return true
	case p.formingJob == nil || p.formingJob == j:
		p.holdDevices(j, devices)
		p.addPending(j, len(devices))
		p.freeHeldDevices(devices)
		j.decision = waitingForGroup(WaitGroup, j, devices)
	default:
		j.decision = p.explainBehindForming()
	}
	return false
}

// optionalHelper returns the device's only lease if that is a helper which its group can do without, and otherwise nil.
func (p *groups) optionalHelper(d *device) *lease {
	if l := helperOn(d); l != nil && d.leaseCount() == 1 && l.isInOpenGroup() && p.canFinishWithout(l, false) {
		return l
	}
	return nil
}

// freeHeldDevices frees the devices of a forming group once they have only optional helpers, and attached jobs that came after
// the hold and whose traces are overdue.
func (p *groups) freeHeldDevices(devices []*device) {
	overdue := func(l *lease) bool {
		return l.isBackfill && l.isUnfed() && p.s.now.Sub(l.grantedAt) > l.job.feedTime()
	}
	for _, d := range devices {
		if p.optionalHelper(d) == nil && slices.ContainsFunc(d.queue, func(l *lease) bool { return !l.isCancelled() && !overdue(l) }) {
			return
		}
	}
	for _, d := range devices {
		if l := p.optionalHelper(d); l != nil {
			p.recallHelper(l, "a job that fits no single device needs a group")
		} else if l := d.unfedLease(); l != nil && overdue(l) {
			const reason = "the traces have not arrived in time, and the device is held for a group"
			p.s.cancelLease(l, reason)
			p.s.requeueIfNeeded(l.job, reason)
		}
	}
}

// recallOwnHelpers recalls the optional helpers of the job's tenant, if its limit then has room for so many devices.
func (p *groups) recallOwnHelpers(j *job, devices int) {
	own := func(d *device) bool { l := p.optionalHelper(d); return l != nil && l.job.tenant == j.tenant }
	optional := slices.DeleteFunc(slices.Clone(p.s.devices), func(d *device) bool { return !own(d) })
	if j.tenant.remainingDevices()+len(optional) < devices {
		return
	}
	for _, d := range optional {
		if j.tenant.remainingDevices() < devices && own(d) {
			p.recallHelper(helperOn(d), "another job of the tenant needs a group")
		}
	}
}

// placeLaterJob is for a flow whose first job stays queued. Among the jobs that the idle devices hold only as a group, it
// tries the first job, and then the shortest job whose suitable devices are all busy.
func (p *groups) placeLaterJob(f *flow, open []*device) bool {
	first := f.jobs.first()
	if f.jobs.len() < 2 || first.tenant.remainingDevices() < 2 {
		return false
	}
	idle := slices.DeleteFunc(slices.Clone(open), func(d *device) bool { return !p.s.isIdle(d) || !d.worker.reclaimAt.IsZero() })
	holdsAll := func(d *device) bool {
		return d.memoryBytes >= 1<<min(f.memoryBits, 63) && levelSupports(d.worker.level, f.level)
	}
	if len(idle) < 2 || slices.ContainsFunc(idle, holdsAll) {
		return false
	}
	type feasibility struct{ grouped, oversized bool }
	byRequirements := map[requirements]feasibility{}
	var next, shortest *job
	for _, j := range f.jobs.items {
		if j == first || j.SplitProfile.Blocks < 2 || j.DevicesMax == 1 {
			continue
		}
		key := p.s.requirementsOf(j)
		jobFeasibility, known := byRequirements[key]
		if !known {
			fits := func(d *device) bool { return d.fits(j) }
			jobFeasibility.grouped = !slices.ContainsFunc(idle, fits) && p.firstGroupThatFits(&j.Job, idle, min(p.sizeLimit(&j.Job), j.tenant.remainingDevices())) != nil
			jobFeasibility.oversized = p.isOversized(j)
			byRequirements[key] = jobFeasibility
		}
		if !jobFeasibility.grouped || !jobFeasibility.oversized && !p.isSplittable(j) {
			continue
		}
		if (next == nil || j.precedes(next)) && key != p.s.requirementsOf(first) {
			next = j
		}
		if !jobFeasibility.oversized && (shortest == nil || j.shorterThan(shortest)) {
			shortest = j
		}
	}
	return next != nil && p.s.placeJob(next) || shortest != nil && shortest != next && p.s.placeJob(shortest)
}

// grantOversized grants an oversized job to the devices, and to further idle devices if no other job waits.
func (p *groups) grantOversized(j *job, devices []*device) {
	g := p.planGroup(j, devices)
	if !j.groupState.moreComing && !p.otherJobsWait(j) {
		g = p.bestEnlargement(j, p.appendIdleHelpers(j, devices), g)
	}
	p.s.fairness.recordGrant(j)
	p.s.fairness.recordClassServed(j.Class)
	j.groupState.resetSplitting()  // This group may also lose its coordinator.
	if j.checks.proofsWanted > 1 { // No second group repeats a rejected proof.
		j.checks.repeatOnce()
	}
	p.startGroup(j, g, fmt.Sprintf("%s, split over %d devices, because no single device has the %d MiB: predicted %s; %s",
		jobKind(j.RateKey, j.Class), len(g.devices), j.bytesOn(devices[0])>>20, roundDuration(p.latencyWithKey(j, g)), p.describePrediction(j, g)))
	p.s.dequeue(j)
}

// formGroups brings the groups of the jobs whose turn has come up to date, and grants each job as soon as it can. A job whose
// earlier group has reconnected goes back to its place in the queue.
func (p *groups) formGroups() {
	for _, j := range slices.Clone(p.pendingJobs) {
		if p.needsGroup(j) && len(j.groupState.helpers) == 0 {
			p.placeOversized(j)
		} else {
			p.endHolds(j)
		}
	}
}
