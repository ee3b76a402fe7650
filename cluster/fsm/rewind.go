package fsm

import (
	"slices"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/wire"
)

// maxAheadMS is how far the state's clock may be ahead of the leader's before it is set back.
// New tokens last ten minutes by default, and must not be expired when they are created.
const maxAheadMS = int64(time.Minute / time.Millisecond)

// ClockAheadBy is how far the state's clock is ahead of a node's clock; zero if that is too little to
// matter. It happens after a majority of the voters has run with clocks that were ahead.
func (s *State) ClockAheadBy(nowMS int64) time.Duration {
	if s.nowMS-nowMS <= maxAheadMS {
		return 0
	}
	return time.Duration(min(s.nowMS-nowMS, 1<<43)) * time.Millisecond
}

// latestMS is the latest time that the clock has shown. No job has a later date.
func (s *State) latestMS() int64 { return max(s.nowMS, s.clockPeakMS) }

// Rewind sets the clock back to the command's time. Voters acknowledge it only if their own
// clocks agree (CheckRewind). What began after that time keeps the time that it had left, and a
// grace period that is over stays over. Jobs keep their dates: if the voters' clocks are in fact
// behind, an earlier date would end the retention of a proof too soon.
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
	t.clockPeakMS, t.nowMS, t.jump = t.latestMS(), r.toMS, clockJump{}
	return nil
}

// clockRewind is a change that sets the clock back. Records are replaced, never modified, because
// snapshots in progress share them. The order of the maps does not matter.
type clockRewind struct {
	*transition
	toMS int64
}

// shiftDeadline moves a deadline back with the clock, but never ahead.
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

func (r clockRewind) rewindRequests() {
	r.dualControl.Requests = slices.Clone(r.dualControl.Requests)
	for i := range r.dualControl.Requests {
		r.dualControl.Requests[i].UntilMS = r.shiftDeadline(r.dualControl.Requests[i].UntilMS)
	}
}

func (r clockRewind) rewindCircuits() {
	for key, c := range r.State.circuits {
		if c.LastUsedMS > r.toMS {
			next := *c
			next.RegisteredMS, next.LastUsedMS = min(c.RegisteredMS, r.toMS), r.toMS
			r.State.circuits[key] = &next
		}
	}
}
