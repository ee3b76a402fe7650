package scheduler

import (
	"slices"
	"time"
)

// The life cycle of a lease has four independent states. Only the methods in this file change them.

// roleKind is what a part does for its job.
type roleKind uint8

const (
	asWhole       roleKind = iota // It makes the whole proof, perhaps as the only seat of an open group.
	asPreemptor                   // It makes the whole proof at once, while the device's running part is paused.
	asCoordinator                 // It leads a group that has had helpers.
	asHelper
)

func (r *role) isPreemptor() bool   { return r.roleKind == asPreemptor }
func (r *role) isCoordinator() bool { return r.roleKind == asCoordinator }
func (r *role) isHelper() bool      { return r.roleKind == asHelper }
func (r *role) isSplit() bool       { return r.isCoordinator() || r.isHelper() }

// promoteToCoordinator makes the first seat of a group its coordinator.
func (r *role) promoteToCoordinator() { r.roleKind = asCoordinator }

// setPreemptor says whether a whole proof is a guest. A member of a group is never a guest.
func (r *role) setPreemptor(isPreemptor bool) {
	switch {
	case r.isSplit():
	case isPreemptor:
		r.roleKind = asPreemptor
	default:
		r.roleKind = asWhole
	}
}

// phase is how far a part has come on its device.
type phase uint8

const (
	phaseWaiting         phase = iota
	phasePresumedRunning       // It is first in its device's queue, so it should be running.
	phaseRunning               // The worker has said that it runs.
)

func (l *lease) hasBegun() bool  { return l.phase != phaseWaiting }
func (l *lease) isRunning() bool { return l.phase == phaseRunning }

// presumeRunning starts the clock of a waiting part.
func (l *lease) presumeRunning(start time.Time) {
	l.phase = phasePresumedRunning
	l.startClock(start, l.predictRunTime())
}

// confirmRunning takes the start of a begun part from the first heartbeat that shows it running.
func (l *lease) confirmRunning(start time.Time) {
	if l.phase == phasePresumedRunning {
		l.phase = phaseRunning
		l.startClock(start, l.predicted)
	}
}

// markWaiting corrects a part that was taken for running too early.
func (l *lease) markWaiting() { l.phase = phaseWaiting }

// revocation is how far the leader has taken a lease back.
type revocation uint8

const (
	notRevoked          revocation = iota
	returnRequested                // The worker is to give the part up, unless it has begun.
	returnRequestedLate            // The same, because the device is late. Any other device may get the job.
	cancelled                      // The job no longer counts on it. It keeps its place until the worker has dropped it.
)

func (l *lease) isBeingRevoked() bool  { return l.revocation == returnRequested || l.isRevokedAsLate() }
func (l *lease) isRevokedAsLate() bool { return l.revocation == returnRequestedLate }
func (l *lease) isCancelled() bool     { return l.revocation == cancelled }

// requestReturn begins to take an unstarted part back. The thief may be nil.
func (l *lease) requestReturn(thief *device) {
	l.revocation = returnRequested
	l.thief = thief
	if thief != nil {
		thief.incoming = append(thief.incoming, l)
	}
}

// requestReturnFromLate begins to take an unstarted part from a late device.
func (l *lease) requestReturnFromLate() { l.revocation = returnRequestedLate }

// clearRevocation leaves a part that was asked back on its device.
func (l *lease) clearRevocation() {
	l.revocation = notRevoked
	l.clearThief()
}

// markCancelled is the last transition.
func (l *lease) markCancelled(reason string) {
	l.revocation = cancelled
	l.cancelReason = reason
	l.clearThief()
}

// feedState is how much of an attached job's witness the worker has.
type feedState uint8

const (
	feedAwaited  feedState = iota // This is also the state of every lease of a stored job.
	feedArriving                  // The worker has refused to give the part back, because the witness is arriving.
	feedComplete
)

func (l *lease) isFed() bool { return l.feed == feedComplete }

// advanceFeed ignores a state that the feed has already passed.
func (l *lease) advanceFeed(to feedState) { l.feed = max(l.feed, to) }

func (l *lease) clearThief() {
	if l.thief == nil {
		return
	}
	l.thief.incoming = slices.DeleteFunc(l.thief.incoming, func(x *lease) bool { return x == l })
	l.thief = nil
}
