package main

import (
	"slices"

	"rpp-node/prover/platform/testenv/paired"
)

// splitRatiosMax has, by shape, the aim for the latency of a later proof on 16 workers, as a share of that of release 0.8.0.
var splitRatiosMax = map[string]float64{"h": 0.85, "a": 0.7, "b": 0.5}

// releaseSplitPairs is small, because a pair takes up to three minutes.
const releaseSplitPairs = 4

// releaseMeasurements are not in the default selection, which looks for regressions, and which equal builds must pass.
func (o splitOptions) releaseMeasurements(shapes []*splitShape) []measurement {
	o.Paired, o.Only = true, onlyLater
	all := []measurement{hopMeasurement()}
	for _, shape := range shapes {
		c := splitCase{o, shape, slices.Max(splitWorkers)}
		m := c.measurement()
		m.Name, m.Default = "release-split-"+shape.name, false
		m.Pairs, m.MaxPairs = releaseSplitPairs, releaseSplitPairs
		m.Figures = []figure{
			{Name: onlyLater, About: "latency of a later proof", Aim: splitRatiosMax[shape.name]},
			{Name: onlyLater + paired.SubjectSuffix, About: "that latency at full speed", Unit: seconds, Worse: neither},
			{Name: onlyLater + paired.BaseSuffix, About: "the same for the base", Unit: seconds, Worse: neither},
		}
		all = append(all, m)
	}
	return all
}
