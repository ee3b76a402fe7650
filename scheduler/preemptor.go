package scheduler

import (
	"slices"
	"time"
)

// A device has at most one guest, and a helper's guest may take minutes. A consensus job that would wait for such a
// guest therefore kills it. The helper makes way for the consensus job once the worker has dropped the guest.

// preemptor is the part for which the device's running part is paused, or nil.
func (d *device) preemptor() *lease {
	if len(d.queue) < 2 {
		return nil
	}
	head := d.currentLease()
	if head == nil {
		return nil
	}
	at := slices.IndexFunc(d.queue, func(l *lease) bool { return l.isPreemptor() && !l.isCancelled() && l != head })
	if at < 0 {
		return nil
	}
	return d.queue[at]
}

// PausedFor returns the lease that is paused while a guest's lease lasts. It returns false for a lease that is no guest.
func (s *Scheduler) PausedFor(preemptor Fence) (Fence, bool) {
	l := s.leases[preemptor]
	if l == nil || l != l.device.preemptor() {
		return Fence{}, false
	}
	return l.device.currentLease().fence, true
}

// preemptorTimeLeft predicts how long the device's guest still takes. It is 0 if there is no guest.
func (p *preemption) preemptorTimeLeft(d *device) time.Duration {
	l := d.preemptor()
	if l == nil {
		return 0
	}
	return (l.predictRunTime() - p.s.now.Sub(l.grantedAt)).Abs()
}

// killablePreemptor returns the device's guest if a consensus job should not wait for it, and otherwise nil. Only a job that has
// never been killed qualifies, so no guest starves.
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

// yieldsAfterPreemptor reports whether only a guest, which may be cancelled, keeps a helper from making way for a consensus job.
func (p *preemption) yieldsAfterPreemptor(helper *lease, j *job) bool {
	d := helper.device
	if len(d.queue) != 2 || !d.queue[1].isPreemptor() || !p.s.groups.wouldTakeDevice(j, d) {
		return false
	}
	return helper.canPauseFor(j) && p.mayPause(helper) || p.s.groups.canFinishWithout(helper, true)
}

// killPreemptor cancels a guest for a consensus job, which stays queued.
func (p *preemption) killPreemptor(j *job, preemptor *lease) {
	ran := p.s.now.Sub(preemptor.grantedAt)
	preemptor.job.progressLost += max(ran, killCostMin)
	p.countKill(j, preemptor, ran)
	p.s.cancelLease(preemptor, reasonPreempted)
	p.s.requeueIfNeeded(preemptor.job, reasonPreempted)
}
