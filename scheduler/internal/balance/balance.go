package balance

import (
	"cmp"
	"math"
	"slices"
)

// JobTypesMax is the most types of jobs in one distribution.
const JobTypesMax = 8

// Load is the work that is planned for one device. Times are in nanoseconds, and the arrays are indexed by job
// type.
type Load struct {
	FinishTime float64 // from now until the device has finished its current work and the jobs in Count
	TimePerJob [JobTypesMax]float64
	Count      [JobTypesMax]int
}

// add plans n more jobs of a type for the device. A negative n removes jobs.
func (d *Load) add(typeIndex, n int) {
	d.Count[typeIndex] += n
	// The outer conversion prevents a fused multiply-add, whose rounding would vary with the platform.
	d.FinishTime += float64(float64(n) * d.TimePerJob[typeIndex])
}

const (
	// roundsMax bounds the passes over all pairs of devices.
	roundsMax = 16
	// swapJobsMax is the most jobs of one type that a swap moves, in exchange for any number of jobs of other types.
	swapJobsMax = 8
)

// Distribute adds counts[k] jobs of each type k to the loads, and returns the time at which the last device finishes.
// The optimum is hard to find (Lenstra, Shmoys, Tardos 1990, §4), so this is a heuristic. A greedy pass gives each job,
// longest type first, to the device that would finish it first. Pairs of devices then swap jobs.
func Distribute(loads []Load, counts []int) (end float64) {
	order := typesLongestFirst(loads, len(counts))
	for _, k := range order {
		for range counts[k] {
			firstToFinish(loads, k).add(k, 1)
		}
	}
	swapBetweenPairs(loads, order)
	for i := range loads {
		end = max(end, loads[i].FinishTime)
	}
	return end
}

// typesLongestFirst returns the indexes of the job types, ordered by their time summed over all devices.
func typesLongestFirst(loads []Load, typeCount int) []int {
	order, sums := make([]int, typeCount), make([]float64, typeCount)
	for k := range order {
		for i := range loads {
			order[k] = k
			sums[k] += loads[i].TimePerJob[k]
		}
	}
	slices.SortStableFunc(order, func(k, l int) int { return cmp.Compare(sums[l], sums[k]) })
	return order
}

// firstToFinish returns the load of the device that would finish one more job of type k first.
func firstToFinish(loads []Load, k int) *Load {
	first := &loads[0]
	for i := range loads {
		if d := &loads[i]; d.FinishTime+d.TimePerJob[k] < first.FinishTime+first.TimePerJob[k] {
			first = d
		}
	}
	return first
}

// swapBetweenPairs swaps jobs between all pairs of devices until no swap helps, or for at most roundsMax passes.
func swapBetweenPairs(loads []Load, order []int) {
	for round, swapped := 0, true; swapped && round < roundsMax; round++ {
		swapped = false
		for i := range loads {
			for j := range i {
				swapped = swapJobs(&loads[i], &loads[j], order) || swapped
			}
		}
	}
}

// swapJobs exchanges jobs between two devices if the later device then finishes earlier, and reports whether it has
// done so. For each type k, it tries moving n jobs from a to b, or from b to a if n is negative. It then evens out the
// two finishing times with the other types, in the given order.
func swapJobs(a, b *Load, order []int) (swapped bool) {
	for _, k := range order {
		from, to := *a, *b // Each trial starts from these copies, even after an earlier trial has improved a and b.
		for n := -min(to.Count[k], swapJobsMax); n <= min(from.Count[k], swapJobsMax); n++ {
			x, y := from, to
			x.add(k, -n)
			y.add(k, n)
			for _, l := range order {
				if l != k {
					// Each job of type l that moves from x to y narrows the gap by its time on both devices.
					ideal := int(math.Round((x.FinishTime - y.FinishTime) / (x.TimePerJob[l] + y.TimePerJob[l])))
					m := min(max(ideal, -y.Count[l]), x.Count[l])
					x.add(l, -m)
					y.add(l, m)
				}
			}
			// Require a gain of more than 1 ns, so that a rounding error does not count as a gain.
			if max(x.FinishTime, y.FinishTime) < max(a.FinishTime, b.FinishTime)-1 {
				*a, *b = x, y
				swapped = true
			}
		}
	}
	return swapped
}
