package scheduler

import (
	"testing"
	"time"
)

func (w *world) cancelJobs(ids ...JobID) {
	for _, id := range ids {
		w.jobs[id].done = true
		w.step(JobCancelled{id})
	}
}

// settledWorld has devices of 1,000 cells a second that are all trusted.
func settledWorld(devices int) *world {
	w := worldOf([]float64{1000, 1000, 1000, 1000}[:devices]...)
	w.queue(devices, "first", time.Second)
	w.run(time.Minute, w.allDone)
	return w
}

func TestUnusedPredictionsDoNotShutOutOtherTenants(t *testing.T) {
	for _, name := range []string{"arrives before the cancellation", "arrives after the cancellation", "over-predicted"} {
		t.Run(name, func(t *testing.T) {
			w := settledWorld(2)
			long := w.queue(2, "a", 50*time.Minute)
			w.queue(100, "a", 5*time.Second)
			var id JobID
			arrive := func() { id = w.queue(1, "b", time.Second)[0] }
			switch name {
			case "arrives before the cancellation":
				w.run(time.Second, nil)
				arrive()
				w.cancelJobs(long...)
			case "arrives after the cancellation":
				w.run(time.Second, nil)
				w.cancelJobs(long...)
				arrive()
			default:
				for _, id := range long {
					w.jobs[id].spec.Cells = 1000
				}
				w.run(2*time.Second, nil)
				arrive()
			}
			if w.run(12*time.Second, nil); !w.jobs[id].released {
				t.Error("the other tenant's job still waits")
			}
		})
	}
}

// Tenant c gets ahead while tenant a has paid in advance. The refund lets a catch up with c, but not hold back b.
func TestRefundDoesNotShutOutOtherTenants(t *testing.T) {
	w := settledWorld(4)
	long := w.queue(1, "a", 50*time.Minute)
	w.queue(200, "c", 5*time.Second)
	w.queue(100, "a", 5*time.Second)
	w.run(3*time.Minute, nil)
	w.cancelJobs(long...)
	id := w.queue(1, "b", time.Second)[0]
	if w.run(12*time.Second, nil); !w.jobs[id].released {
		t.Error("the other tenant's job still waits")
	}
}
