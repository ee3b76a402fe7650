package usage

import (
	"slices"
	"time"
)

// windowSpan is how far status looks back, up to the minute.
const windowSpan = 15 * time.Minute

// account is a device's work for one rate key; without a device, what was released.
type account struct{ device, key string }

// sums have times in seconds. Of a device, cells, wall and cpu are of the proofs that tell its speed.
// abreast is wall, with each proof multiplied by the number of slots of its GPU that were busy.
type sums struct{ proofs, busy, cells, wall, cpu, abreast float64 }

func (s sums) plus(t sums) sums {
	return sums{s.proofs + t.proofs, s.busy + t.busy, s.cells + t.cells, s.wall + t.wall, s.cpu + t.cpu, s.abreast + t.abreast}
}

type minute struct {
	at   time.Time
	sums map[account]sums
}

type window []minute

func windowStart(now time.Time) time.Time { return now.Add(-windowSpan).Truncate(time.Minute) }

func (w *window) expire(now time.Time) {
	*w = slices.DeleteFunc(*w, func(m minute) bool { return m.at.Before(windowStart(now)) })
}

func (w *window) add(now time.Time, to account, s sums) {
	if at := now.Truncate(time.Minute); len(*w) == 0 || at.After((*w)[len(*w)-1].at) {
		w.expire(now)
		*w = append(*w, minute{at, map[account]sums{}})
	}
	last := (*w)[len(*w)-1].sums
	last[to] = last[to].plus(s)
}

// total is by device and key.
func (w *window) total(now time.Time) map[string]map[string]sums {
	w.expire(now)
	all := map[string]map[string]sums{}
	for _, m := range *w {
		for a, s := range m.sums {
			if all[a.device] == nil {
				all[a.device] = map[string]sums{}
			}
			all[a.device][a.key] = all[a.device][a.key].plus(s)
		}
	}
	return all
}
