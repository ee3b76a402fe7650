package capacity

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
)

// Figure is the median of runs with the arrivals as they came. Its Interval covers random arrivals and proof times.
type Figure struct {
	Value float64 `json:"value"`
	Interval
	Arrivals Interval `json:"arrivals"`
	Service  Interval `json:"service"`
}

// Devices are counts by kind.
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

// Forecast is what one fleet makes of the load.
type Forecast struct {
	Devices       Devices `json:"devices"`
	Assumed       bool    `json:"assumed"` // a time of one of them is
	CostPerHour   float64 `json:"cost_per_hour"`
	CostPerProof  float64 `json:"cost_per_proof"`
	All           Class   `json:"all"`
	Classes       []Class `json:"classes"`
	Busy          Figure  `json:"busy"`
	Queue         Figure  `json:"longest_queue"`
	ProofsPerHour Figure  `json:"proofs_per_hour"`
}

// Class is Served, before it has happened. Its times are 0 if no job is released.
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

// figure has the median and the interval, without the interval's split by source of error.
func (s *study) figure(counts []int, g gauge) Figure {
	v, both := g.median(s.runs(counts, ofService, s.Seeds)), interval(g.read(s.runs(counts, ofBoth, s.Seeds)))
	return Figure{Value: v, Interval: Interval{min(both.Low, v), max(both.High, v)}}
}

func (s *study) forecast(counts []int) *Forecast {
	service, arrivals := s.runs(counts, ofService, s.Seeds), s.runs(counts, ofArrivals, s.Seeds)
	figure := func(g gauge, most float64) Figure {
		f, a := s.figure(counts, g), interval(g.read(arrivals))
		shift := f.Value - g.median(arrivals) // runs at mean times are faster: only their spread counts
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
