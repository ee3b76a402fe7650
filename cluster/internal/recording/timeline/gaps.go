package timeline

import (
	"cmp"
	"math"
	"slices"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// The steps that account for the time of a lease in which its device computes no stage of the proof.
const (
	// Network is the way of the grant to the worker and of the report back, together.
	Network = "network"
	// Fetch is the worker's wait for the witness and the key. A report has it among its stages.
	Fetch = "fetch"
	// Wait is the wait for the device to become free. A report has it among its stages. For a worker
	// that does not report it, Wait includes Network and Fetch.
	Wait = "wait"
	// Prepare is the device's work before its first stage: it loads the key and decodes the witness.
	Prepare = "prepare"
	// WarmUp is a joiner's first request, if another device has delivered the result first.
	WarmUp = "warm-up"
	// Coordinate is the time between the steps of a split proof.
	Coordinate = "coordinate"
	// Compute is an attempt of which no stage is known.
	Compute = "compute"
	// Unreported is time for which no report has come.
	Unreported = "unreported"
)

// isWait reports whether a step precedes the device's work on a lease.
func isWait(name string) bool { return name == Network || name == Fetch || name == Wait }

// waits adds the steps from a lease's grant until its device began. back gives a time before the report, within the lease.
func (r *Recorder) waits(lease *rppv1.Span, m *internalv1.PartReport, back func(time.Duration) time.Time) {
	if m.WallMs == 0 { // the device never had it
		return
	}
	ago := millis(m.WallMs)
	add := func(name string, took time.Duration) {
		if from, to := back(ago+took), back(ago); to.UnixMicro() > from.UnixMicro() {
			r.Add(&rppv1.Span{Kind: Step, Name: name, Device: lease.Device}, from, to)
		}
		ago += took
	}
	rest := Wait
	if waited, told := m.StagesMs[Wait]; told {
		add(Wait, millis(waited))
		add(Fetch, millis(m.StagesMs[Fetch]))
		rest = Network
	}
	add(rest, time.Duration(lease.DurationUs)*time.Microsecond)
}

// coverage says what is known of the time of a lease that no step covers.
type coverage struct {
	untilUs int64  // the time after this is unreported
	first   string // the name of the time before the first computed step
	only    string // replaces first if there is no computed step
}

func (l *leaseState) coverage(lease *rppv1.Span, now time.Time) coverage {
	switch {
	case l.live == nil && l.reported:
		return coverage{math.MaxInt64, Prepare, Compute}
	case l.live == nil || l.live.behind:
		return coverage{}
	}
	return coverage{l.live.knownUntil(lease, now), Prepare, Prepare}
}

// gaps are steps for the parts of a lease that no step of its device covers. spans are sorted by their start.
func gaps(lease *rppv1.Span, known coverage, spans []*rppv1.Span) (list []*rppv1.Span) {
	at, end, computed := lease.StartUs, lease.StartUs+lease.DurationUs, false
	add := func(from, until int64, name string) {
		if until > from {
			list = append(list, &rppv1.Span{Kind: Step, Name: name, Device: lease.Device, StartUs: from, DurationUs: until - from})
		}
	}
	fill := func(until int64, name string) {
		add(at, min(until, known.untilUs), name)
		add(max(at, known.untilUs), until, Unreported)
	}
	next := func(first string) string {
		if computed {
			return Coordinate
		}
		return first
	}
	for _, s := range spans {
		if s.Kind != Step || s.Device != lease.Device || s.StartUs >= end || s.StartUs+s.DurationUs <= lease.StartUs {
			continue
		}
		fill(s.StartUs, next(known.first))
		at = max(at, s.StartUs+s.DurationUs)
		computed = computed || !isWait(s.Name)
	}
	fill(end, next(known.only))
	return list
}

func sortSpans(spans []*rppv1.Span) {
	slices.SortStableFunc(spans, func(a, b *rppv1.Span) int { return cmp.Compare(a.StartUs, b.StartUs) })
}
