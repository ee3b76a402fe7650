package scheduler

import (
	"slices"
	"time"
)

// waitingWork predicts how long one average worker would need for the queued jobs. Running and parked
// jobs do not count, nor those of a tenant at its limit on devices, because another worker would not
// take them over. Without any worker, the prediction uses the default rate.
func (s *Scheduler) waitingWork() time.Duration {
	working := map[*worker]bool{}
	for _, d := range s.devices {
		if d.standing() {
			working[d.worker] = true
		}
	}
	var total time.Duration
	for _, j := range s.jobs { // a sum: any order
		if j.state == JobQueued && !j.caller.absent && !j.parked && j.owner.spareDevices() > 0 {
			total = min(total+s.nominal(j), durationMax)
		}
	}
	if total == 0 {
		return 0
	}
	return scale(float64(total) * float64(max(len(working), 1)))
}

// busyWorkers counts the workers that an autoscaler must keep. A draining worker is already being removed, and
// a helper got its part only because it was idle.
func (s *Scheduler) busyWorkers() int {
	n := 0
	needed := func(l *lease) bool { return !l.over && !l.helps }
	for _, w := range s.workers { // a sum: any order
		if !w.draining && slices.ContainsFunc(w.devices, func(d *device) bool { return slices.ContainsFunc(d.queue, needed) }) {
			n++
		}
	}
	return n
}
