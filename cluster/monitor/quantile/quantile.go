package quantile

import (
	"cmp"
	"math"
	"slices"
)

// Of returns the smallest value that a share of the values does not exceed, or zero if there is none. It sorts the values.
func Of[T cmp.Ordered](values []T, share float64) (zero T) {
	if len(values) == 0 {
		return zero
	}
	slices.Sort(values)
	rank := int(math.Ceil(share * float64(len(values))))
	return values[max(rank, 1)-1]
}
