package sim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/platform/testenv"
)

// spot has eight workers and one proof of shape H that takes 20 hours on one of them. A lost worker gives two minutes of
// notice, and returns empty after three minutes.
type spot struct {
	at          time.Duration // of a single loss
	coordinator bool          // whether that loss is the coordinator's
	perHour     float64       // the rate of random losses of each worker
	seed        uint64
}

const (
	spotWorkers = 8
	// spotLength ends a run, and is the latency of a proof that is not released.
	spotLength = 40 * time.Hour
)

// run returns the proof's latency.
func (c spot) run() time.Duration {
	var long *spec
	m := &mix{
		workers: spotWorkers, voters: 1, needsAll: true, tenants: []fsm.TenantLimits{{Weight: 1}},
		length: spotLength, urgent: 100_000 * time.Hour, heartbeat: 10 * time.Second, audit: 10 * time.Minute,
	}
	m.setUp = func(w *world) {
		w.noise = 0
		w.config.CircuitTimeLimit = time.Hour
		w.config.LongCircuits = true
		for _, o := range w.workers {
			o.slots[0].memory = 64 << 30
			o.slots[0].rate = middleRate
			o.pauses = true
		}
		long = w.nextSpec(3, 20*time.Hour, 0).forCircuit(w.swarm.oldCircuits[0]).attached()
		long.statement.WitnessBytes = 1 << 30
		long.setSplitProfile(16, 48<<30)
		long.demand.SplitProfile.Repeated = fsm.WholeTime / 100
		long.demand.SplitProfile.Extension = fsm.WholeTime * 15 / 100
		w.at(20*time.Second, func() { w.request(greedyName(0), long) })
		c.planLosses(w)
	}
	w := &world{rng: rand.New(rand.NewPCG(0, 0x73696d)), seams: &Seams{mixed: m}, leaders: map[uint64]*voter{}}
	w.oracle = newOracle(w)
	w.populate()
	w.run(spotLength, m.audit, func() bool { return long.released != 0 })
	if long.released == 0 {
		return spotLength
	}
	return long.released - long.asked
}

func (c spot) planLosses(w *world) {
	lose := func(o *worker) {
		if !o.up || o.reclaimed {
			return
		}
		o.reclaimed = true
		o.input(func() { o.state.Reclaim(o.wall().Add(2 * time.Minute)) })
		w.at(w.now+2*time.Minute, func() { o.crash(true) })
		w.at(w.now+5*time.Minute, o.open)
	}
	if c.at > 0 {
		w.at(c.at, func() {
			if list := w.runningMembers(!c.coordinator); len(list) > 0 {
				lose(list[len(list)-1].worker)
			}
		})
	}
	random := rand.New(rand.NewPCG(c.seed, 1))
	for at := time.Duration(0); c.perHour > 0 && at < spotLength; {
		at += time.Duration(random.ExpFloat64() / (spotWorkers * c.perHour) * float64(time.Hour))
		o := w.workers[random.IntN(spotWorkers)]
		w.at(at, func() { lose(o) })
	}
}

// TestSpotGate limits what single losses, and random losses of 10 % of the workers an hour, cost a long proof.
func TestSpotGate(t *testing.T) {
	testenv.Gate(t, "gate-tenants")
	const (
		runs        = 7
		medianLimit = 280 * time.Minute
		helperLimit = 45 * time.Minute
	)
	calm := spot{}.run()
	var helper, coordinator time.Duration
	for _, minute := range []time.Duration{40, 100, 145} {
		helper = max(helper, spot{at: minute * time.Minute}.run()-calm)
		coordinator = max(coordinator, spot{at: minute * time.Minute, coordinator: true}.run()-calm)
	}
	var latencies []time.Duration
	for seed := range uint64(runs) {
		latencies = append(latencies, spot{perHour: 0.1, seed: seed}.run().Round(time.Minute))
	}
	t.Logf("latencies by seed: %v", latencies)
	slices.Sort(latencies)
	median, longest := latencies[runs/2], latencies[runs-1]
	fmt.Printf("spot calm_min=%.0f median_min=%.0f longest_min=%.0f helper_delay_min=%.0f coordinator_delay_min=%.0f\n",
		calm.Minutes(), median.Minutes(), longest.Minutes(), helper.Minutes(), coordinator.Minutes())
	if median > medianLimit || helper > helperLimit {
		t.Errorf("the limits are median_min=%.0f helper_delay_min=%.0f", medianLimit.Minutes(), helperLimit.Minutes())
	}
	if longest >= spotLength {
		t.Error("a proof was not released")
	}
}
