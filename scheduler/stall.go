package scheduler

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// This file detects devices that hang in a split proof. Such a proof is made by a group of devices, a coordinator and
// its helpers, and one hung device holds up all of them. Its lease does not expire, because its worker still sends
// heartbeats. The heartbeats therefore carry two counters for each part (one device's work for the job). Pulses grow
// while the device's process runs at all, and steps grow as the proof advances. On each heartbeat, detectStall checks
// how long they have stood still:
//
//	Missing                          Limit          Action
//	the coordinator's first pulse    startLimit     cancel the coordinator
//	an unpaused part's next pulse    Config.Lease   cancel that part
//	the coordinator's next step      stepLimit      cancel the part that holds up the group
//	the end of a solo step           soloStepLimit  free the helpers for other work
//
// A solo step is one that the coordinator makes without helpers. Helpers that join meanwhile only wait for its end.
//
// Steps differ in length, and one may be most of the proof. A limit is therefore a generous expected time, extended by
// lateAfter (by default, t becomes 2t + 0.3 s), plus some lease periods (10 s each). Suppose that the coordinator alone
// would need 100 s and the group needs 30 s, which is a time fraction of 0.3:
//
//	Situation                                  Expected time               Lease periods  Limit
//	an ordinary step                           30 s (stepFraction)         3              90.3 s
//	more helpers join during that step         still 30 s (keepStepLimit)  3              90.3 s
//	an earlier step took 50 s                  50 s (longestStep)          3              130.3 s
//	solo: all helpers have left                75 s (markSoloStep)         1              160.3 s
//	solo: the first helpers join a lone proof  100 s (keepStepLimit)       1              210.3 s
//
// Only open groups, which devices may join during the proof, are checked like this.
// Throughout, c is the lease of the coordinator, or of a lone device that becomes the coordinator if helpers join.

// stepLeasePeriods is the number of lease periods for which a coordinator may wait for a helper that is lost.
const stepLeasePeriods = 3

// overdueFactor is the multiple of stepLimit after which a coordinator in a solo step may be cancelled.
const overdueFactor = 4

// stepFractionMax is the largest fraction of the whole proof's time that one step of a split is expected to take.
const stepFractionMax = 0.75

// stallTracker records the progress of one part of a group, as its heartbeats report it. Only the code that manages
// groups changes it.
type stallTracker struct {
	pulses, steps uint64    // the latest counters; pulses is zero until the device has begun the proof
	residentBytes uint64    // of the device's process; preemption uses it to estimate a paused part's memory
	heartbeatAt   time.Time // of the latest heartbeat
	steppedAt     time.Time // of the latest heartbeat with a new step
	// sinceLastPulse and sinceLastStep are the times for which the counters have not changed. They exclude the part's
	// own pauses, and a gap between heartbeats adds at most Config.SilentAfter.
	sinceLastPulse, sinceLastStep time.Duration
	// helperWait is the part of the present step that is excused, because a helper was paused or was loading its inputs.
	// Each helper counts its own time. The helpers load in parallel, so the coordinator has the maximum and not the sum:
	// if a step has lasted 50 s and two helpers have loaded for 20 s and 15 s, then 30 s count towards the limit.
	helperWait time.Duration
	// groupPausedFor is how long any helper of the group has been paused, since this helper joined (see helper_cost.go).
	groupPausedFor time.Duration
	// expectedStepTime and longestStep are lower bounds on the result of the method groups.expectedStepTime. The first
	// preserves an earlier expectation until the present step ends. The second is the longest time that a step is known
	// to have taken, and raises the limit for a proof that is slower than predicted.
	expectedStepTime, longestStep time.Duration
	// soloStepTime is zero unless the coordinator makes the present step without helpers, because none had joined or
	// all have left. It is then the step's expected time. The time that the step has already taken does not raise it,
	// because the coordinator may have been hanging.
	soloStepTime time.Duration
	// overdue is true if a solo step has exceeded its limit. Until its next step, the proof is then treated as a late
	// whole proof, which may get a hedge (a second, parallel attempt).
	overdue bool
}

// stepTime returns how much of the present step counts towards its limit.
func (t *stallTracker) stepTime() time.Duration { return t.sinceLastStep - t.helperWait }

// detectStall updates the stall tracker of a running part from a heartbeat, and cancels the part if it hangs. It also
// handles the heartbeat's news about the connections within the group.
func (p *groups) detectStall(l *lease, state DeviceState) {
	if l.group == nil || l.isCancelled() {
		return
	}
	p.handleConnectionNews(l, state)
	if l.isCancelled() || !l.isInOpenGroup() {
		return
	}
	tracker := &l.stall
	lastUpdate := cmp.Or(tracker.heartbeatAt, l.start, l.grantedAt)
	elapsed := min(p.s.now.Sub(lastUpdate), p.s.config.SilentAfter)
	tracker.heartbeatAt = p.s.now
	tracker.residentBytes = state.ResidentBytes
	if l.device.preemptor() != nil { // The part is paused for another job, so its counters cannot advance.
		tracker.sinceLastPulse = 0
		return
	}
	p.recordCounters(l, state, elapsed)
	p.enforceStallLimits(l, state.Awaited)
}

// handleConnectionNews notes that a helper has been reached, or handles the helpers that a coordinator cannot reach.
func (p *groups) handleConnectionNews(l *lease, state DeviceState) {
	if l.isHelper() {
		p.recordHelperReached(l)
		p.cancelHelpersIfAbandoned(l.job)
	} else {
		for _, rank := range state.Unreached {
			p.handleUnreachedHelper(l, rank)
		}
	}
}

// recordCounters advances a part's stall timers by elapsed, and restarts those whose counters have changed.
func (p *groups) recordCounters(l *lease, state DeviceState, elapsed time.Duration) {
	tracker := &l.stall
	tracker.sinceLastPulse += elapsed
	p.accountStepWait(l, elapsed)
	if l.adopted && tracker.pulses == 0 && state.Pulses != 0 {
		p.initAdoptedStep(l, state)
	}
	if state.Pulses != tracker.pulses {
		tracker.pulses, tracker.sinceLastPulse = state.Pulses, 0
	}
	// The time before the first pulse belongs to no step, so the timing restarts until then.
	if state.Steps != tracker.steps || tracker.pulses == 0 {
		l.recordStep(state.Steps, p.s.now)
	}
	p.markSoloStep(l)
	l.job.groupState.longestStep = max(l.job.groupState.longestStep, tracker.longestStep)
}

// enforceStallLimits acts on a part whose pulses or steps have stopped for too long. awaited is the rank of the helper
// for which a coordinator is waiting.
func (p *groups) enforceStallLimits(l *lease, awaited int) {
	tracker := &l.stall
	switch {
	case tracker.pulses == 0: // The device may be loading the key, which can take as long as a whole proof.
		if l.isCoordinator() && tracker.sinceLastPulse > p.startLimit(l) {
			p.cancelHung(l, fmt.Sprintf("the coordinator %s has not begun the proof in %s", l.device.id, roundDuration(tracker.sinceLastPulse)))
		}
	case tracker.sinceLastPulse > p.s.config.Lease:
		p.cancelHung(l, fmt.Sprintf("the process of %s has not responded for %s", l.device.id, roundDuration(tracker.sinceLastPulse)))
	case !l.isCoordinator(): // Only a coordinator's steps are timed.
	case tracker.soloStepTime > 0: // No helper can be the cause, so a separate limit applies.
		if tracker.stepTime() > p.soloStepLimit(l) {
			p.handleSoloStepOverdue(l)
		}
	case tracker.stepTime() > p.stepLimit(l):
		p.handleStepTimeout(l, awaited)
	}
}

// startLimit returns the longest allowed time until a coordinator's first pulse.
func (p *groups) startLimit(c *lease) time.Duration {
	return p.stepLimit(c) + p.s.lateAfter(c.device.predictRunTime(c.job)) + c.job.valuesDownloadTime()
}

// handleStepTimeout cancels the part that holds up a group. That is normally the coordinator. If the coordinator is
// only waiting for the helper of rank awaited, whose shards the other participants lack the memory to compute, that
// helper is cancelled instead.
func (p *groups) handleStepTimeout(c *lease, awaited int) {
	stalled := roundDuration(c.stall.sinceLastStep)
	helpers := c.groupLeases()[1:]
	at := slices.IndexFunc(helpers, func(h *lease) bool { return h.rank == awaited })
	if at < 0 {
		p.cancelHung(c, fmt.Sprintf("the coordinator %s has made no step for %s", c.device.id, stalled))
		return
	}
	p.cancelHung(helpers[at], fmt.Sprintf("the group has waited for the results of %s for %s", helpers[at].device.id, stalled))
	c.job.groupState.failures++
	c.group.helperDeviceFailed = true
	c.capStallTime(0)
}

// markSoloStep marks the present step as a solo step, if the coordinator has no helpers left and has enough memory to
// continue alone.
func (p *groups) markSoloStep(c *lease) {
	tracker := &c.stall
	alreadySolo := tracker.soloStepTime > 0
	if !c.isCoordinator() || alreadySolo || p.lacksMemoryToStep(c) {
		return
	}
	isPresent := func(at participantRecord) bool { return !at.Left }
	if slices.ContainsFunc(c.group.participants[1:], isPresent) {
		return
	}
	predicted := clampDuration(float64(c.device.predictRunTime(c.job)) * stepFractionMax)
	tracker.soloStepTime = max(predicted, tracker.expectedStepTime, tracker.longestStep)
}

// lacksMemoryToStep reports whether the present members of the coordinator's group lack the memory to continue. Such a
// group has no pace, so its time fraction is the marker stuckTimeFraction.
func (p *groups) lacksMemoryToStep(c *lease) bool { return p.timeFractionOf(c) >= stuckTimeFraction }

// handleSoloStepOverdue recalls the helpers of a coordinator whose solo step has exceeded its limit, which frees their
// devices. The coordinator may be merely slow, so it normally continues, and the job may get a hedge. In two cases it
// is cancelled instead, once the step has lasted overdueFactor times stepLimit:
//
//   - The job's caller, the program that supplies the witness, is absent, but a helper has the witness. That helper is
//     not recalled, so that it can take over.
//   - The job gets no hedge, but could begin again on other devices (needsRestart).
func (p *groups) handleSoloStepOverdue(c *lease) {
	tracker := &c.stall
	tracker.overdue = true
	j := c.job
	hasTakeoverCandidate := false
	for _, h := range c.groupLeases()[1:] {
		// An unfed helper is one that still lacks the witness.
		if j.caller.absent && !hasTakeoverCandidate && !h.isUnfed() {
			hasTakeoverCandidate = true
			continue
		}
		p.recallHelper(h, "the coordinator has made no step since its helpers joined")
	}
	shouldReplace := hasTakeoverCandidate || p.needsRestart(c)
	if shouldReplace && tracker.stepTime()/overdueFactor > p.stepLimit(c) {
		p.cancelHung(c, fmt.Sprintf("the coordinator %s has made no step for %s", c.device.id, roundDuration(tracker.sinceLastStep)))
	}
}

// needsRestart reports whether a coordinator's job gets no hedge, but could begin again on other devices:
//
//   - If the caller is absent, it cannot, because nobody supplies the witness.
//   - If another worker has a device that could run the job, a hedge is used, unless the job is never hedged.
//   - Otherwise only a new group could run it. The result is true if the job is too large for any single device, or if
//     the devices of the other workers can together hold all its blocks of rows.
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

// recordStep records that the step counter has reached steps, and restarts the timing for the next step.
func (l *lease) recordStep(steps uint64, now time.Time) {
	tracker := &l.stall
	tracker.steps = steps
	tracker.steppedAt = now
	tracker.longestStep = max(tracker.longestStep, tracker.stepTime())
	tracker.expectedStepTime = 0
	tracker.soloStepTime = 0
	tracker.overdue = false
	l.capStallTime(0)
}

// initAdoptedStep initialises the stall tracker of an adopted part: one that was already running when this leader gave
// it a lease, for example after an election. The present step may have begun when the group was smaller and slower,
// and this leader has no record of that. It therefore allows the time of the smallest group that could have begun the
// step: the device alone, or a pair.
//
// The worker reports the age of the part (RunningFor), the age of the step (SteplessFor), and whether the step began
// without helpers (StepUnaided). Suppose that the device alone needs 100 s, and is 90 s into such a step after running
// for 130 s. The finished steps took 40 s, so soloStepTime is max(100, 40) = 100 s, and expectedStepTime is
// max(100, 130) = 130 s. The 40 s and the 130 s are capped at the attempt's time limit.
func (p *groups) initAdoptedStep(l *lease, state DeviceState) {
	tracker := &l.stall
	alone := l.device.predictRunTime(l.job)
	stepAge := max(state.SteplessFor, 0)
	tracker.steps = state.Steps
	tracker.steppedAt = p.s.now
	beganAlone := state.StepUnaided || !l.isSplit()
	hasLeft := func(at participantRecord) bool { return at.Left }
	smallestGroupTime := alone
	// pairTime considers only the present helpers, so it says nothing about a pair with one that has left.
	if !beganAlone && l.isCoordinator() && !slices.ContainsFunc(l.group.participants, hasLeft) {
		smallestGroupTime = p.pairTime(l)
	}
	// No finished step can have taken longer than all of them together.
	finishedStepsTime := min(state.RunningFor-stepAge, l.timeLimit)
	tracker.expectedStepTime = max(smallestGroupTime, finishedStepsTime)
	if beganAlone {
		// The solo limit takes the value above, which leaves out the present step's age, because that may be a hang.
		// The field is then set again for stepLimit, this time including that age.
		tracker.soloStepTime = tracker.expectedStepTime
		tracker.expectedStepTime = max(alone, min(state.RunningFor, l.timeLimit))
	} else if l.isCoordinator() {
		// The step's age may have been spent waiting for helpers. Count no more of it than stepLimit allows for such a
		// wait, so that the time for the work itself remains.
		tracker.sinceLastStep = max(tracker.sinceLastStep, min(stepAge, stepLeasePeriods*p.s.config.Lease))
	}
}

// keepStepLimit keeps the present step's limit from shrinking. It is called before a group grows, because the new
// participants do not shorten the step that is under way.
func (p *groups) keepStepLimit(c *lease) {
	tracker := &c.stall
	p.markSoloStep(c)
	tracker.expectedStepTime = p.expectedStepTime(c)
	// c is still a lone device if its first helpers are joining. The present step is then solo, and is timed from now.
	// It began as a step of a whole proof, so stepFractionMax, which is for the steps of a split, does not apply.
	if !c.isCoordinator() {
		tracker.soloStepTime = max(c.device.predictRunTime(c.job), tracker.longestStep, tracker.soloStepTime)
		tracker.longestStep = max(tracker.longestStep, tracker.sinceLastStep)
		c.capStallTime(0)
	}
}

// expectedStepTime is how long a coordinator's present step may be expected to take. One step may be most of the group's work.
func (p *groups) expectedStepTime(c *lease) time.Duration {
	predicted := clampDuration(float64(c.device.predictRunTime(c.job)) * p.stepFraction(c))
	return max(predicted, c.stall.expectedStepTime, c.stall.longestStep)
}

// stepFraction is the longest that one step should take, as a fraction of the whole proof on the coordinator alone. It
// is the group's time fraction, capped at 1 for a lone device that can finish, and otherwise at stepFractionMax.
func (p *groups) stepFraction(c *lease) float64 {
	if len(c.groupLeases()) == 1 && p.timeFractionOf(c) < stuckTimeFraction {
		return min(p.timeFractionOf(c), 1)
	}
	// keyFraction is the time for making missing keys. A group that is short of memory recomputes rows instead of storing
	// them, and may be slower than one device. The cap still holds, because that work is spread over all steps.
	return min(p.timeFractionOf(c)+c.group.keyFraction, stepFractionMax)
}

// pairTime is a cautious prediction of the whole proof on a coordinator and its slowest helper. As a fraction of the
// coordinator's time alone, it is the larger of two estimates:
//
//   - halfway between stepFraction and 1, as if one helper saved half of what the whole group saves;
//   - s/(1+s), which is the result of dividing the work perfectly with a helper that is s times slower.
//
// With a stepFraction of 0.3, the first is 0.65. A helper that is 4 times slower raises the result to 0.8.
func (p *groups) pairTime(c *lease) time.Duration {
	share := (1 + p.stepFraction(c)) / 2
	for _, h := range c.groupLeases()[1:] {
		slow := slowness(h.device, c.device, c.job)
		share = max(share, slow/(1+slow))
	}
	return clampDuration(float64(c.device.predictRunTime(c.job)) * share)
}

// detectSuccessorStall detects a hang during a takeover. When a coordinator is lost, a helper may get a new lease as
// its successor. That part does not run until the device has finished the helper's last step and has the key, so it has
// no counters yet, and startLimit applies. A successor with the only copy of the witness cannot be replaced, so only
// the attempt's time limit applies to it.
func (p *groups) detectSuccessorStall(d *device, state DeviceState) {
	l := d.currentLease()
	isSuccessor := l != nil && l.isCoordinator() && l.group.resumed
	if !isSuccessor || l.isRunning() {
		return
	}
	if l.loading.stage == StageKey && l.loading.advancedWithin(p.s.config.Lease, p.s.now) {
		l.stall.sinceLastPulse = 0
		l.extendIfAdvanced(DeviceState{Key: state.Key, RunningFor: l.runTime(p.s.now)}, p.s.now)
	}
	// The cluster does not store the witness of an attached job, so a copy exists only if a helper has been fed one.
	replaceable := !l.job.isAttached() || slices.ContainsFunc(l.groupLeases()[1:], (*lease).isFed)
	if replaceable {
		// The part is not running yet, so it is checked as a part without pulses.
		p.detectStall(l, DeviceState{})
	}
}

// accountStepWait adds elapsed to a coordinator's time without a step, and to the helperWait of each helper that is
// paused or loading. The helpers work in parallel, so the waits for different helpers do not add up.
func (p *groups) accountStepWait(l *lease, elapsed time.Duration) {
	if l.isHelper() {
		return
	}
	l.stall.sinceLastStep += elapsed
	helpers := l.groupLeases()[1:]
	anyPaused := slices.ContainsFunc(helpers, func(h *lease) bool { return h.device.preemptor() != nil })
	for _, h := range helpers {
		if anyPaused {
			h.stall.groupPausedFor += elapsed
		}
		// A helper that has not begun is assumed to be downloading the preprocessed values, for the predicted time.
		downloads := h.stall.pulses == 0 && h.stall.helperWait < l.job.valuesDownloadTime()
		// A coordinator waits for no helper while it is still making its own key, which a non-empty stage shows.
		loads := l.loading.stage == "" && h.loading.advancedWithin(p.s.config.Lease, p.s.now)
		if h.device.preemptor() != nil || downloads || loads {
			h.stall.helperWait += elapsed
		}
		l.stall.helperWait = max(l.stall.helperWait, h.stall.helperWait)
	}
}

// capStallTime sets a coordinator's step timer back, so that stepTime is at most stepTimeMax. Zero restarts the
// timer. The waits for helpers are subtracted from sinceLastStep and then cleared. It does nothing for a helper.
func (l *lease) capStallTime(stepTimeMax time.Duration) {
	if l.isHelper() {
		return
	}
	l.stall.sinceLastStep = min(l.stall.stepTime(), stepTimeMax)
	for _, m := range l.groupLeases() {
		m.stall.helperWait = 0
	}
}

// stepLimit returns the longest allowed time between two steps of a coordinator, including the time to wait for a lost
// helper. The limit doubles with each failure, in case the prediction is wrong.
func (p *groups) stepLimit(c *lease) time.Duration {
	return backoff(p.s.lateAfter(p.expectedStepTime(c))+stepLeasePeriods*p.s.config.Lease, c.job.groupState.failures+1, durationMax)
}

// soloStepLimit is how long helpers wait for the end of a solo step. Such a step waits for no lost helper, so the limit
// includes one lease period instead of stepLeasePeriods.
func (p *groups) soloStepLimit(c *lease) time.Duration {
	return backoff(p.s.lateAfter(c.stall.soloStepTime)+p.s.config.Lease, c.job.groupState.failures+1, durationMax)
}

// extendStepAfterHelperLoss gives a coordinator more time for the present step, because the other participants must
// repeat the work of a lost helper. The loss of a helper that joined during this step gives no more time, or else a
// series of new helpers could hide a hung coordinator.
func (p *groups) extendStepAfterHelperLoss(c, helper *lease) {
	joinedDuringStep := helper.grantedAt.After(c.grantedAt) && helper.grantedAt.After(c.stall.steppedAt)
	if !joinedDuringStep {
		c.capStallTime(stepLeasePeriods * p.s.config.Lease)
	}
}

// cancelHung cancels a part whose device hangs. The other members of its group may continue without it.
func (p *groups) cancelHung(l *lease, reason string) {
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
