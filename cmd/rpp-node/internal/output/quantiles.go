package output

import (
	"math"
	"slices"
)

// Quantiles are of a few runs; p95 is the smallest value that 95 % of them do not exceed.
type Quantiles struct {
	P50 float64 `json:"p50"`
	P95 float64 `json:"p95"`
	Max float64 `json:"max"`
}

func QuantilesOf(values []float64) Quantiles {
	v := slices.Sorted(slices.Values(values))
	at := func(q float64) float64 { return v[int(math.Ceil(q*float64(len(v))))-1] }
	return Quantiles{P50: at(0.5), P95: at(0.95), Max: v[len(v)-1]}
}
