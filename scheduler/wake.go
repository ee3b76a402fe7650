package scheduler

import "time"

// scheduleTick emits WakeAt for the next time at which the scheduler must act even if no event arrives, for example
// because a lease expires, a backoff ends, or a part (a device's work for a job) becomes late while another device is
// idle. The scheduler has no timers, so its owner sends a Tick at that time.
//
// It emits nothing if a Tick is already requested for that time or earlier.
func (s *Scheduler) scheduleTick() {
	var at time.Time
	var reason string
	considerWake := func(t time.Time, why string) {
		if t.After(s.now) && (at.IsZero() || t.Before(at)) {
			at, reason = t, why
		}
	}
	waiting := s.queuedCount() > 0
	if s.expiries.len() > 0 {
		considerWake(s.expiries.first().expiresAt, "a lease expires")
	}
	if s.attachments.callers.len() > 0 {
		considerWake(s.attachments.callers.first().caller.checkAt, "a caller may be absent")
	}
	if waiting {
		considerWake(s.holdOffUntil, "grants begin")
		considerWake(s.reconnectWaitDue, "a job stops waiting for its earlier worker")
	}
	// A job is stranded if no device can take it. It is then either still queued, or parked outside the queue.
	mayBeStranded := waiting || s.parkedCount > 0
	strandedJobsTimeOut := s.config.DeviceWait > 0 || len(s.suspicion.jobs) > 0
	if mayBeStranded && strandedJobsTimeOut {
		considerWake(s.strandedCheckAt, "jobs may lack a device")
	}
	// Joining a running proof as a helper needs an idle device, and so does a hedge (see hedgeAt). Nothing is granted
	// before holdOffUntil.
	idle := !s.now.Before(s.holdOffUntil) && s.anyIdle()
	for _, d := range s.devices {
		if waiting {
			considerWake(d.hold.expires, "a device is no longer held for a group")
		}
		if d.failures > 0 {
			considerWake(d.backoffUntil, "a device's pause after a failure ends")
		}
		// A busy device gets its next part AheadTime before it is predicted to be free.
		if waiting && len(d.queue) > 0 && len(d.queue) < s.queueDepthOf(d) {
			considerWake(s.freeAt(d).Add(-s.config.AheadTime), "a device will soon be free")
		}
		// The parts that wait behind a late part may have to move to another device.
		if waiting && len(d.queue) > 1 {
			if head := d.currentLease(); head != nil {
				considerWake(s.lateAt(head), "a part is late")
			}
		}
		// An untrusted device may have overstated its speed, so its part has a deadline of its own.
		if l := d.currentLease(); l != nil && s.hasTrustedAlternative(l) {
			considerWake(s.untrustedDeadline(l), "a new device is late")
		}
		if idle {
			if l := d.currentLease(); l != nil && l.isInOpenGroup() && !l.isHelper() {
				considerWake(s.groups.joinableAt(l), "idle devices may join a proof")
			}
			// hedgeAt visits all devices, and is never earlier than lateAt, so it is skipped if lateAt is too late.
			l := d.currentLease()
			isOnlyAttempt := l != nil && len(l.job.leases) == 1
			if isOnlyAttempt && (at.IsZero() || s.lateAt(l).Before(at)) {
				considerWake(s.hedgeAt(l), "a part is late")
			}
		}
	}
	alreadyRequested := s.wakeAt.After(s.now) && !at.Before(s.wakeAt)
	if at.IsZero() || alreadyRequested {
		return
	}
	s.wakeAt = at
	s.emit(WakeAt{At: at, Reason: reason})
}

// hedgeAt returns when a hedge, a second attempt on an idle device, becomes worthwhile for a part. The part must be
// late, and must have overrun its prediction by more than the best idle device needs for the whole job.
func (s *Scheduler) hedgeAt(l *lease) time.Time {
	at := s.lateAt(l)
	if d := s.bestHedgeDevice(l.job); d != nil {
		if worth := l.start.Add(l.predicted + d.predictRunTime(l.job) + time.Millisecond); worth.After(at) {
			at = worth
		}
	}
	return at
}
