package scheduler

import (
	"cmp"
	"math"
	"slices"
)

// share is a device's in an allotment. Times are nanoseconds.
type share struct {
	end   float64 // with all of it
	each  [allotLots]float64
	count [allotLots]int
}

func (s *share) add(lot, n int) {
	s.count[lot] += n
	s.end += float64(float64(n) * s.each[lot])
}

const (
	balanceRounds = 16
	// tradeMost jobs of one lot change hands at a time, against any number of another.
	tradeMost = 8
)

// balance deals out so many jobs of each lot, and returns when the last device ends. The best deal is hard to
// find (Lenstra, Shmoys, Tardos 1990, §4): this gives the longest jobs first to whoever ends them first, and then
// lets pairs of devices trade.
func balance(shares []share, counts []int) (end float64) {
	order, sums := make([]int, len(counts)), make([]float64, len(counts))
	for k := range order {
		for i := range shares {
			order[k], sums[k] = k, sums[k]+shares[i].each[k]
		}
	}
	slices.SortStableFunc(order, func(k, l int) int { return cmp.Compare(sums[l], sums[k]) })
	for _, k := range order {
		for range counts[k] {
			first := &shares[0]
			for i := range shares {
				if s := &shares[i]; s.end+s.each[k] < first.end+first.each[k] {
					first = s
				}
			}
			first.add(k, 1)
		}
	}
	for round, traded := 0, true; traded && round < balanceRounds; round++ {
		traded = false
		for i := range shares {
			for j := range i {
				traded = trade(&shares[i], &shares[j], order) || traded
			}
		}
	}
	for i := range shares {
		end = max(end, shares[i].end)
	}
	return end
}

// trade has the later of two devices end earlier, if it can: some jobs of a lot go one way or the other, and the
// other lots, longest first, even that out.
func trade(a, b *share, order []int) (traded bool) {
	for _, k := range order {
		from, to := *a, *b
		for n := -min(to.count[k], tradeMost); n <= min(from.count[k], tradeMost); n++ {
			x, y := from, to
			x.add(k, -n)
			y.add(k, n)
			for _, l := range order {
				if l != k {
					m := min(max(int(math.Round((x.end-y.end)/(x.each[l]+y.each[l]))), -y.count[l]), x.count[l])
					x.add(l, -m)
					y.add(l, m)
				}
			}
			if max(x.end, y.end) < max(a.end, b.end)-1 {
				*a, *b, traded = x, y, true
			}
		}
	}
	return traded
}
