package status

import (
	"cmp"
	"math"
	"slices"
	"sync"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/monitor/load"
)

const (
	// samplePause is the time between two samples, and historySpan how long a sample is kept.
	samplePause = 10 * time.Second
	historySpan = time.Hour
	// samplesMax allows for the extra samples around elections.
	samplesMax = int(historySpan/samplePause) + 40

	// aheadMax is how far the clock of a sample's author may be ahead of this node's.
	aheadMax = time.Minute
	// latenciesMax jobs of one interval count for its latency.
	latenciesMax = 1 << 14
)

// Samples holds the samples. Its zero value is ready for use. Samples never change once they are taken.
type Samples struct {
	mu        sync.Mutex             // guards the rest
	samples   []*rppv1.HistorySample // oldest first
	released  uint32                 // since the last sample
	latencies []float64              // of those jobs, in milliseconds
	refused   uint64                 // the status's count at the last sample
}

// Observe counts the released jobs among a leader's recorded lines towards the next sample.
func (k *Samples) Observe(lines []load.Line) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, l := range lines {
		if l.Job == nil || l.Job.Outcome != load.Released {
			continue
		}
		if k.released++; len(k.latencies) < latenciesMax {
			k.latencies = append(k.latencies, float64(l.Job.Latency))
		}
	}
}

// Discard forgets the observed jobs. A node that no longer leads calls it, so that they do not appear in a later term.
func (k *Samples) Discard() {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.released, k.latencies = 0, nil
}

// Sample adds a sample of the queue in this node's own status, and of the jobs observed since the last sample.
func (k *Samples) Sample(now time.Time, q *rppv1.Queue) {
	k.mu.Lock()
	defer k.mu.Unlock()
	s := &rppv1.HistorySample{
		AtMs: now.UnixMilli(), Waiting: q.Waiting, Running: q.Running, Released: k.released,
		Refused: uint32(min(q.Refused-min(k.refused, q.Refused), math.MaxUint32)),
	}
	if n := len(k.latencies); n > 0 {
		slices.Sort(k.latencies)
		s.LatencyP50Ms, s.LatencyP95Ms = k.latencies[(n*50+99)/100-1], k.latencies[(n*95+99)/100-1]
	}
	k.released, k.latencies, k.refused = 0, nil, q.Refused
	k.add(now, s)
}

// Merge adds the samples of another node.
func (k *Samples) Merge(now time.Time, h *rppv1.History) {
	k.mu.Lock()
	defer k.mu.Unlock()
	samples := h.GetSamples()
	k.add(now, samples[max(len(samples)-samplesMax, 0):]...)
}

// add also drops what is too old, and what a clock that was ahead has dated in the future.
func (k *Samples) add(now time.Time, samples ...*rppv1.HistorySample) {
	all := slices.DeleteFunc(append(k.samples, samples...), func(s *rppv1.HistorySample) bool {
		return s.GetAtMs() < now.Add(-historySpan).UnixMilli() || s.GetAtMs() > now.Add(aheadMax).UnixMilli()
	})
	slices.SortStableFunc(all, func(a, b *rppv1.HistorySample) int { return cmp.Compare(a.AtMs, b.AtMs) })
	all = slices.CompactFunc(all, func(a, b *rppv1.HistorySample) bool { return a.AtMs == b.AtMs })
	k.samples = slices.Delete(all, 0, max(len(all)-samplesMax, 0))
}

// After returns the samples that are later than a time. The caller must not change them.
func (k *Samples) After(now time.Time, ms int64) *rppv1.History {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.add(now)
	later := slices.DeleteFunc(slices.Clone(k.samples), func(s *rppv1.HistorySample) bool { return s.AtMs <= ms })
	return &rppv1.History{EveryMs: samplePause.Milliseconds(), Samples: later}
}

// Latest is the time of the latest sample, or 0 if there is none.
func (k *Samples) Latest(now time.Time) int64 {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.add(now); len(k.samples) == 0 {
		return 0
	}
	return k.samples[len(k.samples)-1].AtMs
}
