package capacity

import (
	"time"

	"rpp-node/cluster/monitor/load"
	"rpp-node/cluster/monitor/quantile"
	"rpp-node/scheduler"
)

// all stands behind the classes, for all of them together.
const all = int(scheduler.Transaction) + 1

func className(c int) string {
	if c == all {
		return "all"
	}
	return scheduler.Class(c).String()
}

// tally counts what happens, in a run or in a recording.
type tally struct {
	classes       [all]counts
	busy, present float64 // seconds of devices
	lost          int     // devices that were taken away
	waiting, most int     // jobs that no device has begun
}

type counts struct {
	asked, refused int
	latencies      []float64
}

func (t *tally) wait(more int) {
	t.waiting += more
	t.most = max(t.most, t.waiting)
}

// Served is how the jobs of a class have fared. Times are from acceptance to release.
type Served struct {
	Class    string  `json:"class"`
	Jobs     int     `json:"jobs"`
	Released int     `json:"released"`
	Refused  float64 `json:"refused"` // the share, when they were first asked for
	P50      float64 `json:"p50_ms"`
	P95      float64 `json:"p95_ms"`
	P99      float64 `json:"p99_ms"`
}

func (c counts) served(class int) Served {
	l := c.latencies
	return Served{className(class), c.asked, len(l), ratio(float64(c.refused), float64(c.asked)), quantile.Of(l, 0.5), quantile.Of(l, 0.95), quantile.Of(l, 0.99)}
}

type outcome struct {
	classes              [all + 1]Served
	busy, queue, perHour float64
	lost                 int
}

func (t *tally) outcome(span time.Duration) (o outcome) {
	var sum counts
	for i, c := range t.classes {
		o.classes[i] = c.served(i)
		sum = counts{sum.asked + c.asked, sum.refused + c.refused, append(sum.latencies, c.latencies...)}
	}
	o.classes[all] = sum.served(all)
	o.busy, o.queue, o.perHour = ratio(t.busy, t.present), float64(t.most), ratio(float64(len(sum.latencies)), span.Hours())
	o.lost = t.lost
	return o
}

// observed is what the jobs of a recording have met.
func observed(r *load.Recording) outcome {
	var t tally
	for _, j := range r.Jobs {
		class, _ := scheduler.ClassNamed(j.Class)
		c := &t.classes[class]
		if c.asked++; j.Outcome == load.Refused || j.Retried > 0 {
			c.refused++
		}
		if j.Outcome == load.Released {
			c.latencies = append(c.latencies, float64(j.Latency))
		}
	}
	return t.outcome(r.Span())
}

// gauge reads one figure of an outcome; false if it has none.
type gauge func(*outcome) (float64, bool)

func latency(class int, of func(Served) float64) gauge {
	return func(o *outcome) (float64, bool) { return of(o.classes[class]), o.classes[class].Released > 0 }
}

func p95(class int) gauge { return latency(class, func(s Served) float64 { return s.P95 }) }

func refused(class int) gauge {
	return func(o *outcome) (float64, bool) { return o.classes[class].Refused, o.classes[class].Jobs > 0 }
}

func busy(o *outcome) (float64, bool)    { return o.busy, true }
func queue(o *outcome) (float64, bool)   { return o.queue, true }
func perHour(o *outcome) (float64, bool) { return o.perHour, true }

func (g gauge) read(runs []outcome) (values []float64) {
	for i := range runs {
		if v, ok := g(&runs[i]); ok {
			values = append(values, v)
		}
	}
	return values
}

func (g gauge) median(runs []outcome) float64 { return quantile.Of(g.read(runs), 0.5) }
