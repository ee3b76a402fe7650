package scheduler

import (
	"slices"
	"time"
)

// The life cycle of a lease has four independent states. Only the methods in this file change them.

// function is what a part does for its job.
type function uint8

const (
	asWhole       function = iota // It makes the whole proof, perhaps as the only seat of an open group.
	asPreemptor                   // It makes the whole proof at once, while the device's running part is paused.
	asCoordinator                 // It leads a group that has had helpers.
	asHelper
)

func (r *role) preempts() bool    { return r.function == asPreemptor }
func (r *role) coordinates() bool { return r.function == asCoordinator }
func (r *role) helps() bool       { return r.function == asHelper }
func (r *role) split() bool       { return r.coordinates() || r.helps() }

// promote makes the first seat of a group its coordinator.
func (r *role) promote() { r.function = asCoordinator }

// setPreemptor says whether a whole proof is a guest. A member of a group is never a guest.
func (r *role) setPreemptor(isPreemptor bool) {
	switch {
	case r.split():
	case isPreemptor:
		r.function = asPreemptor
	default:
		r.function = asWhole
	}
}

// phase is how far a part has come on its device.
type phase uint8

const (
	phaseWaiting  phase = iota
	phasePresumed       // It is first in its device's queue, so it should be running.
	phaseRunning        // The worker has said that it runs.
)

func (l *lease) begun() bool   { return l.phase != phaseWaiting }
func (l *lease) running() bool { return l.phase == phaseRunning }

// presumeRunning starts the clock of a waiting part.
func (l *lease) presumeRunning(start time.Time) {
	l.phase = phasePresumed
	l.startClock(start, l.predict())
}

// confirmRunning takes the start of a begun part from the first heartbeat that shows it running.
func (l *lease) confirmRunning(start time.Time) {
	if l.phase == phasePresumed {
		l.phase = phaseRunning
		l.startClock(start, l.predicted)
	}
}

// stillWaits corrects a part that was taken for running too early.
func (l *lease) stillWaits() { l.phase = phaseWaiting }

// revocation is how far the leader has taken a lease back.
type revocation uint8

const (
	notRevoked revocation = iota
	askedBack             // The worker is to give the part up, unless it has begun.
	askedLate             // The same, because the device is late. Any other device may get the job.
	cancelled             // The job no longer counts on it. It keeps its place until the worker has dropped it.
)

func (l *lease) revoking() bool { return l.revocation == askedBack || l.relieved() }
func (l *lease) relieved() bool { return l.revocation == askedLate }
func (l *lease) over() bool     { return l.revocation == cancelled }

// requestReturn begins to take an unstarted part back. The thief may be nil.
func (l *lease) requestReturn(thief *device) {
	l.revocation = askedBack
	l.thief = thief
	if thief != nil {
		thief.incoming = append(thief.incoming, l)
	}
}

// requestReturnFromLate begins to take an unstarted part from a late device.
func (l *lease) requestReturnFromLate() { l.revocation = askedLate }

// stay leaves a part that was asked back on its device.
func (l *lease) stay() {
	l.revocation = notRevoked
	l.forgetThief()
}

// markCancelled is the last transition.
func (l *lease) markCancelled(reason string) {
	l.revocation = cancelled
	l.overReason = reason
	l.forgetThief()
}

// feedState is how much of an attached job's witness the worker has.
type feedState uint8

const (
	feedAwaited  feedState = iota // This is also the state of every lease of a stored job.
	feedArriving                  // The worker has refused to give the part back, because the witness is arriving.
	feedComplete
)

func (l *lease) fed() bool { return l.feed == feedComplete }

// advanceFeed ignores a state that the feed has already passed.
func (l *lease) advanceFeed(to feedState) { l.feed = max(l.feed, to) }

func (l *lease) forgetThief() {
	if l.thief == nil {
		return
	}
	l.thief.incoming = slices.DeleteFunc(l.thief.incoming, func(x *lease) bool { return x == l })
	l.thief = nil
}
