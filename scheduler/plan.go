package scheduler

import (
	"cmp"
	"fmt"
	"slices"
)

// The model of a proof that is split, by measurements of state/block-512 (docs/performance.md).
const (
	// repeatedShare of a proof's time is not shared: expansion, interpolation, lookup columns, the crown.
	repeatedShare = 0.16
	// wireBytes for each cell go between the conductor and each helper.
	wireBytes = 0.5
	// splitGain is how much of the time a split must save, seatGain each further device.
	splitGain, seatGain = 0.3, 0.05
	// alike is how many times slower a device may seem before that counts: rates are noisy, and a
	// device that is never chosen is never measured again. Equal cores whose other threads are busy differ by
	// half; a helper that does take twice as long has a shard stolen.
	alike = 2
)

// plan says which devices are to share a job that would be granted to first, and in what share of
// its time; none if it stays whole. why is for the grant's reason.
func (s *Scheduler) plan(j *job, first *device) (crew []*device, share float64, why string) {
	whole := first.run(j)
	kept := func(reason string) ([]*device, float64, string) { return nil, 0, "; not split: " + reason }
	switch {
	case s.config.SplitMax < 2 || j.Shards < 2:
		return nil, 0, ""
	case j.Cells < s.config.SplitCells:
		return kept(fmt.Sprintf("the job takes %s, which is too short to gain from a split", brief(whole)))
	case j.splits > 0 || j.alone || j.wanted > 1 || len(j.avoided) > 0 || len(j.helpers) > 0:
		return kept("an attempt has failed")
	case j.more || s.othersWait():
		return kept("other jobs are waiting")
	case !s.seats(first, j):
		return kept("the device is busy or does not take part in splits")
	}
	idle := []*device{first}
	for _, d := range s.devices {
		if d != first && s.seats(d, j) && s.linked(first.worker, d.worker) && !slices.ContainsFunc(idle, d.sharesGPU) {
			idle = append(idle, d)
		}
	}
	if len(idle) == 1 {
		return kept("no idle device can help")
	}
	slices.SortStableFunc(idle[1:], func(a, b *device) int { return cmp.Compare(slowness(a, first, j), slowness(b, first, j)) })
	bar := 1 - splitGain
	for k := 2; k <= min(len(idle), j.Shards, s.config.SplitMax, j.owner.spareDevices()); k++ {
		busiest := float64((j.Shards+k-1)/k) / float64(j.Shards)
		wire := (float64(wireBytes*float64(j.Cells)) + float64(j.InputBytes)) * float64(k-1) / s.config.SplitBandwidth
		if t := (repeatedShare+(1-repeatedShare)*busiest)*slowness(idle[k-1], first, j) + wire/whole.Seconds(); t <= bar {
			crew, share, bar = idle[:k], t, t-seatGain
		}
	}
	if crew == nil {
		return kept(fmt.Sprintf("the job takes %s, and the network or slower devices would cancel the gain", brief(whole)))
	}
	return crew, share, fmt.Sprintf("%s, split over %d devices: %s instead of %s", kind(j.RateKey, j.Class), len(crew), brief(scale(float64(whole)*share)), brief(whole))
}

// slowness is how many times the conductor's time a helper takes, by the kinder of what is known
// about such jobs and about the devices: only conductors are timed.
func slowness(d, conductor *device, j *job) float64 {
	if times := min(d.cellTime(j.rate)/conductor.cellTime(j.rate), d.fallback/conductor.fallback); times > alike {
		return times
	}
	return 1
}

// othersWait tells whether there is more to begin than the job that is being placed.
func (s *Scheduler) othersWait() bool {
	s.reservations.purge(s)
	return s.waiting() > 1 || s.reservations.count() > 0 || slices.ContainsFunc(s.devices, func(d *device) bool {
		l := d.head()
		return d.ahead() > 0 || l != nil && s.disbelieved(l)
	})
}

// seats tells whether the device can have a seat in the job's proof. It must run the cluster's
// build, which is the reference's.
func (s *Scheduler) seats(d *device, j *job) bool {
	return s.idle(d) && d.worker.shares && !d.worker.outbound && d.build == s.config.Build && d.holds(j.SeatBytes, j.Level) && d.supports(j) &&
		d.worker.reclaimAt.IsZero() && !s.now.Before(d.apartUntil)
}

func (s *Scheduler) linked(a, b *worker) bool {
	return !s.now.Before(a.cutOff[b.id]) && !s.now.Before(b.cutOff[a.id])
}
