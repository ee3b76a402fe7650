package scheduler

import (
	"slices"
	"time"
)

// A device can pause one job in order to prove another job first (preempt.go). The lease that runs during the pause is
// the preemptor. The paused lease remains the device's current lease, with the preemptor behind it in the queue.
//
// Pauses do not nest, so a device with a preemptor cannot be paused for a further job. That is a problem if the
// preemptor is long, and a job of the most urgent class, Consensus, arrives. preemption.preempt may then kill the
// preemptor, and uses this file to decide that. For example:
//
//	                                                              queue of the device
//	1. The device is a helper in the split proof of job A.        A
//	2. The helper is paused for job B, which takes minutes.       A (paused), B (preemptor)
//	3. The consensus job C arrives, and should not wait for B.    A (paused), B (preemptor)
//	4. B's lease is killed, and job B is queued again.            A, B (cancelled)
//	5. Once B's lease is gone, the helper is paused for C.        A (paused), C (preemptor)
//
// In step 5, the helper may instead be recalled, which removes it from A's proof. The kill loses B's work, so it needs
// both that B may be killed (killablePreemptor), and that step 5 can follow (yieldsAfterPreemptor).

// preemptor returns the lease for which the device's current lease is paused, or nil.
func (d *device) preemptor() *lease {
	if len(d.queue) < 2 {
		return nil
	}
	current := d.currentLease()
	if current == nil {
		return nil
	}
	// Skip the current lease: a preemptor that outlasts the paused lease becomes current, but isPreemptor stays true.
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
// overdue preemptor is assumed to need as long again as it is overdue. With a prediction of 60 s, the result is 15 s
// after 45 s, and 20 s after 80 s.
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
