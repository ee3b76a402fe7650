package scheduler

import "time"

// The scheduler has no timers, and runs only when it is given an event. Some decisions, however, become due merely
// because time passes, such as ending an expired lease. After each event, the scheduler therefore finds the earliest
// such time, and emits the action WakeAt. Its owner then sends the event Tick at that time. This file only finds the
// time. The decisions are made by the code that runs after every event, including a Tick.
//
// For example, if a lease expires in 8 s and a device's backoff ends in 3 s, the scheduler asks for a Tick in 3 s. When
// it handles that Tick, it asks for the next in 5 s.
//
// A part is one device's work on a job. A group is a set of devices that share one proof.

// scheduleTick emits WakeAt for the earliest time at which a decision may become due. It emits nothing if there is no
// such time, or if a Tick is already requested for that time or earlier.
func (s *Scheduler) scheduleTick() {
	next := earliestWake{now: s.now}
	anyQueued := s.queuedCount() > 0
	if s.expiries.len() > 0 {
		next.consider(s.expiries.first().expiresAt, "a lease expires")
	}
	if s.attachments.callers.len() > 0 { // Some clients send their witness directly to a worker, and must stay present.
		next.consider(s.attachments.callers.first().caller.checkAt, "a caller may be absent")
	}
	if anyQueued {
		next.consider(s.holdOffUntil, "grants begin")
		next.consider(s.reconnectWaitDue, "a job stops waiting for its earlier worker")
	}
	// A job is stranded if no device can take it. It is then either still queued, or parked outside the queue. If such
	// jobs can time out, checkStranded must look for them regularly.
	mayBeStranded := anyQueued || s.parkedCount > 0
	strandedJobsTimeOut := s.config.DeviceWait > 0 || len(s.suspicion.jobs) > 0
	if mayBeStranded && strandedJobsTimeOut {
		next.consider(s.strandedCheckAt, "jobs may lack a device")
	}
	// An idle device can speed up a running part (see considerHelpWakes), but not before holdOffUntil. Until then, a new
	// leader grants nothing, so that the workers can report the parts that they still have.
	anyIdle := !s.now.Before(s.holdOffUntil) && s.anyIdle()
	for _, d := range s.devices {
		if anyQueued {
			next.consider(d.hold.expires, "a device is no longer held for a group")
		}
		if d.failures > 0 {
			next.consider(d.backoffUntil, "a device's pause after a failure ends")
		}
		if anyQueued {
			s.considerQueueWakes(&next, d)
		}
		// An untrusted device (see isTrusted) may have overstated its speed. If a trusted device could take its part
		// over, the part has a deadline of its own.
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

// considerHelpWakes considers the times at which an idle device may speed up the current part of d. It can join the
// proof if the part's group is open to further devices. It can also begin a second attempt at the job (see hedgeAt).
func (s *Scheduler) considerHelpWakes(next *earliestWake, d *device) {
	l := d.currentLease()
	if l == nil {
		return
	}
	if l.isInOpenGroup() && !l.isHelper() {
		next.consider(s.groups.joinableAt(l), "idle devices may join a proof")
	}
	// hedgeAt is costly, because it visits all devices. Its result is never before lateAt, so it can improve on next.at
	// only if lateAt does.
	isOnlyAttempt := len(l.job.leases) == 1
	if isOnlyAttempt && (next.at.IsZero() || s.lateAt(l).Before(next.at)) {
		next.consider(s.hedgeAt(l), "a part is late")
	}
}

// hedgeAt returns when a hedge, a second attempt on an idle device, becomes worthwhile for a part. The part must be
// late, and must have overrun its prediction by more than the best idle device needs for the whole job.
//
// For example, by default a part that is predicted to take 10 s is late 20.3 s after its start. If the idle device needs
// 4 s, the hedge is due then. If it needs 15 s, the hedge is due just after 25 s.
func (s *Scheduler) hedgeAt(l *lease) time.Time {
	at := s.lateAt(l)
	if d := s.bestHedgeDevice(l.job); d != nil {
		if worthwhileAt := l.start.Add(l.predicted + d.predictRunTime(l.job) + time.Millisecond); worthwhileAt.After(at) {
			at = worthwhileAt
		}
	}
	return at
}
