package scheduler

import (
	"fmt"
	"time"
)

// This file limits the harm that a new device can do by overstating its speed. Until the voters (the Raft members) have
// verified and released a proof from a device, the device is untrusted: the scheduler knows only the speed that its
// worker claims. A device with an exaggerated speed would be chosen first for every job. Therefore:
//
//   - An untrusted device normally holds one lease (a grant of work), and no job waits for the device while it is busy.
//   - It normally loses a short part (its work for one job) when that is overdue and a trusted device could take it.
//   - A long part is hedged with a second attempt like any late part, and is cancelled only after its time limit.

// isTrusted reports whether the scheduler believes the device's speed, because a proof from the device has been
// released or because Config.TrustClaims is set.
func (s *Scheduler) isTrusted(d *device) bool { return d.verified || s.config.TrustClaims }

// queueDepthOf returns how many leases the device may hold. The device may exceed this number, for example when a part
// overtakes another part that still awaits its witness from the job's caller, or when a new leader adopts the parts
// that the device already has.
func (s *Scheduler) queueDepthOf(d *device) int {
	if s.isTrusted(d) {
		return s.config.QueueDepth
	}
	return 1
}

// cancelLateUntrusted cancels the overdue parts of untrusted devices and queues their jobs again, provided that a
// trusted device could take them.
func (s *Scheduler) cancelLateUntrusted() {
	for _, d := range s.devices {
		l := d.currentLease()
		if l == nil || !s.isUntrustedAndLate(l) {
			continue
		}
		reason := fmt.Sprintf("%s has run the job for %s, but %s was predicted, and the device has not made any proof yet", d.id, roundDuration(s.now.Sub(l.unblockedAt())), roundDuration(l.predicted))
		s.recordDecision(Decision{Kind: "lost", Job: l.job.ID, Device: d.id, Fence: l.fence, Reason: reason})
		l.job.blame.avoid(d)
		s.cancelLease(l, reason)
		s.backOffDevice(d)
		s.requeueIfNeeded(l.job, reason)
	}
}

func (s *Scheduler) isUntrustedAndLate(l *lease) bool {
	return !s.now.Before(s.untrustedDeadline(l)) && s.hasTrustedAlternative(l)
}

// untrustedDeadline returns the time at which an untrusted device loses its part. That is usually one lease period
// after the part became late, because an honest new device may still have to download its key.
//
// A tenant's own circuit may be far from its prediction on any device, and cancelling a long part wastes much work. The
// parts of such circuits, and long parts, therefore get their whole time limit, measured by the leader's clock.
//
// In both cases, the time for which the part waited for a shared GPU (blockedFor) does not count.
func (s *Scheduler) untrustedDeadline(l *lease) time.Time {
	if l.job.isRegistered() || l.isCostlyToRepeat() {
		return l.unblockedAt().Add(l.timeLimitWithDownload() + s.config.Lease)
	}
	return s.lateAt(l).Add(l.blockedFor + s.config.Lease)
}

// isCostlyToRepeat reports whether the part is predicted to be long, or had already run for long when this leader
// adopted it.
func (l *lease) isCostlyToRepeat() bool {
	return max(l.predicted, l.ranBeforeStart) > longPartThreshold
}

// hasTrustedAlternative reports whether the part is on an untrusted device, and a trusted device could take it over. A
// short part qualifies only if it is the job's only attempt. A long part qualifies even if it has a hedge, because the
// hedge's device may have overstated its speed too.
func (s *Scheduler) hasTrustedAlternative(l *lease) bool {
	if s.isTrusted(l.device) || l.isHelper() || l.job.isAttached() {
		return false
	}
	shortAndHedged := len(l.job.leases) != 1 && !l.isCostlyToRepeat()
	if shortAndHedged || l.job.checks.proofsWanted != 1 { // A job wants two proofs if they serve as a check.
		return false
	}
	for _, d := range s.devices {
		if s.isTrusted(d) && s.allows(forLater, l.job, d) && !l.job.blame.avoids(d) {
			return true
		}
	}
	return false
}

// lowerUntrustedRate is called when a lease is cancelled or expires. If an untrusted device has held the part for
// longer than predicted, its claimed rate is replaced as if the part had taken exactly that long. The device's next
// proof replaces this estimate with a measurement.
func (s *Scheduler) lowerUntrustedRate(l *lease) {
	d, ran := l.device, s.now.Sub(l.unblockedAt())
	overran := l.hasBegun() && ran > l.predicted
	if s.isTrusted(d) || l.isHelper() || !overran {
		return
	}
	d.setCellTime(l.job.rateIndex, float64(ran)/float64(l.job.Cells))
	d.rateOverridden = true
	s.rates.capacityStale = true
}
