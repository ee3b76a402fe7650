package scheduler

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// A worker's heartbeats continue while its device hangs. The parts of open groups therefore report two counters. Pulses
// stop if the device's process does not run at all, and steps stop if the proof makes no progress.

// stepLeases is the number of lease periods for which a coordinator may wait for a helper that is lost.
const stepLeases = 3

// overdueFactor is the multiple of its limit after which a step without helpers counts as a hang.
const overdueFactor = 4

// sharedStepMax is the largest fraction of the whole proof's time that one step of a split is expected to take.
const sharedStepMax = 0.75

// progress is what the heartbeats have said about a part of a group.
type progress struct {
	pulses, steps uint64
	residentBytes uint64    // of the device's process
	at            time.Time // of the latest heartbeat
	steppedAt     time.Time // of the latest heartbeat with a new step
	// silent and stepless are the times for which the counters have not changed. The part's own pauses and gaps between
	// heartbeats do not count.
	silent, stepless time.Duration
	// excused is the part of the coordinator's stepless time for which a helper was paused, or loaded its witness, its
	// large values or its key.
	// The coordinator's own field has the longest such time, also of helpers that have left.
	excused time.Duration
	// heldUp is how long any helper of the group has been paused, since this helper joined.
	heldUp time.Duration
	// work is the longest predicted time of the groups that have had the present step. longest is the longest time that a
	// step is known to have taken, which shows a proof that is slower than predicted.
	work, longest time.Duration
	// unaidedWork is zero unless the coordinator makes the present step without helpers, because none had joined or all have left.
	// It is then the step's expected time, which ignores how long the step had lasted, because the coordinator may have hung.
	unaidedWork time.Duration
	// overdue says that such a step has exceeded its limit, so that the proof is treated as a whole proof until its next step.
	overdue bool
}

// watch reads the heartbeat of a running part, and ends the part if it hangs.
func (p *groups) watch(l *lease, state DeviceState) {
	if l.group == nil || l.isCancelled() {
		return
	}
	if l.isHelper() {
		p.recordHelperReached(l)
		p.cancelHelpersIfAbandoned(l.job)
	} else {
		for _, rank := range state.Unreached {
			p.handleUnreachedHelper(l, rank)
		}
	}
	if l.isCancelled() {
		return
	}
	if !l.isInOpenGroup() {
		p.disbandIfLate(l)
		return
	}
	seen := &l.progress
	elapsed := min(p.s.now.Sub(cmp.Or(seen.at, l.start, l.grantedAt)), p.s.config.SilentAfter)
	seen.at = p.s.now
	seen.residentBytes = state.ResidentBytes
	if l.device.preemptor() != nil {
		seen.silent = 0
		return
	}
	seen.silent += elapsed
	p.awaitStep(l, elapsed)
	if l.adopted && seen.pulses == 0 && state.Pulses != 0 {
		p.inheritStep(l, state)
	}
	if state.Pulses != seen.pulses {
		seen.pulses, seen.silent = state.Pulses, 0
	}
	if state.Steps != seen.steps || seen.pulses == 0 {
		l.stepped(state.Steps, p.s.now)
	}
	p.noteIfAlone(l)
	l.job.groupState.longestStep = max(l.job.groupState.longestStep, seen.longest)
	switch {
	case seen.pulses == 0: // The device may be loading the key, which can take as long as a whole proof.
		if l.isCoordinator() && seen.silent > p.stepLimit(l)+p.s.lateAfter(l.device.predictRunTime(l.job))+l.job.valuesDownloadTime() {
			p.hung(l, fmt.Sprintf("the coordinator %s has not begun the proof in %s", l.device.id, roundDuration(seen.silent)))
		}
	case seen.silent > p.s.config.Lease:
		p.hung(l, fmt.Sprintf("the process of %s has not responded for %s", l.device.id, roundDuration(seen.silent)))
	case !l.isCoordinator():
	case seen.unaidedWork > 0: // Without helpers, nothing but the time limit would have ended this step.
		if seen.stepless-seen.excused > p.unaidedLimit(l) {
			p.stepOverdue(l)
		}
	case seen.stepless-seen.excused > p.stepLimit(l):
		p.stepTimedOut(l, state.Awaited)
	}
}

// stepTimedOut ends the part that holds a group up. That is the coordinator, unless it only waits for the helper at a position,
// whose shards the other members lack the memory to compute.
func (p *groups) stepTimedOut(c *lease, awaited int) {
	stalled := roundDuration(c.progress.stepless)
	helpers := c.groupLeases()[1:]
	at := slices.IndexFunc(helpers, func(h *lease) bool { return h.rank == awaited })
	if at < 0 {
		p.hung(c, fmt.Sprintf("the coordinator %s has made no step for %s", c.device.id, stalled))
		return
	}
	p.hung(helpers[at], fmt.Sprintf("the group has waited for the results of %s for %s", helpers[at].device.id, stalled))
	c.job.groupState.failures++
	c.group.helperDeviceFailed = true
	c.limitStall(0)
}

// noteIfAlone makes the present step an unaided step, if all helpers have left a coordinator that has the memory to continue.
func (p *groups) noteIfAlone(c *lease) {
	seen := &c.progress
	if !c.isCoordinator() || seen.unaidedWork > 0 || p.timeFractionOf(c) >= stuckTimeFraction {
		return
	}
	if !slices.ContainsFunc(c.group.participants[1:], func(at participantRecord) bool { return !at.Left }) {
		seen.unaidedWork = max(clampDuration(float64(c.device.predictRunTime(c.job))*sharedStepMax), seen.work, seen.longest)
	}
}

// stepOverdue recalls the helpers of a coordinator whose unaided step has exceeded its limit. A job that cannot be hedged
// moves to another device much later. If its caller has left, it keeps one helper with the witness for that.
func (p *groups) stepOverdue(c *lease) {
	seen := &c.progress
	seen.overdue = true
	j := c.job
	hasTakeoverCandidate := false
	for _, h := range c.groupLeases()[1:] {
		if j.caller.absent && !hasTakeoverCandidate && !h.isUnfed() {
			hasTakeoverCandidate = true
			continue
		}
		p.recallHelper(h, "the coordinator has made no step since its helpers joined")
	}
	if (hasTakeoverCandidate || p.needsRestart(c)) && (seen.stepless-seen.excused)/overdueFactor > p.stepLimit(c) {
		p.hung(c, fmt.Sprintf("the coordinator %s has made no step for %s", c.device.id, roundDuration(seen.stepless)))
	}
}

// needsRestart reports whether a coordinator's job gets no hedge, but could begin again on other devices.
func (p *groups) needsRestart(c *lease) bool {
	j := c.job
	if j.caller.absent {
		return false
	}
	sameWorker := func(d *device) bool { return d.worker == c.device.worker }
	if p.s.hasAlternative(j, sameWorker) {
		return j.isNeverHedged()
	}
	others := slices.DeleteFunc(p.s.filter(j, forGroupHold).allowedDevices(p.s.devices), sameWorker)
	return p.isOversized(j) || totalMaxBlocks(j, others) >= j.SplitProfile.Blocks
}

// stepped begins the wait for the next step.
func (l *lease) stepped(steps uint64, now time.Time) {
	seen := &l.progress
	seen.steps = steps
	seen.steppedAt = now
	seen.longest = max(seen.longest, seen.stepless-seen.excused)
	seen.work = 0
	seen.unaidedWork = 0
	seen.overdue = false
	l.limitStall(0)
}

// inheritStep reads the first counters of an adopted part. Its longest step took at most as long as all its finished steps.
// The group that began the present step is unknown, so the step gets at least the time of the smallest possible group.
func (p *groups) inheritStep(l *lease, state DeviceState) {
	seen, alone := &l.progress, l.device.predictRunTime(l.job)
	stepless := max(state.SteplessFor, 0)
	seen.steps = state.Steps
	seen.steppedAt = p.s.now
	unaided := state.StepUnaided || !l.isSplit()
	smallest := alone
	if !unaided && l.isCoordinator() && !slices.ContainsFunc(l.group.participants, func(at participantRecord) bool { return at.Left }) {
		smallest = p.pairTime(l)
	}
	seen.work = max(smallest, min(state.RunningFor-stepless, l.timeLimit))
	if unaided {
		seen.unaidedWork = seen.work
		seen.work = max(alone, min(state.RunningFor, l.timeLimit))
	} else if l.isCoordinator() { // It may have waited for its helpers, so it gets the time for its work again.
		seen.stepless = max(seen.stepless, min(stepless, stepLeases*p.s.config.Lease))
	}
}

// keepStepLimit is called before a group grows, because the new members do not shorten the step that is under way.
func (p *groups) keepStepLimit(c *lease) {
	seen := &c.progress
	p.noteIfAlone(c)
	seen.work = p.stepWork(c)
	if !c.isCoordinator() {
		seen.unaidedWork = max(c.device.predictRunTime(c.job), seen.longest, seen.unaidedWork)
		seen.longest = max(seen.longest, seen.stepless)
		c.limitStall(0)
	}
}

// stepWork is how long a coordinator's present step may be expected to take. One step may be most of the group's work.
func (p *groups) stepWork(c *lease) time.Duration {
	return max(clampDuration(float64(c.device.predictRunTime(c.job))*p.stepShare(c)), c.progress.work, c.progress.longest)
}

// stepShare is the largest fraction of the whole proof's time that one step should take. An overloaded group takes longer than
// one device, but only because it repeats work in every step.
func (p *groups) stepShare(c *lease) float64 {
	if len(c.groupLeases()) == 1 && p.timeFractionOf(c) < stuckTimeFraction {
		return min(p.timeFractionOf(c), 1)
	}
	return min(p.timeFractionOf(c)+c.group.keyFraction, sharedStepMax)
}

// pairTime is a cautious prediction of the whole proof on a coordinator and its slowest helper. Two equal members gain at least
// half as much as all members. Without helpers, it is the time on the coordinator's device.
func (p *groups) pairTime(c *lease) time.Duration {
	share := (1 + p.stepShare(c)) / 2
	for _, h := range c.groupLeases()[1:] {
		slow := slowness(h.device, c.device, c.job)
		share = max(share, slow/(1+slow))
	}
	return clampDuration(float64(c.device.predictRunTime(c.job)) * share)
}

// watchSuccessor is for a helper that has taken over, but still waits for its device to end the last step of its former part, or its key.
// If it has the only copy of the traces, nobody can replace it, so only the time limit applies.
func (p *groups) watchSuccessor(d *device, state DeviceState) {
	l := d.currentLease()
	if l == nil || !l.isCoordinator() || !l.group.resumed || l.isRunning() {
		return
	}
	if l.loading.stage == StageKey && l.loading.advancedWithin(p.s.config.Lease, p.s.now) {
		l.progress.silent = 0
		l.extendIfAdvanced(DeviceState{Key: state.Key, RunningFor: l.runTime(p.s.now)}, p.s.now)
	}
	if !l.job.isAttached() || slices.ContainsFunc(l.groupLeases()[1:], (*lease).isFed) {
		p.watch(l, DeviceState{})
	}
}

// awaitStep adds to a coordinator's time without a step. The helpers work in parallel, so the pauses of different helpers
// do not add up.
func (p *groups) awaitStep(l *lease, elapsed time.Duration) {
	if l.isHelper() {
		return
	}
	l.progress.stepless += elapsed
	helpers := l.groupLeases()[1:]
	heldUp := slices.ContainsFunc(helpers, func(h *lease) bool { return h.device.preemptor() != nil })
	for _, h := range helpers {
		if heldUp {
			h.progress.heldUp += elapsed
		}
		downloads := h.progress.pulses == 0 && h.progress.excused < l.job.valuesDownloadTime()
		// A coordinator that is still making its own key waits for no helper.
		loads := l.loading.stage == "" && h.loading.advancedWithin(p.s.config.Lease, p.s.now)
		if h.device.preemptor() != nil || downloads || loads {
			h.progress.excused += elapsed
		}
		l.progress.excused = max(l.progress.excused, h.progress.excused)
	}
}

// limitStall forgets the pauses of a coordinator's helpers, and its other time without a step beyond the given time.
func (l *lease) limitStall(most time.Duration) {
	if l.isHelper() {
		return
	}
	l.progress.stepless = min(l.progress.stepless-l.progress.excused, most)
	for _, m := range l.groupLeases() {
		m.progress.excused = 0
	}
}

// stepLimit is the longest time between two steps of a coordinator, which may also wait for a lost helper.
// The limit doubles with each failure, in case the prediction is wrong.
func (p *groups) stepLimit(c *lease) time.Duration {
	return backoff(p.s.lateAfter(p.stepWork(c))+stepLeases*p.s.config.Lease, c.job.groupState.failures+1, durationMax)
}

// unaidedLimit is how long helpers wait for the end of a step that began without them. Such a step waits for no lost helper.
func (p *groups) unaidedLimit(c *lease) time.Duration {
	return backoff(p.s.lateAfter(c.progress.unaidedWork)+p.s.config.Lease, c.job.groupState.failures+1, durationMax)
}

// excuseStall gives a coordinator the time for its work again, because the other members must repeat the work of
// a lost helper. A helper that has joined since the last step is no excuse, or else new helpers could hide a hung coordinator.
func (p *groups) excuseStall(c, helper *lease) {
	if !helper.grantedAt.After(c.grantedAt) || !helper.grantedAt.After(c.progress.steppedAt) {
		c.limitStall(stepLeases * p.s.config.Lease)
	}
}

// hung cancels a part whose device hangs. The other members of its group continue without it.
func (p *groups) hung(l *lease, reason string) {
	j, d := l.job, l.device
	p.s.cancelLease(l, reason)
	switch {
	case l.isHelper():
		p.s.recordDecision(Decision{Kind: "lost", Job: j.ID, Device: d.id, Fence: l.fence, Reason: reason})
		j.groupState.removeTakeoverCandidate(d.id)
		p.excludeFromGroups(d.id)
	case l.isCoordinator():
		p.handleCoordinatorFailure(l, reason)
	default:
		p.s.blame.handleCrashOrTimeout(j, d, Crashed, reason)
	}
}

// disbandIfLate is for a group that reports no progress, because its workers run an older release. If the coordinator is
// late even for a whole proof, and no device is left for a hedge, its helpers are freed for one. The coordinator gets
// one more lease period, because a first prediction can be far off.
func (p *groups) disbandIfLate(l *lease) {
	j, d := l.job, l.device
	if !l.isCoordinator() || !p.s.needsHedge(l) || !d.fits(j) {
		return
	}
	if p.s.now.Sub(l.start) > p.s.lateAfter(d.predictRunTime(j))+p.s.config.Lease && p.s.bestHedgeDevice(j) == nil {
		p.cancelHelpers(j, "the coordinator is late")
	}
}
