package main

import (
	"slices"

	"rpp-node/prover/platform/testenv/paired"
)

// releaseSplitPairs is small, because a pair takes up to three minutes.
const releaseSplitPairs = 6

// releaseMeasurements compare splits with those of the last release. They take too long for the default selection.
func (o splitOptions) releaseMeasurements(shapes []*splitShape) []measurement {
	o.Paired, o.Only = true, onlyLater
	all := []measurement{hopMeasurement()}
	for _, shape := range shapes {
		c := splitCase{o, shape, slices.Max(splitWorkers)}
		m := c.measurement()
		m.Name, m.Default = "release-split-"+shape.name, false
		m.Pairs, m.MaxPairs = releaseSplitPairs, releaseSplitPairs
		m.Figures = []figure{
			{Name: onlyLater, About: "latency of a later proof"},
			{Name: onlyLater + paired.SubjectSuffix, About: "that latency at full speed", Unit: seconds, Worse: neither},
			{Name: onlyLater + paired.BaseSuffix, About: "the same for the base", Unit: seconds, Worse: neither},
		}
		all = append(all, m)
	}
	return all
}
