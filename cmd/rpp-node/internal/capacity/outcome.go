package capacity

import (
	"time"

	"rpp-node/cluster/monitor/load"
	"rpp-node/cluster/monitor/quantile"
	"rpp-node/scheduler"
)

// all is the index that follows the last class. It stands for the jobs of all classes together.
const all = int(scheduler.Transaction) + 1

func className(c int) string {
	if c == all {
		return "all"
	}
	return scheduler.Class(c).String()
}

// tally accumulates the events of a run or of a recording, so that both are summarised in the same way.
type tally struct {
	classes       [all]counts
	busy, present float64 // These are sums over all devices, in seconds.
	lost          int     // It counts the devices that were taken away.
	waiting, most int     // They count the jobs that no device has begun, now and at the peak.
}

type counts struct {
	asked, refused int
	latencies      []float64
}

func (t *tally) wait(more int) {
	t.waiting += more
	t.most = max(t.most, t.waiting)
}

// Served reports what happened to the jobs of a class. Its times run from a job's acceptance to its release.
type Served struct {
	Class    string  `json:"class"`
	Jobs     int     `json:"jobs"`
	Released int     `json:"released"`
	Refused  float64 `json:"refused"` // This share of the jobs was refused when first submitted.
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

// observed returns the outcome that the jobs of a recording really had. A job that was accepted only after a retry
// counts as refused, because simulated callers do not retry.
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

// gauge reads one figure of an outcome. It returns false if the outcome lacks the figure, for example a latency if no
// job was released.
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
