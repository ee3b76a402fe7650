package scheduler

import (
	"fmt"
	"time"
)

// The scheduler prefers fast devices, but at first it knows only the speed that a device's worker claims. A new device
// with an exaggerated speed would be chosen first for every job, and would delay them all. A device is therefore
// untrusted until the cluster has verified and released one of its proofs. Until then:
//
//   - It normally gets one part (its work for one job) at a time, and no job waits for it while it is busy (queueDepthOf).
//   - It normally loses an overdue part if a trusted device could take that part (cancelLateUntrusted).
//   - If a part runs for longer than predicted and is then lost, the claimed speed is lowered (lowerUntrustedRate).
//
// A short part is cheap to repeat, so it is taken away soon. A long part, of more than longPartThreshold, gets its whole
// time limit (timelimit.go). Meanwhile it can get a parallel second attempt, a hedge, like any late part (hedge.go).
// For example, with the default Config and a built-in circuit:
//
//	predicted   late after   taken away after
//	1 s         2.3 s        12.3 s: late, plus Config.Lease
//	60 s        120.3 s      20 min 10 s: the time limit, unless progress extends it, plus Config.Lease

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

// untrustedDeadline returns the time at which an untrusted device loses its part. It includes a grace period of
// Config.Lease, because an honest new device may still have to download its key. Time in which the part waited for a
// shared GPU (blockedFor) does not count.
//
// A tenant's own (registered) circuit is treated like a long part, because it may be far from its prediction on any
// device.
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
	if shortAndHedged || l.job.checks.proofsWanted != 1 { // A job may be proved twice, to compare the results.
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
	ns := float64(ran) / float64(l.job.Cells)
	s.noteMeasurement(d, l.job.rateIndex, ns, ran)
	d.setCellTime(l.job.rateIndex, ns)
	d.rateOverridden = true
	s.rates.capacityStale = true
}
