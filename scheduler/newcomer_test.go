package scheduler

import (
	"testing"
	"time"
)

func TestNewDeviceKeepsALongPartThatIsLate(t *testing.T) {
	w := settledWorld(1)
	w.queue(1, "t", 30*time.Minute)
	w.add("new", &modelDevice{rate: 1000})
	j := w.jobs[w.queue(1, "t", time.Minute, builtIn(Transaction))[0]]
	j.spec.Cells *= 3
	if w.run(3*time.Minute+5*time.Second, nil); !j.released {
		t.Error("the proof was discarded")
	}
}

// Two new workers hold the part and its hedge, and always say that they have just begun.
func TestNewDevicesCannotHoldALongPartForEver(t *testing.T) {
	w := settledWorld(1)
	w.queue(1, "t", 30*time.Minute)
	liars := []*modelWorker{w.add("x", &modelDevice{rate: 1000}), w.add("y", &modelDevice{rate: 1000})}
	j := w.jobs[w.queue(1, "t", time.Minute, builtIn(Transaction))[0]]
	hedged := false
	w.run(35*time.Minute, func() bool {
		for _, x := range liars {
			for _, p := range x.devices[0].parts {
				p.since, p.run = w.now, -1
			}
		}
		hedged = hedged || w.s.hedgeCount > 0
		return j.done
	})
	if !hedged || !j.released {
		t.Errorf("hedged: %v, released: %v", hedged, j.released)
	}
}
