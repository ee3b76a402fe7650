package timeline

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/prover/stark"
)

const (
	// MaxSpans bounds a timeline. It holds a full journal with a pause after each entry, or two attempts of the
	// largest group that each end with a comparison.
	MaxSpans = 10_000
	// keptFromSteps is the room that reported steps leave for later leases and for the release.
	keptFromSteps = 1000
)

// The kinds of spans.
const (
	Queue   = "queue"
	Lease   = "lease"
	Step    = "step"
	Release = "release"
)

// Recorder is the timeline of a job that is live.
type Recorder struct {
	line     rppv1.Timeline
	reported []*rppv1.Span // leases of line
}

// Add adds a span from one time to another. It stays the recorder's.
func (r *Recorder) Add(s *rppv1.Span, from, to time.Time) *rppv1.Span {
	s.StartUs, s.DurationUs = from.UnixMicro(), max(to.UnixMicro()-from.UnixMicro(), 0)
	room := MaxSpans - len(r.line.Spans)
	if s.Kind == Step {
		room -= keptFromSteps
	}
	if room > 0 {
		r.line.Spans = append(r.line.Spans, s)
	} else {
		r.line.Dropped++
	}
	return s
}

// End ends a lease, unless it has ended, or is nil.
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

// Reported adds what a report says about a lease that ends now. seats are the devices of its crew.
func (r *Recorder) Reported(lease *rppv1.Span, now time.Time, m *internalv1.PartReport, seats []*internalv1.Seat) {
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
	if slices.Contains(r.line.Spans, lease) && !slices.Contains(r.reported, lease) {
		r.reported = append(r.reported, lease)
	}
	if r.waits(lease, m, back); j != nil {
		r.steps(j.Entries, seats, back)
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

// steps adds a span for each request of a conductor.
func (r *Recorder) steps(entries []*internalv1.JournalEntry, seats []*internalv1.Seat, back func(time.Duration) time.Time) {
	var last *internalv1.JournalEntry
	var s *rppv1.Span
	for _, e := range entries {
		if !e.Conducted || int(e.Seat) >= len(seats) {
			continue
		}
		if last == nil || e.Seat != last.Seat || e.AgoUs != last.AgoUs || e.Moved != last.Moved {
			ago, took := time.Duration(e.AgoUs)*time.Microsecond, time.Duration(e.TookUs)*time.Microsecond
			s = r.Add(&rppv1.Span{Kind: Step, Name: e.Name, Device: seats[e.Seat].Device, Reason: e.Moved}, back(ago), back(ago-took))
		}
		s.Shards, s.SentBytes, s.ReceivedBytes, last = append(s.Shards, e.Shard), s.SentBytes+e.SentBytes, s.ReceivedBytes+e.ReceivedBytes, e
	}
}

// millis takes a worker's word for a day at most.
func millis(ms float64) time.Duration {
	return time.Duration(min(ms, 24*3600e3) * float64(time.Millisecond))
}

// Timeline is a copy of what there is by now, earliest first. Leases that have not ended get an outcome,
// and every moment of a lease has a step.
func (r *Recorder) Timeline(now time.Time, outcome string) *rppv1.Timeline {
	line := proto.CloneOf(&r.line)
	reported := map[*rppv1.Span]bool{}
	for i, s := range line.Spans {
		if s.Kind == Lease {
			End(s, now, outcome)
			reported[s] = slices.Contains(r.reported, r.line.Spans[i])
		}
	}
	sortSpans(line.Spans)
	var added []*rppv1.Span
	for _, s := range line.Spans {
		if s.Kind == Lease {
			added = append(added, gaps(s, reported[s], line.Spans)...)
		}
	}
	fit := min(len(added), MaxSpans-len(line.Spans))
	line.Spans, line.Dropped = append(line.Spans, added[:fit]...), line.Dropped+uint32(len(added)-fit)
	sortSpans(line.Spans)
	return line
}
