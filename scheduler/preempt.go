package scheduler

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// Consensus jobs are the most urgent class, and should not wait while every device is busy with a long proof. Before
// the scheduler tries to place a consensus job that is first in its flow (see queue.go), it therefore calls preempt.
// Except for the jobs that it rules out, preempt may take a device from a long part (one device's work for a job) of
// another class. There are two ways:
//
//   - Pause. If possible, the long part is suspended and loses no work. It remains the device's current lease. The
//     consensus part is called its preemptor, and the worker lists it as waiting. The device needs the memory for both.
//   - Kill. A long part that cannot be paused (canPauseFor) is cancelled with the rest of its device's queue, and those
//     jobs are queued again. That loses work, so it is done only if the consensus job would wait for more than
//     longPartThreshold. A part is not killed merely because its budget for pauses is spent.
//
// Both ways have a budget, so that long jobs do not starve (mayPause, isKillable). For example, a 60 s part that is
// killed after 40 s may be killed again. If that happens after 50 s, its job has lost 90 s. That exceeds the 60 s of
// one attempt, so the third attempt is not killed.
//
// Two kinds of part have rules of their own:
//
//   - A helper assists the coordinator of a proof that is split over a group of devices. It can be paused for a job of
//     any class (helper_pause.go, mayPauseHelperFor). Its preemptor may thus be long and not urgent, and a consensus job may
//     kill that preemptor in turn (preemptor.go).
//   - The witness of an attached job is not stored in the cluster. Its client, the caller, sends ("feeds") the witness
//     straight to the worker, and must send it again after a kill.

const (
	// longPartThreshold is the time above which a part is long. No part is killed to save less waiting than this.
	longPartThreshold = 10 * time.Second
	// pauseAfter is the predicted wait of a consensus job above which a long part is paused for it.
	pauseAfter = 500 * time.Millisecond
	// The pauses of a part may total as long as it has run, and at least pauseBudgetMin.
	pauseBudgetMin = time.Minute
	// killCostMin is the least progress that a kill counts as, so that the number of kills is bounded too.
	killCostMin = time.Second
	// During a pause, 1/preemptorMargin of the device's memory stays free for the preemptor's separate process.
	preemptorMargin = 16
)

// preemption is the policy that pauses or kills long parts for consensus jobs. It owns job.progressLost, which stays
// below twice the length of an attempt.
type preemption struct{ s *Scheduler }

// longRunningLease returns the device's running part if that is long, is less urgent than consensus, and is not a
// helper. Otherwise it returns nil.
func (p *preemption) longRunningLease(d *device) *lease {
	l := d.currentLease()
	if l == nil || l.isHelper() || l.finished {
		return nil
	}
	if l.job.Class != Consensus && l.isLong(p.s.now) {
		return l
	}
	return nil
}

// canPauseFor reports whether the part can be paused, and its device has the memory to run the job meanwhile.
func (l *lease) canPauseFor(j *job) bool {
	// A preemptor is not paused in turn. It becomes the current lease if it outlasts the part that it paused.
	if l.isPreemptor() || l.job.blame.mustRunAlone {
		return false
	}
	if l.job.isAttached() && l.isSplit() {
		// A resumed group continues the work of a lost coordinator. Until this part runs, the device has the witness in
		// its former part, which the worker would kill in order to pause.
		pendingTakeover := l.group.resumed && !l.isRunning()
		if pendingTakeover {
			return false
		}
	}
	d := l.device
	bothFit := l.bytesWhilePausedFor(j) <= d.memoryBytes-d.memoryBytes/preemptorMargin
	return d.canPause && bothFit
}

// bytesWhilePausedFor returns the memory that the device needs for the paused part, for the job, and for the attached
// witnesses of its other parts.
func (l *lease) bytesWhilePausedFor(j *job) uint64 {
	d := l.device
	jobBytes, pausedBytes := j.bytesOn(d), l.job.bytesOn(d)
	// A member of an open group counts with the memory of its own share, or with what it is reported to hold.
	if l.isInOpenGroup() {
		pausedBytes = max(l.peakBytes, l.stall.residentBytes)
	}
	need := jobBytes + pausedBytes
	for _, other := range d.queue {
		if other != l {
			need += other.job.AttachedBytes
		}
	}
	return need
}

// totalRunTime estimates the time of the whole part. It is the prediction, capped by the time limit, or the time so far
// if that is longer.
func (l *lease) totalRunTime(now time.Time) time.Duration {
	return max(min(l.predicted, l.timeLimit), l.runTime(now))
}

// progressLostByKill returns the amount that a kill adds to job.progressLost. An attached job loses at least half of
// its time (rounded up), because the witness must be sent again.
func (l *lease) progressLostByKill(now time.Time) time.Duration {
	if l.job.isAttached() {
		return max(l.runTime(now), (l.totalRunTime(now)+1)/2)
	}
	return max(l.runTime(now), killCostMin)
}

// isKillable reports whether the part may be killed. That is allowed until its job has lost as much time as the part
// takes, so the job loses less than two whole attempts. An attached job is killed only while its caller is present to
// send the witness again.
func (l *lease) isKillable(now time.Time) bool {
	budgetSpent := l.job.progressLost >= l.totalRunTime(now)
	if budgetSpent || !l.job.caller.isPresent() {
		return false
	}
	// A kill cancels the device's whole queue, which therefore must not have another attached or consensus part.
	for _, other := range l.device.queue {
		if other == l || other.isCancelled() {
			continue
		}
		if other.job.isAttached() || other.job.Class == Consensus {
			return false
		}
	}
	return true
}

// mayPause reports whether the part has been paused for less than its limit.
func (p *preemption) mayPause(l *lease) bool {
	return l.pausedFor < max(pauseBudgetMin, l.runTime(p.s.now))
}

// mayPauseHelperFor reports whether a helper may be paused for the job. The alternative is a recall, which removes the
// helper from its group.
func (p *preemption) mayPauseHelperFor(helper *lease, j *job) bool {
	d := helper.device
	// The helper must be running, and must be the device's only lease. The queue must be able to hold a second.
	if helper != d.currentLease() || d.leaseCount() >= min(p.s.config.QueueDepth, 2) {
		return false
	}
	endsSoon := helper.remainingSinceStart(p.s.now) <= pauseAfter
	if endsSoon || !helper.canPauseFor(j) {
		return false
	}
	// A job that gets the device through a pause must prove alone, because no helper can join a preemptor. After a
	// recall it could get helpers of its own, which matters if it is long.
	forgoesHelpers := d.predictRunTime(j) > recruitTimeMin && p.s.groups.isJoinable(j, d) && p.s.groups.couldRecallFor(j, helper)
	if j.Class == Consensus && !j.isAttached() { // The same budget applies as for a long part.
		return !forgoesHelpers && p.mayPause(helper)
	}
	// For any other job, a brief pause is allowed, and a longer one must cost less than a recall.
	pause := d.predictRunTime(j) + j.feedTime()
	switch {
	case max(pause, helper.pausedFor) <= longPartThreshold:
		return true
	case pause > longPartThreshold && j.progressLost > 0:
		// A job that was killed before cannot be killed as a preemptor, so it could delay a consensus job for long.
		return false
	case forgoesHelpers && pause > helper.runTime(p.s.now): // The job has more to lose than the helper.
		return false
	}
	return p.s.groups.isPauseCheaperThanRecall(helper, pause)
}

// isPreemptible reports whether some consensus job might pre-empt the device's running part.
func (p *preemption) isPreemptible(d *device) bool {
	if p.killablePreemptor(d) != nil {
		return true
	}
	l := p.longRunningLease(d)
	if l == nil || d.preemptor() != nil {
		return false
	}
	pausable := d.canPause && p.mayPause(l)
	return pausable || l.isKillable(p.s.now)
}

// preempt pauses or kills a part for a consensus job, unless a device will be free soon enough. It reports whether the
// job has got a device and left the queue.
func (p *preemption) preempt(j *job) bool {
	// A job does not pre-empt if it must have a device to itself, is being proved twice, or must first be sent its
	// witness.
	if j.blame.mustRunAlone || j.checks.proofsWanted > 1 || j.isAttached() {
		return false
	}
	if !p.s.fairness.isWithinConsensusShare(j.tenant) || !p.s.groups.lacksOnlyDevices(j) {
		return false
	}
	options := p.findOptions(j)
	// Rather than pause a coordinator, let a helper give up its device. displaceHelpers arranges that later in this step.
	prefersHelper := options.helperYields && options.toPause != nil && options.toPause.isCoordinator()
	worthPausing := options.toPause != nil && options.certainWait > pauseAfter
	tooSoonToKill := min(options.certainWait, options.likelyWait) <= longPartThreshold
	switch {
	case worthPausing && !prefersHelper: // A pause loses no work, so it comes first.
		p.pauseFor(j, options.toPause)
	case options.helperYields || tooSoonToKill:
		return false
	case options.preemptorToKill != nil:
		p.killPreemptor(j, options.preemptorToKill)
		return false // The job stays queued, and can get that helper's device later.
	case options.toKill != nil:
		p.killFor(j, options.toKill)
	default:
		return false
	}
	p.s.dequeue(j)
	return true
}

// preemptionOptions has a consensus job's best victim of each kind, and its shortest waits without pre-emption.
type preemptionOptions struct {
	toPause         *lease // a long part that can be paused
	toKill          *lease // of the killable long parts that cannot be paused, the one that has run least
	preemptorToKill *lease // of the killable preemptors on helpers' devices, the latest
	helperYields    bool   // some helper can be paused or recalled for the job

	// certainWait is the shortest wait for a device that runs neither a long part nor a helper.
	certainWait time.Duration
	// likelyWait is the shortest wait for the end of a long part or of a preemptor, which is harder to predict.
	likelyWait time.Duration
}

// findOptions collects what the devices offer to a consensus job.
func (p *preemption) findOptions(j *job) preemptionOptions {
	options := preemptionOptions{certainWait: durationMax, likelyWait: durationMax}
	feasible := p.s.filter(j, forPreempt)
	for _, d := range p.s.devices {
		if !feasible.allows(d) {
			continue
		}
		long := p.longRunningLease(d)
		wait := max(p.s.freeAt(d).Sub(p.s.now), p.s.waitForGPU(d, j))
		current := d.currentLease()
		switch {
		case current != nil && current.isHelper():
			p.considerHelper(&options, j, current)
		case long != nil:
			p.considerLongPart(&options, j, long)
			options.likelyWait = min(options.likelyWait, long.timeLeft(p.s.now))
		case p.s.groups.admitsDespiteHold(d, j):
			options.certainWait = min(options.certainWait, wait)
		}
	}
	return options
}

// considerHelper adds to options what a helper's device offers to the job.
func (p *preemption) considerHelper(options *preemptionOptions, j *job, helper *lease) {
	options.helperYields = options.helperYields || p.mayPauseHelperFor(helper, j) || p.s.groups.couldRecallFor(j, helper)
	if !p.yieldsAfterPreemptor(helper, j) {
		return
	}
	killable := p.killablePreemptor(helper.device)
	switch {
	case killable == nil:
		options.likelyWait = min(options.likelyWait, p.preemptorTimeLeft(helper.device))
	case options.preemptorToKill == nil || killable.grantedAt.After(options.preemptorToKill.grantedAt):
		options.preemptorToKill = killable
	}
}

// considerLongPart records a long part in options if it is the best so far to pause or to kill for the job. If the part
// is already paused, it records the wait for its preemptor.
func (p *preemption) considerLongPart(options *preemptionOptions, j *job, long *lease) {
	d := long.device
	if preemptor := d.preemptor(); preemptor != nil {
		options.likelyWait = min(options.likelyWait, preemptor.predictRunTime())
		return
	}
	if d.leaseCount() >= p.s.config.QueueDepth { // The device cannot take another lease.
		return
	}
	awaitsWorker := p.s.deferForEarlierWorker(j, d)
	if awaitsWorker { // A worker that is still proving this job may reconnect.
		return
	}
	if long.canPauseFor(j) {
		if p.mayPause(long) && (options.toPause == nil || long.isBetterToPause(options.toPause, j)) {
			options.toPause = long
		}
		return
	}
	if long.isKillable(p.s.now) && (options.toKill == nil || long.runTime(p.s.now) < options.toKill.runTime(p.s.now)) {
		options.toKill = long
	}
}

// isBetterToPause reports whether l should be paused for the job rather than other. It prefers the part whose job has
// fewer helpers, and then the device that proves the job faster.
func (l *lease) isBetterToPause(other *lease, j *job) bool {
	return cmp.Or(
		len(l.job.groupState.helpers)-len(other.job.groupState.helpers),
		cmp.Compare(l.device.predictRunTime(j), other.device.predictRunTime(j)),
	) < 0
}

// pauseFor pauses a part, and grants its device to the job. The caller must dequeue the job.
func (p *preemption) pauseFor(j *job, paused *lease) {
	d := paused.device
	p.s.fairness.recordGrant(j)
	p.s.counters.Pauses++
	l := p.s.createLease(j, d, role{})
	l.setPreemptor(true)
	l.displacedJob = paused.job.ID
	// The preemptor runs at once, so it belongs directly behind the paused part.
	d.queue = slices.DeleteFunc(d.queue, func(x *lease) bool { return x == l })
	d.queue = slices.Insert(d.queue, slices.Index(d.queue, paused)+1, l)
	p.s.recordQueueWait(j, p.s.now)
	p.s.emit(p.s.recordAttempt(l, "pause", fmt.Sprintf("%s: %s is paused for this job", jobKind(j.RateKey, j.Class), OtherJob)))
}

const reasonPreempted = "pre-empted by a consensus job"

// countKill records that a part is killed for a consensus job, and charges the lost time to that job's tenant.
func (p *preemption) countKill(j *job, victim *lease, ran time.Duration) {
	p.s.counters.Preemptions++
	reason := fmt.Sprintf("%s after %s", reasonPreempted, roundDuration(ran))
	p.s.recordDecision(Decision{Kind: "preempt", Job: victim.job.ID, Device: victim.device.id, Fence: victim.fence, Reason: reason})
	p.s.fairness.transferKillCost(victim, j)
}

// killFor cancels a long part, and grants the consensus job its device.
func (p *preemption) killFor(j *job, victim *lease) {
	d := victim.device
	p.s.fairness.recordGrant(j)
	victim.job.progressLost += victim.progressLostByKill(p.s.now)
	p.countKill(j, victim, victim.runTime(p.s.now))
	for _, l := range slices.Backward(slices.Clone(d.queue)) { // The worker must not begin the next part instead.
		if !l.isCancelled() {
			p.s.cancelLease(l, reasonPreempted)
			p.s.requeueIfNeeded(l.job, reasonPreempted)
		}
	}
	l := p.s.groups.createSoloLease(j, d)
	l.displacedJob = victim.job.ID
	p.s.emit(p.s.recordAttempt(l, "grant", "consensus: "+OtherJob+" was stopped for this job"))
}

// revokeDelayedConsensus takes back an overdue preemptor, and the consensus parts that a long part holds up.
func (p *preemption) revokeDelayedConsensus(d *device) {
	p.cancelPreemptorIfOverdue(d)
	p.revokeConsensusBehindLongPart(d)
}

// cancelPreemptorIfOverdue cancels the device's preemptor if it takes far too long. Nothing else would help its job,
// because a preemptor never gets a hedge (a second, parallel attempt).
func (p *preemption) cancelPreemptorIfOverdue(d *device) {
	l := d.preemptor()
	if l == nil {
		return
	}
	// Allow longPartThreshold and the download of the preprocessed values before any time counts.
	elapsed := p.s.now.Sub(l.grantedAt) - longPartThreshold - l.job.valuesDownloadTime()
	late := elapsed > p.s.lateAfter(l.predictRunTime())
	// A preemptor that is merely late is cancelled only if another worker could try the job.
	if elapsed > l.timeLimit || (late && p.s.hasUntriedWorker(l.job)) {
		reason := fmt.Sprintf("%s has not finished the job in %s", d.id, roundDuration(p.s.now.Sub(l.grantedAt)))
		p.s.recordDecision(Decision{Kind: "lost", Job: l.job.ID, Device: d.id, Fence: l.fence, Reason: reason})
		l.job.blame.avoid(d)
		p.s.cancelLease(l, reason)
		p.s.backOffDevice(d)
		p.s.requeueIfNeeded(l.job, reason)
	}
}

// revokeConsensusBehindLongPart takes back the consensus parts that wait behind a long part. They were granted in
// advance, when the long part seemed about to end.
func (p *preemption) revokeConsensusBehindLongPart(d *device) {
	if head := p.longRunningLease(d); head == nil || head.remainingSinceStart(p.s.now) <= p.s.config.AheadTime {
		return
	}
	for _, l := range d.queue {
		if l.job.Class == Consensus && l.isMovable() && !l.isBeingRevoked() {
			const reason = "a long job holds up this consensus job"
			p.s.recordDecision(Decision{Kind: "move", Job: l.job.ID, Device: d.id, Fence: l.fence, Reason: reason})
			p.s.revokeIfUnstarted(l, nil, reason)
		}
	}
}
