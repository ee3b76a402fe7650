package output

import (
	"slices"

	"rpp-node/cluster/monitor/quantile"
)

// Quantiles are of a few runs; p95 is the smallest value that 95 % of them do not exceed.
type Quantiles struct {
	P50 float64 `json:"p50"`
	P95 float64 `json:"p95"`
	Max float64 `json:"max"`
}

func QuantilesOf(values []float64) Quantiles {
	v := slices.Clone(values)
	return Quantiles{P50: quantile.Of(v, 0.5), P95: quantile.Of(v, 0.95), Max: quantile.Of(v, 1)}
}
