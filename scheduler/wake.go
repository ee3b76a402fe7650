package scheduler

import "time"

// scheduleTick emits WakeAt for the next time at which the scheduler must act even if no event arrives, for example
// because a lease expires, a backoff ends, or a part (a device's work for a job) becomes late while another device is
// idle. The scheduler has no timers, so its owner sends a Tick at that time.
//
// It emits nothing if a Tick is already requested for that time or earlier.
func (s *Scheduler) scheduleTick() {
	next := earliestWake{now: s.now}
	waiting := s.queuedCount() > 0
	if s.expiries.len() > 0 {
		next.consider(s.expiries.first().expiresAt, "a lease expires")
	}
	if s.attachments.callers.len() > 0 {
		next.consider(s.attachments.callers.first().caller.checkAt, "a caller may be absent")
	}
	if waiting {
		next.consider(s.holdOffUntil, "grants begin")
		next.consider(s.reconnectWaitDue, "a job stops waiting for its earlier worker")
	}
	// A job is stranded if no device can take it. It is then either still queued, or parked outside the queue.
	mayBeStranded := waiting || s.parkedCount > 0
	strandedJobsTimeOut := s.config.DeviceWait > 0 || len(s.suspicion.jobs) > 0
	if mayBeStranded && strandedJobsTimeOut {
		next.consider(s.strandedCheckAt, "jobs may lack a device")
	}
	// Joining a running proof as a helper needs an idle device, and so does a hedge (see hedgeAt). Nothing is granted
	// before holdOffUntil.
	anyIdle := !s.now.Before(s.holdOffUntil) && s.anyIdle()
	for _, d := range s.devices {
		if waiting {
			next.consider(d.hold.expires, "a device is no longer held for a group")
		}
		if d.failures > 0 {
			next.consider(d.backoffUntil, "a device's pause after a failure ends")
		}
		if waiting {
			s.considerQueueWakes(&next, d)
		}
		// An untrusted device may have overstated its speed, so its part has a deadline of its own.
		if l := d.currentLease(); l != nil && s.hasTrustedAlternative(l) {
			next.consider(s.untrustedDeadline(l), "a new device is late")
		}
		if anyIdle {
			s.considerHelpWakes(&next, d)
		}
	}
	alreadyRequested := s.wakeAt.After(s.now) && !next.at.Before(s.wakeAt)
	if next.at.IsZero() || alreadyRequested {
		return
	}
	s.wakeAt = next.at
	s.emit(WakeAt{At: next.at, Reason: next.reason})
}

// earliestWake finds the earliest of several times that lie after now.
type earliestWake struct {
	now    time.Time
	at     time.Time // zero until such a time is found
	reason string
}

func (w *earliestWake) consider(t time.Time, reason string) {
	if t.After(w.now) && (w.at.IsZero() || t.Before(w.at)) {
		w.at, w.reason = t, reason
	}
}

// considerQueueWakes considers the times at which a device's queue may have to change while jobs are waiting.
func (s *Scheduler) considerQueueWakes(next *earliestWake, d *device) {
	// A busy device gets its next part AheadTime before it is predicted to be free.
	if len(d.queue) > 0 && len(d.queue) < s.queueDepthOf(d) {
		next.consider(s.freeAt(d).Add(-s.config.AheadTime), "a device will soon be free")
	}
	// The parts that wait behind a late part may have to move to another device.
	if len(d.queue) > 1 {
		if head := d.currentLease(); head != nil {
			next.consider(s.lateAt(head), "a part is late")
		}
	}
}

// considerHelpWakes considers the times at which idle devices may join or hedge the current part of d.
func (s *Scheduler) considerHelpWakes(next *earliestWake, d *device) {
	l := d.currentLease()
	if l == nil {
		return
	}
	if l.isInOpenGroup() && !l.isHelper() {
		next.consider(s.groups.joinableAt(l), "idle devices may join a proof")
	}
	// hedgeAt visits all devices, and is never earlier than lateAt, so it is skipped if lateAt is too late.
	isOnlyAttempt := len(l.job.leases) == 1
	if isOnlyAttempt && (next.at.IsZero() || s.lateAt(l).Before(next.at)) {
		next.consider(s.hedgeAt(l), "a part is late")
	}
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
