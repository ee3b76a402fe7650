package sim

import (
	"testing"
	"time"

	"rpp-node/cluster/state/fsm"
)

// lateProofLatency has 16 workers, which all work on one tenant's proof of four hours. A second tenant with the given
// weight submits a proof of an hour, together with another job. The proof therefore begins on one worker,
// and gets helpers only if they are moved to it while it runs.
func lateProofLatency(t *testing.T, weight uint32) time.Duration {
	m := &mix{
		workers: 16, voters: 1, needsAll: true, tenants: []fsm.TenantLimits{{Weight: 1}, {Weight: weight}},
		length: 2 * time.Hour, urgent: 100_000 * time.Hour, heartbeat: 3 * time.Second, audit: time.Minute,
	}
	var late *spec
	m.setUp = func(w *world) {
		w.noise = 0
		w.config.LongCircuits = true
		for _, o := range w.workers {
			o.slots[0].memory, o.slots[0].rate = 2*deviceMemory, middleRate
		}
		submit := func(tenant int, takes time.Duration) *spec {
			s := w.nextSpec(3, takes, 0).forCircuit(w.swarm.oldCircuits[tenant])
			s.setSplitProfile(16, 8<<30)
			s.demand.SplitProfile.Repeated = fsm.WholeTime * 5 / 100
			s.demand.SplitProfile.Extension = fsm.WholeTime * 27 / 100
			return w.request(greedyName(tenant), s).spec
		}
		w.at(20*time.Second, func() { submit(0, 4*time.Hour) })
		w.at(time.Minute, func() {
			late = submit(1, time.Hour)
			w.submitBuiltIn("other", 3, time.Minute, 1<<30)
		})
	}
	o := Run(1, Seams{mixed: m}, nil)
	if len(o.complaints()) > 0 || late.released == 0 {
		t.Fatalf("the proof is released at %v; complaints: %q", late.released, o.complaints())
	}
	return late.released - late.asked
}

// If no helper were moved, the late proof would take more than half an hour, whatever its weight.
func TestRunningProofGetsItsShareOfTheHelpers(t *testing.T) {
	equal, heavy := lateProofLatency(t, 1), lateProofLatency(t, 3)
	t.Logf("the proof takes %v with an equal weight, and %v with three times the weight", equal, heavy)
	if equal > 20*time.Minute || heavy > equal*3/4 {
		t.Error("want at most 20 minutes, and a quarter less with the higher weight")
	}
}
