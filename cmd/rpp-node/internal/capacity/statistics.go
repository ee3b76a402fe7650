package capacity

import (
	"math"
	"math/bits"
	"slices"
)

// ratio is 0 of nothing.
func ratio(part, whole float64) float64 {
	if whole == 0 {
		return 0
	}
	return part / whole
}

func total[N int | float64](list []N) (sum N) {
	for _, v := range list {
		sum += v
	}
	return sum
}

func mean(list []float64) float64 { return ratio(total(list), float64(len(list))) }

// Interval holds the outcome 8 times in 10.
type Interval struct {
	Low  float64 `json:"low"`
	High float64 `json:"high"`
}

// edge is which of n values, from either end, bounds an Interval: they cut the line into n+1
// pieces, and the next value falls into each equally often.
func edge(n int) int { return max((n+1)/10, 1) }

// interval sorts the list.
func interval(list []float64) Interval {
	if len(list) == 0 {
		return Interval{}
	}
	slices.Sort(list)
	return Interval{list[edge(len(list))-1], list[len(list)-edge(len(list))]}
}

// deviate is the nth of normal deviates of which any first few lie evenly around 0: random ones
// would move the median of a few runs.
func deviate(n uint64) float64 {
	return math.Sqrt2 * math.Erfinv(float64(bits.Reverse64(n+1))/(1<<63)-1)
}

// line is y = a + b·x by least squares, with neither below 0; of one x it goes through the origin.
func line(x, y []float64) (a, b float64) {
	mx, my, xx, xy := mean(x), mean(y), 0.0, 0.0
	for i := range x {
		xx, xy = xx+(x[i]-mx)*(x[i]-mx), xy+(x[i]-mx)*(y[i]-my)
	}
	if b = max(ratio(xy, xx), 0); xx == 0 || b*mx > my {
		return 0, my / mx
	}
	return my - b*mx, b
}
