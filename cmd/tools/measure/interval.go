package main

import (
	"math"
	"slices"
)

// risk is the probability that any interval of a group of figures misses its true median, at any look.
const risk = 0.05

// An estimate is the median of some samples, with an interval between two of those samples. The interval assumes
// independent samples, but no distribution, so a few disturbed runs cannot move it.
type estimate struct {
	Median     float64 `json:"median"`
	Low        float64 `json:"low"`
	High       float64 `json:"high"`
	Count      int     `json:"count"`
	Confidence float64 `json:"confidence"` // that this interval contains the true median
	// Conclusive is false if the samples are too few for the confidence that was asked for. The interval is then their range.
	Conclusive bool `json:"conclusive"`
}

// estimateOf returns the narrowest symmetric interval that misses the median with a probability of at most alpha.
// It needs at least one sample.
func estimateOf(samples []float64, alpha float64) estimate {
	sorted := slices.Sorted(slices.Values(samples))
	n := len(sorted)
	// If the interval omits k samples at each end, it misses when at most k samples are on one side of the median.
	omitted, miss := 0, 2*binomial(n, 0)
	for miss+2*binomial(n, omitted+1) <= alpha {
		omitted++
		miss += 2 * binomial(n, omitted)
	}
	return estimate{
		Median: (sorted[(n-1)/2] + sorted[n/2]) / 2, Low: sorted[omitted], High: sorted[n-1-omitted],
		Count: n, Confidence: 1 - miss, Conclusive: miss <= alpha,
	}
}

// binomial returns the probability that exactly k of n fair coins show heads.
func binomial(n, k int) float64 {
	logFactorial := func(x int) float64 {
		value, _ := math.Lgamma(float64(x + 1))
		return value
	}
	return math.Exp(logFactorial(n) - logFactorial(k) - logFactorial(n-k) - float64(n)*math.Ln2)
}

// fewestSamples returns the smallest number of samples whose range is a conclusive interval.
func fewestSamples(alpha float64) int {
	n := 1
	for 2*binomial(n, 0) > alpha {
		n++
	}
	return n
}
