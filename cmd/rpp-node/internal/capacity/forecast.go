package capacity

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
)

// Figure is one predicted quantity. Value is its median over runs that keep the load's own arrivals. The embedded
// Interval comes from runs in which both the arrivals and the proving times are random. Arrivals and Service show how
// much each of these two causes contributes alone.
type Figure struct {
	Value float64 `json:"value"`
	Interval
	Arrivals Interval `json:"arrivals"`
	Service  Interval `json:"service"`
}

// Devices maps the name of each kind to its number of devices.
type Devices map[string]int

func (d Devices) String() string {
	var words []string
	for _, kind := range slices.Sorted(maps.Keys(d)) {
		if d[kind] > 0 {
			words = append(words, fmt.Sprintf("%d × %s", d[kind], kind))
		}
	}
	return cmp.Or(strings.Join(words, " + "), "no device")
}

// Forecast predicts how one fleet handles the load. Assumed is set if it depends on a time that was not measured.
type Forecast struct {
	Devices       Devices `json:"devices"`
	Assumed       bool    `json:"assumed"`
	CostPerHour   float64 `json:"cost_per_hour"`
	CostPerProof  float64 `json:"cost_per_proof"`
	All           Class   `json:"all"`
	Classes       []Class `json:"classes"`
	Busy          Figure  `json:"busy"`
	Queue         Figure  `json:"longest_queue"`
	ProofsPerHour Figure  `json:"proofs_per_hour"`
}

// Class predicts for one class of jobs what Served reports afterwards. Its times are 0 if no job is released.
type Class struct {
	Class   string `json:"class"`
	Jobs    int    `json:"jobs"`
	Refused Figure `json:"refused"`
	P50     Figure `json:"p50_ms"`
	P95     Figure `json:"p95_ms"`
	P99     Figure `json:"p99_ms"`
}

func (s *study) devices(counts []int) Devices {
	d := Devices{}
	for i, k := range s.Fleet.Kinds {
		d[k.Name] = counts[i]
	}
	return d
}

func (s *study) assumed(counts []int) bool {
	for i, m := range s.models {
		if counts[i] > 0 && slices.ContainsFunc(m.times, func(t timing) bool { return t.assumed() }) {
			return true
		}
	}
	return false
}

// figure returns the median and the interval of a gauge. It leaves Arrivals and Service empty, which saves the runs
// that only they need.
func (s *study) figure(counts []int, g gauge) Figure {
	v, both := g.median(s.runs(counts, ofService, s.Seeds)), interval(g.read(s.runs(counts, ofBoth, s.Seeds)))
	return Figure{Value: v, Interval: Interval{min(both.Low, v), max(both.High, v)}}
}

func (s *study) forecast(counts []int) *Forecast {
	service, arrivals := s.runs(counts, ofService, s.Seeds), s.runs(counts, ofArrivals, s.Seeds)
	figure := func(g gauge, most float64) Figure {
		f, a := s.figure(counts, g), interval(g.read(arrivals))
		// Runs at mean proving times are faster than real runs. Only their spread counts, so it is centred on the
		// value.
		shift := f.Value - g.median(arrivals)
		f.Arrivals, f.Service = Interval{max(a.Low+shift, 0), min(a.High+shift, most)}, interval(g.read(service))
		return f
	}
	open := math.Inf(1)
	class := func(c int) Class {
		return Class{
			Class: className(c), Jobs: service[0].classes[c].Jobs, Refused: figure(refused(c), 1), P95: figure(p95(c), open),
			P50: figure(latency(c, func(s Served) float64 { return s.P50 }), open),
			P99: figure(latency(c, func(s Served) float64 { return s.P99 }), open),
		}
	}
	f := &Forecast{
		Devices: s.devices(counts), Assumed: s.assumed(counts), CostPerHour: s.cost(counts), All: class(all),
		Busy: figure(busy, 1), Queue: figure(queue, open), ProofsPerHour: figure(perHour, open),
	}
	f.CostPerProof = ratio(f.CostPerHour, f.ProofsPerHour.Value)
	for c := range all {
		if service[0].classes[c].Jobs > 0 {
			f.Classes = append(f.Classes, class(c))
		}
	}
	return f
}
