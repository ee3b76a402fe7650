package scheduler

import (
	"slices"
	"time"
)

// A device can pause its work on one job in order to prove another job first (preempt.go). The lease that runs during
// the pause is the preemptor. The paused lease remains the device's current lease, and the preemptor is listed behind
// it in the device's queue. A device has at most one preemptor.
//
// This file finds a device's preemptor, and decides when it must in turn make way for an urgent job. For example:
//
//  1. A device works for job A as a helper: it assists in another device's proof.
//  2. The helper is paused for job B, which takes minutes. B's lease is the preemptor.
//  3. Job C arrives. It has the most urgent class, Consensus, and should not wait for B.
//  4. B's lease is killed, and B is queued again.
//  5. C gets the device: the helper is either paused again, or recalled (removed from A's proof).

// preemptor returns the lease for which the device's current lease is paused, or nil.
func (d *device) preemptor() *lease {
	if len(d.queue) < 2 {
		return nil
	}
	current := d.currentLease()
	if current == nil {
		return nil
	}
	// Skip the current lease: a former preemptor keeps its mark when the lease that it paused has ended.
	at := slices.IndexFunc(d.queue, func(l *lease) bool { return l.isPreemptor() && !l.isCancelled() && l != current })
	if at < 0 {
		return nil
	}
	return d.queue[at]
}

// PausedFor takes the fence (the identifier) of a preemptor's lease, and returns the fence of the lease that is paused
// for it. It returns false if the fence is not that of a device's present preemptor.
func (s *Scheduler) PausedFor(preemptor Fence) (Fence, bool) {
	l := s.leases[preemptor]
	if l == nil || l != l.device.preemptor() {
		return Fence{}, false
	}
	return l.device.currentLease().fence, true
}

// preemptorTimeLeft predicts how long the device's preemptor still takes, or returns 0 if there is no preemptor. An
// overdue preemptor is assumed to need as long again as it is overdue.
func (p *preemption) preemptorTimeLeft(d *device) time.Duration {
	l := d.preemptor()
	if l == nil {
		return 0
	}
	return (l.predictRunTime() - p.s.now.Sub(l.grantedAt)).Abs()
}

// killablePreemptor returns the device's preemptor if a consensus job should kill it rather than wait, and otherwise
// nil.
func (p *preemption) killablePreemptor(d *device) *lease {
	l := d.preemptor()
	if l == nil || l.job.Class == Consensus || p.preemptorTimeLeft(d) <= longPartThreshold {
		return nil
	}
	killedBefore := l.job.progressLost > 0 // A job that was killed again and again would starve.
	cannotRestart := l.job.caller.absent   // Its client would have to send the witness again, but is absent.
	if killedBefore || cannotRestart {
		return nil
	}
	return l
}

// yieldsAfterPreemptor reports whether the consensus job j could have the helper's device once the preemptor there is
// gone (step 5 above). It reads the queue directly, because device.preemptor would skip a cancelled preemptor.
func (p *preemption) yieldsAfterPreemptor(helper *lease, j *job) bool {
	d := helper.device
	onlyPreemptorFollows := len(d.queue) == 2 && d.queue[1].isPreemptor()
	if !onlyPreemptorFollows || !p.s.groups.wouldTakeDevice(j, d) {
		return false
	}
	pausePossible := helper.canPauseFor(j)
	if pausePossible && p.mayPause(helper) { // mayPause checks the helper's budget of paused time.
		return true
	}
	// Otherwise the helper must be recalled, so its group must manage without it.
	const urgent = true // j is a consensus job
	return p.s.groups.canFinishWithout(helper, urgent)
}

// killPreemptor cancels a preemptor and queues its job again (step 4 above). The consensus job j stays queued.
func (p *preemption) killPreemptor(j *job, preemptor *lease) {
	ran := p.s.now.Sub(preemptor.grantedAt)
	preemptor.job.progressLost += max(ran, killCostMin)
	p.countKill(j, preemptor, ran)
	p.s.cancelLease(preemptor, reasonPreempted)
	p.s.requeueIfNeeded(preemptor.job, reasonPreempted)
}
