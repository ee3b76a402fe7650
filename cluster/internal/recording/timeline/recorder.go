package timeline

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/prover/engine/stark"
)

const (
	// MaxSpans bounds a timeline. It holds a full journal with a pause after each entry, or two attempts of the
	// largest group that each end with a comparison.
	MaxSpans = 10_000
	// keptFromSteps is the capacity that reported steps and pauses leave for later leases and for the release.
	keptFromSteps = 1000
)

// The kinds of spans.
const (
	Queue   = "queue"
	Lease   = "lease"
	Step    = "step"
	Pause   = "pause" // The device of a lease runs another job. The lease and its steps continue beneath it.
	Release = "release"
)

// Recorder is the timeline of a job that is live.
type Recorder struct {
	line      rppv1.Timeline
	leases    map[*rppv1.Span]*leaseState // of the leases in line
	liveCount int                         // the ended steps that the leases have from heartbeats
}

// leaseState is what the recorder knows of a lease beyond its span.
type leaseState struct {
	reported bool
	beganUs  int64      // when its device began, according to its report; 0 if it never did
	live     *liveSteps // nil before the first heartbeat, and after a report with steps
}

// spansLeft is the number of spans of a kind that may still be added.
func (r *Recorder) spansLeft(kind string) int {
	left := MaxSpans - len(r.line.Spans) - r.liveCount
	if kind == Step || kind == Pause {
		left -= keptFromSteps
	}
	return left
}

// Add adds a span from one time to another. It stays the recorder's.
func (r *Recorder) Add(s *rppv1.Span, from, to time.Time) *rppv1.Span {
	s.StartUs, s.DurationUs = from.UnixMicro(), max(to.UnixMicro()-from.UnixMicro(), 0)
	if r.spansLeft(s.Kind) <= 0 {
		r.line.Dropped++
		return s
	}
	r.line.Spans = append(r.line.Spans, s)
	if s.Kind == Lease {
		if r.leases == nil {
			r.leases = map[*rppv1.Span]*leaseState{}
		}
		r.leases[s] = new(leaseState)
	}
	return s
}

// End ends a lease or a pause, unless it has ended, or is nil.
func End(lease *rppv1.Span, now time.Time, outcome string) {
	if lease != nil && lease.Outcome == "" {
		lease.DurationUs, lease.Outcome = max(now.UnixMicro()-lease.StartUs, 0), outcome
	}
}

// stages are those of a proof that is whole, in their order.
var stages = []stark.Stage{
	stark.StageTrace, stark.StageLookup, stark.StageQuotient, stark.StageCommit, stark.StageOpen,
	stark.StageReduce, stark.StageFold, stark.StageGrind, stark.StageQuery,
}

// Reported adds what a report says about a lease that ends now. participants are the devices of its group.
func (r *Recorder) Reported(lease *rppv1.Span, now time.Time, m *internalv1.PartReport, participants []*internalv1.Seat) {
	j := m.GetJournal()
	lease.CpuUs, lease.PeakBytes = millis(m.CpuMs).Microseconds(), m.PeakBytes
	lease.RowsExtended, lease.LeavesHashed, lease.RowsKept, lease.LeavesKept = j.GetRowsExtended(), j.GetLeavesHashed(), j.GetRowsKept(), j.GetLeavesKept()
	if ran := millis(m.WallMs).Microseconds(); ran > lease.DurationUs { // it began under another leader
		lease.StartUs, lease.DurationUs = now.UnixMicro()-ran, ran
	}
	end := time.UnixMicro(lease.StartUs + lease.DurationUs)
	back := func(ago time.Duration) time.Time {
		return end.Add(-min(max(ago, 0), time.Duration(lease.DurationUs)*time.Microsecond))
	}
	state := cmp.Or(r.leases[lease], new(leaseState))
	state.reported = true
	if m.WallMs > 0 {
		state.beganUs = back(millis(m.WallMs)).UnixMicro()
	}
	if state.live != nil {
		if j == nil && !hasStages(m) { // The device has crashed, so only the heartbeats know what it had done.
			return
		}
		r.liveCount -= len(state.live.ended)
		state.live = nil
	}
	if r.waits(lease, m, back); j != nil {
		r.steps(j.Entries, participants, back)
		return
	}
	var ago time.Duration
	for _, stage := range slices.Backward(stages) {
		if ms, ok := m.StagesMs[string(stage)]; ok {
			r.Add(&rppv1.Span{Kind: Step, Name: string(stage), Device: lease.Device}, back(ago+millis(ms)), back(ago))
			ago += millis(ms)
		}
	}
}

func hasStages(m *internalv1.PartReport) bool {
	return slices.ContainsFunc(stages, func(stage stark.Stage) bool { return m.StagesMs[string(stage)] > 0 })
}

// steps adds a span for each request of a coordinator.
func (r *Recorder) steps(entries []*internalv1.JournalEntry, participants []*internalv1.Seat, back func(time.Duration) time.Time) {
	var last *internalv1.JournalEntry
	var s *rppv1.Span
	for _, e := range entries {
		if !e.Conducted || int(e.Seat) >= len(participants) {
			continue
		}
		if last == nil || e.Seat != last.Seat || e.AgoUs != last.AgoUs || e.Moved != last.Moved {
			ago, took := time.Duration(e.AgoUs)*time.Microsecond, time.Duration(e.TookUs)*time.Microsecond
			s = r.Add(&rppv1.Span{Kind: Step, Name: e.Name, Device: participants[e.Seat].Device, Reason: e.Moved}, back(ago), back(ago-took))
		}
		s.Shards, s.SentBytes, s.ReceivedBytes, last = append(s.Shards, e.Shard), s.SentBytes+e.SentBytes, s.ReceivedBytes+e.ReceivedBytes, e
	}
}

// durationMax bounds every duration that a worker reports.
const durationMax = 366 * 24 * time.Hour

func millis(ms float64) time.Duration {
	return time.Duration(min(ms, float64(durationMax.Milliseconds())) * float64(time.Millisecond))
}

// Leases is like Timeline, but has no steps. It is cheap however many steps there are.
func (r *Recorder) Leases(now time.Time) *rppv1.Timeline {
	line := &rppv1.Timeline{}
	for _, s := range r.line.Spans {
		if s.Kind != Step {
			line.Spans = append(line.Spans, copyAt(s, now, ""))
		}
	}
	sortSpans(line.Spans)
	return line
}

// copyAt copies a span. The copy of an active lease or pause ends now, with the outcome.
func copyAt(s *rppv1.Span, now time.Time, outcome string) *rppv1.Span {
	s = proto.CloneOf(s)
	if s.Kind == Lease || s.Kind == Pause {
		End(s, now, outcome)
	}
	return s
}

// Timeline is a copy of what there is by now, earliest first. Leases that have not ended get an outcome,
// and every moment of a lease has a step.
func (r *Recorder) Timeline(now time.Time, outcome string) *rppv1.Timeline {
	line := &rppv1.Timeline{Dropped: r.line.Dropped}
	fill := func(spans []*rppv1.Span) {
		fit := min(len(spans), MaxSpans-len(line.Spans))
		line.Spans = append(line.Spans, spans[:fit]...)
		line.Dropped += uint32(len(spans) - fit)
		sortSpans(line.Spans)
	}
	var heard []*rppv1.Span
	covered := map[*rppv1.Span]coverage{}
	for _, s := range r.line.Spans {
		c := copyAt(s, now, outcome)
		line.Spans = append(line.Spans, c)
		if state := r.leases[s]; state != nil {
			covered[c] = state.coverage(s, now)
			for step := range state.live.steps(s, now) {
				heard = append(heard, step.span())
			}
		}
	}
	fill(heard)
	var added []*rppv1.Span
	for _, s := range line.Spans {
		if s.Kind == Lease {
			added = append(added, gaps(s, covered[s], line.Spans)...)
		}
	}
	fill(added)
	return line
}
