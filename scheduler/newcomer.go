package scheduler

import (
	"fmt"
	"time"
)

// Until a proof of a device is released, its worker's word is all that is known of its speed.
// One that boasts is chosen first for every job; so it holds one part, nobody waits for it, and
// it loses a short part that others would have proved long ago. A long part is hedged like any late part, and is taken
// away only after its time limit.

// isTrusted tells whether the device's speed is more than its worker's word.
func (s *Scheduler) isTrusted(d *device) bool { return d.verified || s.config.TrustClaims }

// queueDepthOf is how many leases the device may hold. Attached parts may exceed it, up to Config.QueueDepth: another
// part may overtake an unfed one, and a new leader adopts all of them.
func (s *Scheduler) queueDepthOf(d *device) int {
	if s.isTrusted(d) {
		return s.config.QueueDepth
	}
	return 1
}

// cancelLateUntrusted takes late parts from devices that are not trusted, if one that is could have them.
// The first part of an honest newcomer may be late because its key is on the way: it has a
// lease's time beyond what makes others late.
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

// untrustedDeadline is when an untrusted device loses its part. A tenant's circuit may be far from its prediction on any
// device, and a long part has much to lose, so both get their whole time limit, by the leader's clock.
func (s *Scheduler) untrustedDeadline(l *lease) time.Time {
	if l.job.isRegistered() || l.isCostlyToRepeat() {
		return l.unblockedAt().Add(l.timeLimitWithDownload() + s.config.Lease)
	}
	return s.lateAt(l).Add(l.blockedFor + s.config.Lease)
}

// isCostlyToRepeat tells whether the part is predicted to be long, or was long when this leader adopted it.
func (l *lease) isCostlyToRepeat() bool {
	return max(l.predicted, l.ranBeforeStart) > longPartThreshold
}

// hasTrustedAlternative tells whether the part is with a device that is not trusted, and a trusted device could have it.
// A short part must be nowhere else. A long part may have a hedge, whose device may be lying too.
func (s *Scheduler) hasTrustedAlternative(l *lease) bool {
	if s.isTrusted(l.device) || l.isHelper() || l.job.isAttached() {
		return false
	}
	shortAndHedged := len(l.job.leases) != 1 && !l.isCostlyToRepeat()
	if shortAndHedged || l.job.checks.proofsWanted != 1 {
		return false
	}
	for _, d := range s.devices {
		if s.isTrusted(d) && s.allows(forLater, l.job, d) && !l.job.blame.avoids(d) {
			return true
		}
	}
	return false
}

// lowerUntrustedRate takes back what a worker says of the speed of a device that loses a part which it has
// had for longer than it should take. Its next proof says better.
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
