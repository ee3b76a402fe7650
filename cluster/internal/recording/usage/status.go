package usage

import (
	"cmp"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/monitor/load"
)

// Describe adds to a status, which has its devices, what they have made lately and could make.
func (r *Recorder) Describe(now time.Time, status *rppv1.StatusResponse) {
	on, shown := Machines{}, map[string]*rppv1.Device{}
	for _, m := range status.Members {
		on[m.Name] = m.Machine
		for _, d := range m.Devices {
			shown[d.Name] = d
		}
	}
	seconds := func(since time.Time) float64 { return max(min(now.Sub(since), now.Sub(windowStart(now))).Seconds(), 1) }
	recent, working := r.recent.total(now), r.working()
	released, cores := recent[""], on.divide(working)
	c := &rppv1.Capacity{WindowMs: int64(1000 * seconds(r.began)), ProofsPerHour: 3600 * sum(released).proofs / seconds(r.began)}
	var w *rppv1.WorkerCapacity
	var apart map[*device]share // how its devices would share a machine of their own
	for i, d := range working {
		if w.GetName() != string(d.worker) {
			w, apart = &rppv1.WorkerCapacity{Name: string(d.worker)}, on.divide(ofFirstWorker(working[i:]))
			c.Workers = append(c.Workers, w)
		}
		own, line := recent[d.Name], cmp.Or(shown[d.Name], &rppv1.Device{})
		s, shares := cores[d]
		timed := withTwins(d, working, recent, cores)
		line.SustainedRates = map[string]float64{}
		for key, rate := range line.Rates {
			line.SustainedRates[key] = rate * s.keeps(own[key])
		}
		busy, most := min(1, (sum(own).busy+d.running(now).Seconds())/seconds(d.came)), perHour(released, timed, line.Rates, s)
		w.Devices++
		w.SharesCores = w.SharesCores || shares
		w.ProofsPerHour += 3600 * sum(own).proofs / seconds(r.began) // Over the same time as the total.
		w.Utilisation += (busy - w.Utilisation) / float64(w.Devices)
		w.MostPerHour += most
		w.AnotherPerHour += perHour(released, timed, line.Rates, apart[d])
		c.Utilisation += busy / float64(len(working))
		c.MostPerHour += most
	}
	status.Capacity = c
}

// withTwins returns a device's sums by key. For a key that it has not timed, it takes the sums of an equal device, because
// a calibration can be far from the speed for a real circuit. A time that other devices have lengthened does not count.
func withTwins(d *device, working []*device, recent map[string]map[string]sums, cores map[*device]share) map[string]sums {
	timed := map[string]sums{}
	for key := range recent[""] {
		timed[key] = recent[d.Name][key]
		for _, e := range working {
			its := recent[e.Name][key]
			s, shares := cores[e]
			contended := shares && its.cpu <= s.together*its.wall
			if timed[key].wall == 0 && its.wall > 0 && !contended && d.resembles(e, key) {
				timed[key] = its
			}
		}
	}
	return timed
}

// resembles reports whether two devices have the same kernels and threads, and calibrations that differ only by noise.
func (d *device) resembles(e *device, key string) bool {
	const noise = 1.5
	own, other := d.Rates[load.Nearest(d.Rates, key)], e.Rates[load.Nearest(e.Rates, key)]
	return d.Kernels == e.Kernels && d.Threads == e.Threads && max(own, other) <= noise*min(own, other)
}

func ofFirstWorker(devices []*device) []*device {
	for i, d := range devices {
		if d.worker != devices[0].worker {
			return devices[:i]
		}
	}
	return devices
}

func sum(byKey map[string]sums) (all sums) {
	for _, s := range byKey {
		all = all.plus(s)
	}
	return all
}

// perHour is how many proofs of the released mix a device would make that is never idle; 0 if
// that is not known.
func perHour(released, own map[string]sums, rates map[string]float64, cores share) float64 {
	seconds := 0.0
	for key, mix := range released {
		rate := rates[load.Nearest(rates, key)]
		if timed := own[key]; timed.wall > 0 { // steadier than the scheduler's, which follows the last few
			rate = timed.cells / timed.wall
		}
		if rate == 0 {
			return 0
		}
		seconds += mix.cells / (rate * cores.keeps(own[key]))
	}
	if seconds == 0 {
		return 0
	}
	return 3600 * sum(released).proofs / seconds
}
