package scheduler

import (
	"cmp"
	"slices"
)

// Idle devices speed up a long proof by joining its group as helpers of its coordinator. Jobs that arrive later may then
// find no free device. This file, whose entry point is displaceHelpers, takes devices back for them in one of two ways:
//
//   - The helper is paused, and the waiting job gets the device at once. The group is delayed until that job ends.
//   - The helper is recalled: its lease is cancelled, and the rest of its group repeats its work. It may join again.
//
// mayPauseHelperFor chooses between them, mainly by which delays the group less (helper_cost.go).
//
// A recall takes time. The device is "being freed" until the helper has stopped, and the job stays queued meanwhile.
// So that the next step does not recall a second helper for the same job, every step first matches the waiting jobs
// with the devices that are being freed: a job "claims" such a device. Claims are not stored between steps.
//
// Jobs are considered by flow, which is a queue of one tenant's jobs with the same class and similar requirements
// (queue.go). For example, if a flow has three jobs, one helper can be paused and one device is being freed, then the
// first job gets the paused helper's device, the second claims the other device, and only the third causes a recall.

// waitingJobs returns the first job of each flow, ordered by class and then by the tenants' turns. It returns at most
// flowsTriedMax jobs, and omits those in Scheduler.blockedQueues.
func (p *groups) waitingJobs() (jobs []*job) {
	for _, c := range p.s.classes {
		queues := slices.Clone(c.tenantQueues.items)
		slices.SortFunc(queues, func(a, b *tenantQueue) int {
			return cmp.Or(cmp.Compare(a.virtualTime(), b.virtualTime()), cmp.Compare(a.tenant.name, b.tenant.name))
		})
		for _, q := range queues {
			for _, f := range q.flows {
				if len(jobs) < flowsTriedMax {
					jobs = append(jobs, f.jobs.first())
				}
			}
		}
	}
	return jobs
}

// wouldTakeDevice reports whether a waiting job would be granted the device if that were idle.
func (p *groups) wouldTakeDevice(j *job, d *device) bool {
	return p.s.allows(forDisplace, j, d) && p.lacksOnlyDevices(j)
}

// lacksOnlyDevices reports whether a free device is all that the queued job is waiting for.
func (p *groups) lacksOnlyDevices(j *job) bool {
	if j.isAttached() && !p.s.attachments.mayFeed(j) { // The submitting program may not send the witness yet.
		return false
	}
	return !p.wouldStarveTenantGroup(j) && !p.deferForCoordinator(j) && !p.awaitsTakeOver(j)
}

// helperOn returns the lease that the device is working on, or else the lease that waits for its witness, if that is
// the lease of a helper. It returns nil otherwise, and for a helper that is dismissed because its proof has ended.
func helperOn(d *device) *lease {
	l := d.currentLease()
	if l == nil {
		l = d.unfedLease()
	}
	if l == nil || !l.isHelper() || l.dismissed {
		return nil
	}
	return l
}

// displaceHelpers runs in each step of the scheduler, after placeQueuedJobs has given out the free devices. It takes
// devices from helpers: first for queued jobs, then for a hedge (a second attempt at a late job), and then for the
// queued jobs that need a group of devices.
func (p *groups) displaceHelpers() {
	if p.s.now.Before(p.s.holdOffUntil) { // Nothing is granted until the workers have announced their running work.
		return
	}
	helpers, unclaimed := p.helpersAndFreeingDevices()
	if len(helpers) == 0 {
		return
	}
	for _, j := range p.waitingJobs() {
		unclaimed = p.displaceForFlow(j, helpers, unclaimed)
	}
	if len(unclaimed) == 0 { // Otherwise a spare device is already being freed.
		p.recallForHedge(helpers)
	}
	p.displaceForGroups(helpers)
}

// helpersAndFreeingDevices returns the helpers on the usable devices, and the devices whose helper has been recalled.
func (p *groups) helpersAndFreeingDevices() (helpers []*lease, beingFreed []*device) {
	for _, d := range p.s.devices {
		if len(d.queue) == 0 || !p.s.isUsable(d) {
			continue
		}
		if l := helperOn(d); l != nil {
			helpers = append(helpers, l)
		} else if p.isBeingFreed(d) {
			beingFreed = append(beingFreed, d)
		}
	}
	return helpers, beingFreed
}

// displaceForFlow pauses helpers for the jobs of j's flow while it can, beginning with j, and then recalls helpers for
// the remaining jobs. unclaimed lists the devices that are being freed, and that no job has claimed yet. It returns
// those that the flow does not claim either.
func (p *groups) displaceForFlow(j *job, helpers []*lease, unclaimed []*device) []*device {
	f := j.queuePosition.flow
	if f.jobs.len() <= p.finishingSoonCount(j) {
		return unclaimed
	}
	for {
		paused := p.tryPauseHelper(j, helpers)
		if !paused {
			return p.recallFor(j, f.jobs.len(), helpers, unclaimed)
		}
		// A pause grants the job at once, so continue with the flow's next job.
		if f.jobs.len() == 0 {
			return unclaimed
		}
		j = f.jobs.first()
	}
}

// displaceForGroups frees devices for two kinds of queued job that need a group: a job that fits no single device, and
// a job that would finish sooner on several small devices than by waiting for a large one. For the second kind, it
// recalls helpers for at most one job, and for none while a device is still being freed.
func (p *groups) displaceForGroups(helpers []*lease) {
	recalling := slices.ContainsFunc(p.s.devices, p.isBeingFreed)
	isOptional := func(h *lease) bool { return p.optionalHelper(h.device) != nil }
	// If no device was available, placeQueuedJobs has not tried a job that fits no single device. Try it here, so that it
	// starts to collect devices for its group. Only one job at a time (formingJob) does so.
	for _, j := range p.waitingJobs() {
		mayStartForming := p.formingJob == nil && j.groupState.devicesNeeded == 0 && p.needsGroup(j)
		if mayStartForming && slices.ContainsFunc(helpers, isOptional) {
			p.s.placeJob(j)
		}
		if !recalling && j.queued {
			recalling = p.recallSmallDevices(j, helpers)
		}
	}
}

// finishingSoonCount counts the devices that are about to become free, and for which the job should wait instead of
// displacing a helper. Only a long job waits in this way. A short job may pause a helper at once.
func (p *groups) finishingSoonCount(j *job) (devices int) {
	for _, d := range p.s.devices {
		// last is the work after which the device is available: its only lease, or the one for which it has paused another.
		last := d.preemptor()
		if d.leaseCount() == 1 {
			last = d.currentLease()
		}
		if last == nil || last.isSplit() || d.predictRunTime(j) <= longPartThreshold {
			continue
		}
		// The work is about to end if its predicted end is within pauseAfter of now. left is negative if it is overdue.
		if left := last.predictRunTime() - p.s.now.Sub(last.grantedAt); left.Abs() <= pauseAfter && p.wouldTakeDevice(j, d) {
			devices++
		}
	}
	return devices
}

// tryPauseHelper pauses a helper and grants its device to the job, and reports whether it has done so. A pause delays
// the whole group, so it prefers a group that already has a paused helper, and then the smallest group. Ties go to the
// faster device, and then to the helper that has been paused least.
func (p *groups) tryPauseHelper(j *job, helpers []*lease) bool {
	if j.blame.mustRunAlone || j.checks.proofsWanted > 1 {
		return false
	}
	var best *lease
	bestDelayed := 0
	for _, h := range helpers {
		if h.isCancelled() || h.job == j {
			continue
		}
		if !p.s.preemption.mayPauseHelperFor(h, j) || !p.wouldTakeDevice(j, h.device) {
			continue
		}
		awaitsWorker := p.s.deferForEarlierWorker(j, h.device)
		if awaitsWorker {
			continue
		}
		newlyDelayed := len(h.job.groupState.helpers)
		if slices.ContainsFunc(h.job.groupState.helpers, func(l *lease) bool { return l.device.preemptor() != nil }) {
			newlyDelayed = 0 // The group is waiting for a paused helper anyway.
		}
		better := best == nil || cmp.Or(
			newlyDelayed-bestDelayed,
			cmp.Compare(h.device.predictRunTime(j), best.device.predictRunTime(j)),
			cmp.Compare(h.pausedFor, best.pausedFor),
		) < 0
		if better {
			best, bestDelayed = h, newlyDelayed
		}
	}
	if best == nil {
		return false
	}
	p.s.preemption.pauseFor(j, best)
	p.s.dequeue(j)
	return true
}

// recallFor finds devices for jobsLeft jobs that are similar to j. The jobs first claim devices of unclaimed, which are
// already being freed, and then up to one helper is recalled for each remaining job. It returns the devices that are
// still unclaimed.
func (p *groups) recallFor(j *job, jobsLeft int, helpers []*lease, unclaimed []*device) []*device {
	devicesLeft := j.tenant.remainingDevices()
	tryClaim := func(d *device) bool {
		if jobsLeft == 0 || devicesLeft <= 0 || !p.wouldTakeDevice(j, d) {
			return false
		}
		jobsLeft--
		devicesLeft--
		return true
	}
	unclaimed = slices.DeleteFunc(unclaimed, tryClaim)
	for ; jobsLeft > 0; jobsLeft-- {
		best := p.cheapestHelperToRecall(j, helpers, devicesLeft)
		if best == nil || p.prefersToWait(j, best.device) {
			break
		}
		if best.job.tenant != j.tenant {
			devicesLeft--
		}
		p.recordWastedTime(best)
		p.recallHelper(best, "another job is waiting for the device")
	}
	return unclaimed
}

// cheapestHelperToRecall returns the helper to recall for the job, or nil. devicesLeft is the number of further devices
// that the job's tenant may use.
func (p *groups) cheapestHelperToRecall(j *job, helpers []*lease, devicesLeft int) *lease {
	var best *lease
	for _, h := range helpers {
		// Replacing a helper of the same tenant does not raise that tenant's number of devices.
		withinLimit := devicesLeft > 0 || h.job.tenant == j.tenant
		if withinLimit && p.shouldDisplace(j, h) && (best == nil || p.isCheaperToRecall(h, best)) {
			best = h
		}
	}
	return best
}

// shouldDisplace reports whether a waiting job should get a helper's device.
func (p *groups) shouldDisplace(j *job, helper *lease) bool {
	if helper.isCancelled() || helper.job == j || helper.device.leaseCount() > 1 {
		return false
	}
	if !p.canFinishWithout(helper, j.Class == Consensus) {
		return false
	}
	return p.isWorthInterrupting(helper, j) && p.wouldTakeDevice(j, helper.device) && !p.s.deferForEarlierWorker(j, helper.device)
}

// canDisplaceOwnHelper reports whether the queued job could get a device by the recall of a helper of its own tenant,
// which is possible even at the tenant's limit on devices.
func (p *groups) canDisplaceOwnHelper(j *job) bool {
	return j.queued && slices.ContainsFunc(p.s.devices, func(d *device) bool {
		h := helperOn(d)
		return h != nil && h.job.tenant == j.tenant && p.shouldDisplace(j, h)
	})
}

// isWorthInterrupting reports whether the job is of a more urgent (lower) class than the helper's job, or the helper is
// still far from finishing.
func (p *groups) isWorthInterrupting(helper *lease, j *job) bool {
	if j.Class < helper.job.Class || !helper.hasBegun() {
		return true
	}
	nearlyDone := min(helper.predicted/2, longPartThreshold)
	return helper.remainingSinceStart(p.s.now) > nearlyDone
}

// prefersToWait reports whether the job would wait for a faster device even if this device were idle.
func (p *groups) prefersToWait(j *job, d *device) bool {
	_, _, busyAt := p.s.chooseDevice(j)
	return p.s.betterToWait(j, d, p.s.now.Add(d.predictRunTime(j)), busyAt)
}

// isCheaperToRecall reports whether helper a should be recalled before helper b. The group with the most helpers for
// its tenant's weight goes first, then the helper with the least work to repeat, and then the latest helper.
func (p *groups) isCheaperToRecall(a, b *lease) bool {
	load := func(l *lease) float64 {
		live := 0
		for _, h := range l.job.groupState.helpers {
			if !h.isCancelled() {
				live++
			}
		}
		return float64(live) / float64(l.job.tenant.limits.Weight)
	}
	if load(a) != load(b) {
		return load(a) > load(b)
	}
	return cmp.Or(cmp.Compare(p.costOfLosing(a).catchUp, p.costOfLosing(b).catchUp), b.grantedAt.Compare(a.grantedAt)) < 0
}

// canFinishWithout reports whether the rest of a group has the memory to finish without a helper. Memory is counted in
// blocks, which are pieces of the extended rows. A participant may be overloaded: it then owns up to overloadFactor
// times the blocks that fit, and recomputes the excess whenever a step needs it. For example, if a proof has 8 blocks,
// the others need the memory for 8 without overload, and for 4 with it.
//
// A job that fits no single device is overloaded only if urgent is set, which means that a consensus job wants the
// helper's device.
func (p *groups) canFinishWithout(helper *lease, urgent bool) bool {
	j, maxBlocks := helper.job, 0
	for _, l := range slices.Concat(j.leases, j.groupState.helpers) {
		if l != helper && l.group == helper.group && !l.isCancelled() {
			maxBlocks += l.maxBlocks()
		}
	}
	if maxBlocks >= j.SplitProfile.Blocks {
		return true
	}
	mayOverload := urgent || !p.isOversized(j)
	// If maxBlocks is zero, no other participant is left that could be overloaded, so overloadFactor does not apply.
	return mayOverload && (maxBlocks == 0 || overloadFactor*maxBlocks >= j.SplitProfile.Blocks)
}

// recallForHedge recalls one helper to free its device for a hedge, if no device is idle for that. The late proof must
// run on a single device, or be a split proof whose present step is overdue.
func (p *groups) recallForHedge(helpers []*lease) {
	for _, d := range p.s.devices {
		l := d.currentLease()
		if l == nil || (l.isSplit() && !l.stall.overdue) {
			continue
		}
		if !p.s.needsHedge(l) || !p.s.isWithinHedgeBudget(l.job) || p.s.bestHedgeDevice(l.job) != nil {
			continue
		}
		for _, h := range helpers {
			if p.shouldYieldToHedge(h, l) {
				p.recallHelper(h, "a late job needs the device for a second attempt")
				return
			}
		}
	}
}

// shouldYieldToHedge reports whether the helper can be spared, and a hedge on its device would finish before the late
// part does.
func (p *groups) shouldYieldToHedge(helper, late *lease) bool {
	j, d := late.job, helper.device
	if helper.isCancelled() || d.leaseCount() > 1 {
		return false
	}
	endsSoon := helper.remainingSinceStart(p.s.now) <= longPartThreshold
	const forUrgentJob = false
	if endsSoon || !p.canFinishWithout(helper, forUrgentJob) {
		return false
	}
	return d.predictRunTime(j) < late.remainingSinceStart(p.s.now) && p.s.allows(forHedge, j, d) && p.wouldTakeDevice(j, d)
}

// recallHelper removes a helper from its group. Its device normally joins no running proof for joinCooldown, so that
// it stays free for the other job.
func (p *groups) recallHelper(l *lease, reason string) {
	p.s.counters.Recalls++
	p.s.recordDecision(Decision{Kind: "recall", Job: l.job.ID, Device: l.device.id, Fence: l.fence, Reason: reason})
	p.s.cancelLease(l, reason)
	l.job.groupState.removeTakeoverCandidate(l.device.id)
	l.device.mayJoinAt = p.s.now.Add(joinCooldown)
}
