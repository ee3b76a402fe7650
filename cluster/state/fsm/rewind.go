package fsm

import (
	"slices"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
)

// The state's clock follows the timestamps of commands, and normally only advances (clock.go). After a majority of the
// voters has run with clocks that were ahead, it therefore stays in the future. The Rewind command sets it back, and
// adjusts the deadlines that were computed from the wrong time.

// maxAheadMS is how far the state's clock may be ahead of the leader's before it is set back.
// New join tokens last ten minutes by default, and must not be expired when they are created.
const maxAheadMS = int64(time.Minute / time.Millisecond)

// ClockAheadBy returns how far the state's clock is ahead of a node's clock, or zero if that is at most maxAheadMS.
func (s *State) ClockAheadBy(nowMS int64) time.Duration {
	if s.nowMS-nowMS <= maxAheadMS {
		return 0
	}
	// The cap of 2^43 ms keeps the Duration from overflowing.
	return time.Duration(min(s.nowMS-nowMS, 1<<43)) * time.Millisecond
}

// latestMS returns the latest time that the clock has shown. No job has a later date.
func (s *State) latestMS() int64 { return max(s.nowMS, s.clockPeakMS) }

// Rewind sets the state's clock back to the command's time. Voters acknowledge the command only if their own clocks
// agree (CheckRewind).
//
// A period that began after that time, such as a token's lifetime, keeps its remaining duration, and a grace period
// that is over stays over. Jobs keep their dates, because if the voters' clocks are in fact behind, an earlier date
// would end the retention of a proof too soon.
type Rewind struct{ Header }

func (*Rewind) kind() kind { return kindRewind }

func (*Rewind) serialize(*wire.Coder) {}

func (c *Rewind) apply(t *transition) *fault.Error {
	r := clockRewind{transition: t, toMS: max(c.NowMS, 1)}
	if r.toMS >= t.nowMS {
		return nil
	}
	r.rewindTokens()
	r.rewindKeys()
	r.rewindIntakes()
	r.rewindRequests()
	r.rewindCircuits()
	r.rewindJobDeadlines()
	t.clockPeakMS = t.latestMS()
	t.nowMS, t.jump = r.toMS, clockJump{}
	t.usageMergedDay = 0 // New records may be old already when the clock returns to that day.
	return nil
}

// clockRewind is a transition that sets the clock back from nowMS to toMS. Its methods replace records and never modify
// them, because snapshots in progress share the records. Each record is treated independently, so the order of the maps
// does not matter.
type clockRewind struct {
	*transition
	toMS int64
}

// shiftDeadline moves a deadline back so that the same time remains. It never makes a deadline later. For example, when
// the clock goes back from 100 to 40:
//
//	130 becomes 70   (30 still remain)
//	 90 becomes 40   (it had passed, and stays passed)
//	 20 stays   20
func (r clockRewind) shiftDeadline(ms int64) int64 { return min(ms, r.toMS+max(ms-r.nowMS, 0)) }

func (r clockRewind) rewindTokens() {
	for id, k := range r.State.tokens {
		if k.CreatedMS > r.toMS {
			next := *k
			next.CreatedMS, next.SpentMS, next.ExpiresMS = r.toMS, min(k.SpentMS, r.toMS), r.shiftDeadline(k.ExpiresMS)
			r.State.tokens[id] = &next
		}
	}
	r.emit(Event{Kind: TokensChanged})
}

// rewindKeys shifts the grace periods during which circuit keys may still be used after a rotation. It shifts those
// that are over, which would otherwise resume, and those of families that were rotated after toMS.
func (r clockRewind) rewindKeys() {
	for id, list := range r.State.keys {
		list = slices.Clone(list)
		for i, k := range list {
			if r.isGraceOver(k) || r.families[id.Family].RotatedMS > r.toMS {
				next := *k
				next.GraceUntilMS = r.shiftDeadline(k.GraceUntilMS)
				list[i] = &next
			}
		}
		r.State.keys[id] = list
	}
	r.emit(Event{Kind: KeysChanged})
}

// rewindIntakes shifts the periods during which a tenant's new jobs are refused (CloseIntake).
func (r clockRewind) rewindIntakes() {
	for key, q := range r.quarantine {
		if q.Kind == ClosedTenant && q.AtMS > r.toMS {
			next := *q
			next.AtMS, next.UntilMS = r.toMS, r.shiftDeadline(q.UntilMS)
			r.quarantine[key] = &next
		}
	}
	r.emit(Event{Kind: QuarantineChanged})
}

// rewindRequests shifts the expiry of the requests for a second operator's approval (dualcontrol.go).
func (r clockRewind) rewindRequests() {
	r.dualControl.Requests = slices.Clone(r.dualControl.Requests)
	for i := range r.dualControl.Requests {
		r.dualControl.Requests[i].UntilMS = r.shiftDeadline(r.dualControl.Requests[i].UntilMS)
	}
}

// rewindCircuits ensures that no registered circuit has a time of registration or of last use after toMS.
func (r clockRewind) rewindCircuits() {
	for _, c := range r.State.circuits {
		if c.LastUsedMS > r.toMS {
			next := *c
			next.RegisteredMS, next.LastUsedMS = min(c.RegisteredMS, r.toMS), r.toMS
			r.setCircuit(&next)
		}
	}
}
