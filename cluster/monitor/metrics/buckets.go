package metrics

import (
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// latencyMillis has edges at the budgets of requirements and alerts: 3200, 5500, 6000.
var latencyMillis = []float64{
	1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000, 3200, 4000, 5500, 6000, 8000,
	10_000, 20_000, 30_000, 60_000, 120_000,
}

// longMillis continues latencyMillis up to four days, for proofs and for the streams that watch them.
var longMillis = slices.Concat(latencyMillis,
	multiples(time.Minute.Seconds()*1000, 3, 5, 10, 15, 20, 30, 45), multiples(time.Hour.Seconds()*1000, 1, 1.5, 2, 3, 4, 6, 8, 12, 24, 48, 96))

// The dashboards show quantiles of these histograms.
var (
	provingMillis      = subdivided(longMillis, 100)
	verificationMillis = subdivided(latencyMillis, 10)

	// waitSeconds has edges at the goals: 1, 10 and 30 seconds. A job behind long proofs waits for hours.
	waitSeconds = subdivided(slices.Concat([]float64{.01, .03, .1, .3, 1, 3, 10, 30, 100, 300, 600, 1800}, multiples(3600, 1, 2, 4, 8, 24, 96)), 1)

	// proofBytes has edges at the goal of 512 KiB and at the bound of 4 MiB. In the usual range, each doubling has
	// eight buckets.
	proofBytes = subdivided(slices.Concat(
		[]float64{16 << 10, 32 << 10},
		prometheus.LinearBuckets(64<<10, 8<<10, 8), prometheus.LinearBuckets(128<<10, 16<<10, 8),
		prometheus.LinearBuckets(256<<10, 32<<10, 8), prometheus.LinearBuckets(512<<10, 64<<10, 8),
		[]float64{1 << 20, 2 << 20, 4 << 20},
	), 0)
)

func multiples(unit float64, counts ...float64) (edges []float64) {
	for _, n := range counts {
		edges = append(edges, n*unit)
	}
	return edges
}

// bucketRatio is the largest ratio of the two edges of a subdivided bucket, before rounding.
const bucketRatio = 1.25

// subdivided splits the wide buckets above a boundary. Proofs of one circuit have nearly equal times and sizes, so a
// quantile is only as exact as their bucket is narrow. All given edges stay, because users' queries may name them.
func subdivided(edges []float64, from float64) []float64 {
	all := slices.Clone(edges)
	for i, high := range edges[1:] {
		low := edges[i]
		if low < from || high <= low*bucketRatio {
			continue
		}
		parts := math.Ceil(math.Log(high/low) / math.Log(bucketRatio))
		for part := 1.0; part < parts; part++ {
			all = append(all, withTwoDigits(low*math.Pow(high/low, part/parts)))
		}
	}
	slices.Sort(all)
	return all
}

func withTwoDigits(x float64) float64 {
	rounded, _ := strconv.ParseFloat(strconv.FormatFloat(x, 'e', 1, 64), 64) // The text is a valid number.
	return rounded
}
