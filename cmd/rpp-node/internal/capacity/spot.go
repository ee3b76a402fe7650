package capacity

import (
	"math/rand/v2"
	"slices"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/scheduler"
)

// A model of spot machines. Each is taken away at a random moment after a notice, and an empty replacement joins later.

const (
	// reclaimNotice is the notice that EC2 gives.
	reclaimNotice = 2 * time.Minute
	// defaultReplaceAfter is the time from a loss until the replacement has joined, unless a kind states it.
	defaultReplaceAfter = 3 * time.Minute
)

// spot says how the devices of a kind are lost. The zero value is for devices that stay.
type spot struct {
	perHour      float64
	replaceAfter time.Duration
}

func (q *Question) spotOf(k *Kind) spot {
	return spot{given(k.LossRate, q.LossRate), time.Duration(given(k.ReplaceAfter, config.Duration(defaultReplaceAfter)))}
}

// HasLosses reports whether the devices of some kind can be taken away.
func (q *Question) HasLosses() bool {
	if q.Fleet == nil {
		return q.LossRate > 0
	}
	return slices.ContainsFunc(q.Fleet.Kinds, func(k Kind) bool { return q.spotOf(&k).perHour > 0 })
}

// checkLosses refuses a question with more losses than can be simulated.
func (s *study) checkLosses() error {
	losses := 0.0
	for _, k := range s.Fleet.Kinds {
		losses += s.spotOf(&k).perHour * float64(max(k.Count, k.most())) * s.demand.span.Hours()
	}
	if losses*float64(s.Seeds) > workMax {
		return refuse("%.0f lost devices with %d seeds exceed the limit of %d simulated losses: choose a shorter period or fewer seeds", losses, s.Seeds, workMax)
	}
	return nil
}

// horizon ends a run in which a proof is lost again and again.
func (r *run) horizon() time.Duration {
	if r.tally.lost == 0 {
		return 1<<63 - 1
	}
	return r.span + 2*proofMax
}

// planLoss draws the moment of the device's next loss. Each device has its own generator, so that fleets of different sizes
// meet the same losses.
func (d *device) planLoss(random *rand.Rand) {
	if d.perHour == 0 {
		return
	}
	r := d.run
	const longestHours = 1e6 // This is beyond every run, and fits a duration.
	notice := max(r.now, d.from) + time.Duration(min(random.ExpFloat64()/d.perHour, longestHours)*float64(time.Hour))
	r.at(notice, func() {
		d.reclaimAt = r.time().Add(reclaimNotice)
		d.beat()
	})
	r.at(notice+reclaimNotice, d.vanish)
	r.at(notice+reclaimNotice+d.replaceAfter, func() {
		d.absent = false
		r.changes = max(r.changes, r.now+patience/4)
		d.join()
		r.review()
		d.planLoss(random)
	})
}

// vanish takes the device away, with all its parts and results.
func (d *device) vanish() {
	waiting := d.queue
	d.queue = nil
	for _, p := range append(waiting, d.paused, d.running) {
		if p != nil {
			d.remove(p)
		}
	}
	d.reporting = nil
	d.former = nil
	d.stepEnds = 0
	d.reclaimAt = time.Time{}
	d.absent = true
	d.losses++
	d.run.tally.lost++
	d.run.step(scheduler.WorkerLost{Worker: d.worker, Dead: true})
}
