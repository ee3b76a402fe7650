package capacity

import (
	"math"
	"math/bits"
	"slices"
)

// ratio returns part / whole, or 0 if whole is 0, because JSON cannot encode the result of a division by zero.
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

// Interval is an 80 % prediction interval: a further run falls inside it 8 times in 10.
type Interval struct {
	Low  float64 `json:"low"`
	High float64 `json:"high"`
}

// edge returns the rank, counted from either end, of the two among n sorted values that bound an Interval. The values
// cut the number line into n+1 pieces, and a further value is equally likely to fall into each. A tenth of the pieces
// is therefore left outside at each end.
func edge(n int) int { return max((n+1)/10, 1) }

// interval returns the Interval of a sample, which it sorts in place.
func interval(list []float64) Interval {
	if len(list) == 0 {
		return Interval{}
	}
	slices.Sort(list)
	return Interval{list[edge(len(list))-1], list[len(list)-edge(len(list))]}
}

// deviate returns element n of a fixed sequence of standard normal values. The sequence applies the inverse normal
// distribution to the van der Corput sequence, so every prefix is spread evenly around 0. Random values would shift the
// median of a few runs.
func deviate(n uint64) float64 {
	return math.Sqrt2 * math.Erfinv(float64(bits.Reverse64(n+1))/(1<<63)-1)
}

// line fits y = a + b·x by least squares, and keeps a and b from being negative. If all x are equal, or if a would be
// negative, the line passes through the origin.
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
