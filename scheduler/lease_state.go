package scheduler

import (
	"slices"
	"time"
)

// A lease lets a device run a part, which is that device's work on a job. Its state has four independent components.
// Only the methods in this file change them:
//
//   - roleKind is what the part does for its job.
//   - phase is whether the part has begun.
//   - revocation is whether the leader is taking the lease back.
//   - feedState is whether the worker has the witness, if the job's caller sends it.

// roleKind is what a part does for its job.
type roleKind uint8

const (
	asWhole       roleKind = iota // It makes the whole proof, perhaps as the only participant of a group that others may join.
	asPreemptor                   // It makes the whole proof at once, while the device's running part is paused.
	asCoordinator                 // It leads a group that has had helpers, or that resumes an earlier group.
	asHelper                      // It computes shards for a coordinator.
)

func (r *role) isPreemptor() bool   { return r.roleKind == asPreemptor }
func (r *role) isCoordinator() bool { return r.roleKind == asCoordinator }
func (r *role) isHelper() bool      { return r.roleKind == asHelper }
func (r *role) isSplit() bool       { return r.isCoordinator() || r.isHelper() }

// promoteToCoordinator makes the participant with rank 0 a coordinator, when its group gets helpers.
func (r *role) promoteToCoordinator() { r.roleKind = asCoordinator }

// setPreemptor switches a whole proof between asWhole and asPreemptor. It leaves a coordinator or helper unchanged.
func (r *role) setPreemptor(isPreemptor bool) {
	switch {
	case r.isSplit():
	case isPreemptor:
		r.roleKind = asPreemptor
	default:
		r.roleKind = asWhole
	}
}

// phase is how far a part has come on its device. The leader presumes that a part starts when it reaches the front of
// the device's queue, and heartbeats confirm or correct that:
//
//	phaseWaiting --presumeRunning--> phasePresumedRunning --confirmRunning--> phaseRunning
//
// markWaiting returns to phaseWaiting from either later phase. The lease's clock is valid only in those later phases.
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

// confirmRunning replaces the presumed start with the start from the first heartbeat that shows the part running.
func (l *lease) confirmRunning(start time.Time) {
	if l.phase == phasePresumedRunning {
		l.phase = phaseRunning
		l.startClock(start, l.predicted)
	}
}

// markWaiting corrects a part that was thought to be running, but that the worker lists as waiting.
func (l *lease) markWaiting() { l.phase = phaseWaiting }

// revocation is how far the leader has gone in taking a lease back. Heartbeats renew a lease only in notRevoked. A
// request to return the part is withdrawn if the part turns out to have begun (clearRevocation). Any state can change
// to cancelled, which is final.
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

// requestReturn records that the worker is asked to return an unstarted part. thief is the device that steals the part,
// or nil. The part takes a place in the thief's queue until clearThief is called.
func (l *lease) requestReturn(thief *device) {
	l.revocation = returnRequested
	l.thief = thief
	if thief != nil {
		thief.incoming = append(thief.incoming, l)
	}
}

// requestReturnFromLate records that the worker is asked to return an unstarted part, because its device is late.
func (l *lease) requestReturnFromLate() { l.revocation = returnRequestedLate }

// clearRevocation withdraws the request to return the part, which stays on its device.
func (l *lease) clearRevocation() {
	l.revocation = notRevoked
	l.clearThief()
}

// markCancelled moves the lease to its final state.
func (l *lease) markCancelled(reason string) {
	l.revocation = cancelled
	l.cancelReason = reason
	l.clearThief()
}

// feedState is how much of an attached job's witness the worker has. The witness of an attached job is not stored in
// the cluster. The job's caller feeds (sends) it to the worker that has the lease. The state only moves forward.
type feedState uint8

const (
	feedAwaited  feedState = iota // This is also the state of every lease of a job that is not attached.
	feedArriving                  // The worker has refused to give the part back, because the witness is arriving.
	feedComplete                  // The worker has the whole witness.
)

func (l *lease) isFed() bool { return l.feed == feedComplete }

// advanceFeed ignores a state that the feed has already passed.
func (l *lease) advanceFeed(to feedState) { l.feed = max(l.feed, to) }

// clearThief frees the place that the part has taken in its thief's queue, if it has a thief.
func (l *lease) clearThief() {
	if l.thief == nil {
		return
	}
	l.thief.incoming = slices.DeleteFunc(l.thief.incoming, func(x *lease) bool { return x == l })
	l.thief = nil
}
