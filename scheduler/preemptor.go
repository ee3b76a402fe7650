package scheduler

import (
	"slices"
	"time"
)

// A preemptor is a part (one device's work for a job) that runs while the device's current part is paused; see
// preempt.go. A device has at most one preemptor.
//
// A helper (a device that assists in another device's proof) can be paused for a job of any class, so its preemptor may
// take minutes. A job of the most urgent class, Consensus, may kill such a preemptor instead of waiting. Once the worker
// has dropped the preemptor, the helper is paused for the consensus job, or recalled, which removes it from its proof.

// preemptor returns the lease for which the device's running part is paused, or nil.
func (d *device) preemptor() *lease {
	if len(d.queue) < 2 {
		return nil
	}
	head := d.currentLease()
	if head == nil {
		return nil
	}
	// The head is itself marked as a preemptor if it has outlasted the part that it paused.
	at := slices.IndexFunc(d.queue, func(l *lease) bool { return l.isPreemptor() && !l.isCancelled() && l != head })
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
// nil. Only a job that has never been killed qualifies, so no preemptor starves. A job is also spared if its
// client (the caller) would have to send the witness again, but is absent.
func (p *preemption) killablePreemptor(d *device) *lease {
	l := d.preemptor()
	if l == nil || l.job.Class == Consensus || p.preemptorTimeLeft(d) <= longPartThreshold {
		return nil
	}
	if l.job.progressLost > 0 || l.job.caller.absent {
		return nil
	}
	return l
}

// yieldsAfterPreemptor reports whether the helper could be paused or recalled for a consensus job once its present
// preemptor is gone. That preemptor may already be cancelled.
func (p *preemption) yieldsAfterPreemptor(helper *lease, j *job) bool {
	d := helper.device
	if len(d.queue) != 2 || !d.queue[1].isPreemptor() || !p.s.groups.wouldTakeDevice(j, d) {
		return false
	}
	return helper.canPauseFor(j) && p.mayPause(helper) || p.s.groups.canFinishWithout(helper, true)
}

// killPreemptor cancels a preemptor for the consensus job j, which stays queued.
func (p *preemption) killPreemptor(j *job, preemptor *lease) {
	ran := p.s.now.Sub(preemptor.grantedAt)
	preemptor.job.progressLost += max(ran, killCostMin)
	p.countKill(j, preemptor, ran)
	p.s.cancelLease(preemptor, reasonPreempted)
	p.s.requeueIfNeeded(preemptor.job, reasonPreempted)
}
