package main

import (
	"math"
	"math/rand/v2"
	"testing"
)

// The ranks are those of the usual tables of the sign test.
func TestIntervalHasTheRanksOfTheSignTest(t *testing.T) {
	for _, c := range []struct {
		count      int
		alpha      float64
		low, high  float64
		conclusive bool
	}{
		{1, 0.05, 1, 1, false},
		{5, 0.05, 1, 5, false},
		{6, 0.05, 1, 6, true},
		{10, 0.05, 2, 9, true},
		{20, 0.05, 6, 15, true},
		{20, 0.01, 4, 17, true},
		{100, 0.05, 40, 61, true},
		{2000, 0.05, 956, 1045, true},
	} {
		var ranks []float64
		for _, i := range rand.New(rand.NewPCG(1, 1)).Perm(c.count) {
			ranks = append(ranks, float64(i+1))
		}
		e := estimateOf(ranks, c.alpha)
		if e.Low != c.low || e.High != c.high || e.Conclusive != c.conclusive || e.Median != float64(c.count+1)/2 {
			t.Errorf("%+v: got %+v", c, e)
		}
		if e.Conclusive != (c.count >= fewestSamples(c.alpha)) {
			t.Errorf("%+v: the fewest samples are %d", c, fewestSamples(c.alpha))
		}
	}
}

func TestIntervalKeepsItsConfidenceForSkewedNoise(t *testing.T) {
	const trials = 5000
	random := rand.New(rand.NewPCG(2, 2))
	samples := make([]float64, 20)
	var e estimate
	covered := 0
	for range trials {
		for i := range samples {
			samples[i] = random.ExpFloat64()
		}
		if e = estimateOf(samples, 0.05); e.Low <= math.Ln2 && math.Ln2 <= e.High {
			covered++
		}
	}
	if share := float64(covered) / trials; math.Abs(share-e.Confidence) > 0.012 {
		t.Errorf("%.3f of the intervals contain the median, but their confidence is %.3f", share, e.Confidence)
	}
}
