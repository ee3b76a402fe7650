package scheduler

import (
	"cmp"
	"math"
	"slices"
)

// deviceLoad is a device's in an allotment. Times are nanoseconds.
type deviceLoad struct {
	finishTime float64 // with all of it
	timePerJob [allotJobTypesMax]float64
	count      [allotJobTypesMax]int
}

func (s *deviceLoad) add(typeIndex, n int) {
	s.count[typeIndex] += n
	s.finishTime += float64(float64(n) * s.timePerJob[typeIndex])
}

const (
	balanceRounds = 16
	// swapJobsMax jobs of one lot change hands at a time, against any number of another.
	swapJobsMax = 8
)

// balanceLoads deals out so many jobs of each lot, and returns when the last device ends. The best deal is hard to
// find (Lenstra, Shmoys, Tardos 1990, §4): this gives the longest jobs first to whoever ends them first, and then
// lets pairs of devices trade.
func balanceLoads(loads []deviceLoad, counts []int) (end float64) {
	order, sums := make([]int, len(counts)), make([]float64, len(counts))
	for k := range order {
		for i := range loads {
			order[k], sums[k] = k, sums[k]+loads[i].timePerJob[k]
		}
	}
	slices.SortStableFunc(order, func(k, l int) int { return cmp.Compare(sums[l], sums[k]) })
	for _, k := range order {
		for range counts[k] {
			first := &loads[0]
			for i := range loads {
				if s := &loads[i]; s.finishTime+s.timePerJob[k] < first.finishTime+first.timePerJob[k] {
					first = s
				}
			}
			first.add(k, 1)
		}
	}
	for round, swapped := 0, true; swapped && round < balanceRounds; round++ {
		swapped = false
		for i := range loads {
			for j := range i {
				swapped = swapJobs(&loads[i], &loads[j], order) || swapped
			}
		}
	}
	for i := range loads {
		end = max(end, loads[i].finishTime)
	}
	return end
}

// swapJobs has the later of two devices end earlier, if it can: some jobs of a lot go one way or the other, and the
// other lots, longest first, even that out.
func swapJobs(a, b *deviceLoad, order []int) (swapped bool) {
	for _, k := range order {
		from, to := *a, *b
		for n := -min(to.count[k], swapJobsMax); n <= min(from.count[k], swapJobsMax); n++ {
			x, y := from, to
			x.add(k, -n)
			y.add(k, n)
			for _, l := range order {
				if l != k {
					m := min(max(int(math.Round((x.finishTime-y.finishTime)/(x.timePerJob[l]+y.timePerJob[l]))), -y.count[l]), x.count[l])
					x.add(l, -m)
					y.add(l, m)
				}
			}
			if max(x.finishTime, y.finishTime) < max(a.finishTime, b.finishTime)-1 {
				*a, *b, swapped = x, y, true
			}
		}
	}
	return swapped
}
