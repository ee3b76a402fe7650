package main

import (
	"cmp"
	"fmt"
	"slices"

	"rpp-node/prover/platform/testenv/paired"
)

// minSamples is the fewest samples of a published figure. The range of fewer samples misses the median too often to serve as
// its interval.
const minSamples = 5

// defaultPairs is even, so that each side runs first equally often.
const defaultPairs = 6

// A sampler runs some further pairs after those that are done, and returns their samples.
type sampler func(done, count int) ([]paired.Sample, error)

// A plan says when the samples of a measurement are looked at, and how they are judged. It is fixed before the first pair.
type samplingPlan struct {
	figures []figure
	bounds  map[string][]bound // by the figure's name
	looks   []int              // the total number of pairs at each look
	alpha   float64            // the part of the risk for one figure at one look
	// lastIfWorse takes the last look, which costs as much as all earlier looks, only if a median is beyond its bound.
	lastIfWorse bool
}

// looksOf doubles the pairs from the first look to the last. Arguments that are not zero override the catalog.
func looksOf(m measurement, pairs, maxPairs int) []int {
	first := cmp.Or(pairs, m.Pairs, defaultPairs)
	last := cmp.Or(maxPairs, m.MaxPairs, 4*first)
	if pairs == 0 {
		first = min(first, last)
	}
	looks := []int{first}
	for total := first; total < last; {
		total = min(2*total, last)
		looks = append(looks, total)
	}
	return looks
}

// newSamplingPlan divides the risk among the looks and among a group of figures (Bonferroni's correction). Taking more pairs
// until a figure is decided therefore does not raise the chance of a false alarm above the risk.
func newSamplingPlan(figures []figure, bounds map[string][]bound, looks []int, groupSize int) samplingPlan {
	return samplingPlan{figures: figures, bounds: bounds, looks: looks, alpha: risk / float64(len(looks)*max(groupSize, 1))}
}

// A finding is the estimate of a figure, with a verdict for each of its bounds.
type finding struct {
	Name  string `json:"name"`
	About string `json:"about"`
	estimate
	Checks  []check   `json:"checks"`
	Samples []float64 `json:"samples"` // in the order of the runs

	figure figure
}

type check struct {
	bound
	Verdict verdict `json:"verdict"`
}

func anyCheck(findings []finding, holds func(finding, check) bool) bool {
	return slices.ContainsFunc(findings, func(f finding) bool {
		return slices.ContainsFunc(f.Checks, func(c check) bool { return holds(f, c) })
	})
}

// has reports whether any finding has the verdict.
func has(findings []finding, v verdict) bool {
	return anyCheck(findings, func(_ finding, c check) bool { return c.Verdict == v })
}

// unjudged returns the names of the figures without a bound. Figures that only inform count only if nothing was judged.
func unjudged(findings []finding) (names []string) {
	someJudged := anyCheck(findings, func(finding, check) bool { return true })
	for _, f := range findings {
		if len(f.Checks) == 0 && (f.figure.Worse != neither || !someJudged) {
			names = append(names, f.Name)
		}
	}
	return names
}

func medianIsBeyond(f finding, c check) bool   { return !c.allows(f.Median, f.figure.Worse) }
func intervalIsBeyond(f finding, c check) bool { return c.contradicts(f.estimate, f.figure.Worse) }

// collect takes samples until a bound is missed, all bounds are met, or the looks are used up. With an error, it also
// returns the findings so far.
func (p samplingPlan) collect(sample sampler) ([]finding, error) {
	values := map[string][]float64{}
	done := 0
	var findings []finding
	look := func(total int, last bool) error {
		samples, err := sample(done, total-done)
		done = total
		for _, s := range samples {
			values[s.Name] = append(values[s.Name], s.Value)
		}
		var lacking []string
		findings, lacking = p.judge(values, last && err == nil)
		if err == nil && len(lacking) > 0 {
			return fmt.Errorf("there are no samples of %q", lacking)
		}
		return err
	}
	for i, total := range p.looks {
		last := i == len(p.looks)-1
		if last && i > 0 && p.lastIfWorse && !anyCheck(findings, medianIsBeyond) {
			break
		}
		err := look(total, last)
		if err != nil || has(findings, missed) || !has(findings, undecided) {
			return findings, err
		}
	}
	// A costly measurement may have too few pairs for any conclusive interval. If all its samples are beyond a bound,
	// it gets the pairs that it needs. The earlier looks could not have raised an alarm, so they used none of the risk.
	if fewest := fewestSamples(p.alpha); done < fewest && anyCheck(findings, intervalIsBeyond) {
		err := look(fewest, true)
		return findings, err
	}
	return findings, nil
}

// judge returns the findings, and the names of the figures that lack samples.
func (p samplingPlan) judge(values map[string][]float64, lastLook bool) (findings []finding, lacking []string) {
	for _, fig := range p.figures {
		samples := values[fig.Name]
		if len(samples) == 0 {
			lacking = append(lacking, fig.Name)
			continue
		}
		f := finding{Name: fig.Name, About: fig.About, estimate: estimateOf(samples, p.alpha), Checks: []check{}, Samples: samples, figure: fig}
		for _, b := range p.bounds[fig.Name] {
			f.Checks = append(f.Checks, check{b, b.judge(f.estimate, fig.Worse, lastLook)})
		}
		findings = append(findings, f)
	}
	return findings, lacking
}
