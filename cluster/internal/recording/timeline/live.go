package timeline

import (
	"iter"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

const (
	// missedBeats is the number of heartbeats that may be missing before a lease counts as unreported.
	missedBeats = 3
	// driftUs is how much later than so far a heartbeat may place the grant before the recorder believes it. A slow
	// network causes less than that, and clocks that drift apart during a proof of days cause more.
	driftUs = 2e6
	// underWayMax bounds the unfinished steps that are kept of one lease.
	underWayMax = 64
)

// piece is a step of a device, without the overhead of a message.
type piece struct {
	name, device, moved string
	startUs, endUs      int64
	shards              []uint32
	sent, received      uint64
	unfinished          bool
}

func (p piece) span() *rppv1.Span {
	return &rppv1.Span{
		Kind: Step, Name: p.name, Device: p.device, Reason: p.moved, StartUs: p.startUs, DurationUs: p.endUs - p.startUs,
		Shards: slices.Clone(p.shards), SentBytes: p.sent, ReceivedBytes: p.received, Unfinished: p.unfinished,
	}
}

// liveSteps are the steps of a lease according to its worker's heartbeats. Their times count from originUs.
type liveSteps struct {
	ended, underWay []piece
	next            uint32 // the number of ended steps that the worker has sent
	originUs        int64  // when the worker got the grant, by the leader's clock
	heardUs         int64  // when the last heartbeat came
	staleUs         int64  // when that heartbeat no longer describes the present
	behind          bool   // the worker is still sending earlier steps
}

// Beat is the arrival of a heartbeat.
type Beat struct {
	At    time.Time
	Every time.Duration // the interval between heartbeats
}

// hear returns the live steps of an active lease, or nil if the lease takes no more steps.
func (r *Recorder) hear(lease *rppv1.Span, b Beat) *liveSteps {
	state := r.leases[lease]
	if state == nil || state.reported || lease.Outcome != "" {
		return nil
	}
	if state.live == nil {
		state.live = &liveSteps{originUs: b.At.UnixMicro()}
	}
	state.live.heardUs = b.At.UnixMicro()
	state.live.staleUs = b.At.Add(missedBeats * b.Every).UnixMicro()
	return state.live
}

func micros(us uint64) int64 { return int64(min(us, uint64(durationMax.Microseconds()))) }

// Heard adds the steps that a heartbeat has for a lease. participants are the devices of its group.
func (r *Recorder) Heard(lease *rppv1.Span, b Beat, m *internalv1.PartSteps, participants []*internalv1.Seat) {
	l := r.hear(lease, b)
	if l == nil {
		return
	}
	if origin := l.heardUs - micros(m.AgeUs); origin < l.originUs || origin > l.originUs+driftUs {
		l.originUs = origin
	}
	lease.StartUs = min(lease.StartUs, l.originUs) // An earlier leader may have granted it.
	for i, s := range m.Ended {
		if number := m.First + uint32(i); number >= l.next {
			l.next = number + 1
			if p, ok := pieceOf(s, lease, participants); ok {
				r.keep(l, p)
			}
		}
	}
	l.behind = m.More
	earlier := l.underWay
	l.underWay = nil
	for _, s := range m.UnderWay[:min(len(m.UnderWay), underWayMax)] {
		if p, ok := pieceOf(s, lease, participants); ok {
			l.underWay = append(l.underWay, p)
		}
	}
	if !l.behind {
		r.keepWarmUps(l, earlier)
	}
}

// keepWarmUps records the joiners' first requests that were under way, and have ended without a result that the proof
// used. No report lists such a request, although it repeats all the work so far and can take minutes.
func (r *Recorder) keepWarmUps(l *liveSteps, earlier []piece) {
	for _, p := range earlier {
		if p.moved != markStolen {
			continue
		}
		endUs := l.heardUs - l.originUs
		for _, list := range [][]piece{l.ended, l.underWay} {
			if i := slices.IndexFunc(list, func(other piece) bool { return other.device == p.device }); i >= 0 {
				endUs = min(endUs, list[i].startUs)
			}
		}
		// A request that is still listed, or that was not the device's first, has no time left.
		if endUs > p.startUs {
			r.Add(&rppv1.Span{Kind: Step, Name: WarmUp, Device: p.device}, time.UnixMicro(l.originUs+p.startUs), time.UnixMicro(l.originUs+endUs))
		}
	}
}

// pieceOf reads a step. Only a coordinator's requests are for other devices, which must be in its group.
func pieceOf(s *internalv1.PartStep, lease *rppv1.Span, participants []*internalv1.Seat) (p piece, ok bool) {
	p = piece{name: s.Name, device: lease.Device, startUs: micros(s.StartUs), endUs: micros(s.StartUs) + micros(s.TookUs)}
	if len(s.Shards) == 0 {
		return p, true
	}
	if int(s.Seat) >= len(participants) || lease.Name == "help" {
		return p, false
	}
	p.device = participants[s.Seat].Device
	p.moved = s.Moved
	p.shards = s.Shards
	p.sent, p.received = s.SentBytes, s.ReceivedBytes
	return p, true
}

func (r *Recorder) keep(l *liveSteps, p piece) {
	if r.spansLeft(Step) <= 0 {
		r.line.Dropped++
		return
	}
	l.ended = append(l.ended, p)
	r.liveCount++
}

// endUs is the end of a lease, or now if it is active.
func endUs(lease *rppv1.Span, now time.Time) int64 {
	if lease.Outcome == "" {
		return max(now.UnixMicro(), lease.StartUs)
	}
	return lease.StartUs + lease.DurationUs
}

// knownUntil is the time until which the heartbeats describe a lease.
func (l *liveSteps) knownUntil(lease *rppv1.Span, now time.Time) int64 {
	return max(min(endUs(lease, now), l.staleUs), lease.StartUs)
}

// steps lists the steps that a timeline shows, by the leader's clock and within the lease. l may be nil.
//
// A coordinator reports both its stages and its requests. As in a final report, a split proof has the requests, and
// a proof that nobody has joined has the stages. A helper has only its waits, because its coordinator reports its work.
func (l *liveSteps) steps(lease *rppv1.Span, now time.Time) iter.Seq[piece] {
	return func(yield func(piece) bool) {
		if l == nil {
			return
		}
		until := l.knownUntil(lease, now)
		within := func(us int64) int64 { return min(max(l.originUs+us, lease.StartUs), until) }
		isRequest := func(p piece) bool { return len(p.shards) > 0 }
		split := lease.Name == "help" || lease.Name == "conduct" && (slices.ContainsFunc(l.ended, isRequest) || slices.ContainsFunc(l.underWay, isRequest))
		if start := within(0); start > lease.StartUs && !yield(piece{name: Network, device: lease.Device, startUs: lease.StartUs, endUs: start}) {
			return
		}
		for i, list := range [][]piece{l.ended, l.underWay} {
			for _, p := range list {
				p.startUs, p.endUs = within(p.startUs), within(p.endUs)
				p.unfinished = i == 1
				if p.unfinished {
					p.endUs = until
				}
				shown := isWait(p.name) || isRequest(p) == split
				if shown && (p.endUs > p.startUs || isRequest(p)) && !yield(p) {
					return
				}
			}
		}
	}
}

// snapshot is like steps, but later heartbeats do not affect it. It shares the ended steps, which are only appended to.
func (l *liveSteps) snapshot(lease *rppv1.Span, now time.Time) iter.Seq[piece] {
	own := *l
	own.underWay = slices.Clone(l.underWay)
	return own.steps(proto.CloneOf(lease), now)
}

// beganUs returns when the device began to compute, or 0 if it has not. l may be nil.
func (l *liveSteps) beganUs() int64 {
	if l == nil {
		return 0
	}
	if i := slices.IndexFunc(l.ended, func(p piece) bool { return p.name == Wait }); i >= 0 {
		return l.originUs + l.ended[i].endUs
	}
	return 0
}
