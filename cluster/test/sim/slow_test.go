package sim

import (
	"slices"
	"testing"
	"time"

	"rpp-node/prover/platform/testenv"
)

// batchTime returns the time that four equal workers need for 200 jobs of a second. One worker's jobs take slowdown
// times as long after a quarter of the batch.
func batchTime(t *testing.T, seed uint64, slowdown float64) time.Duration {
	const workers, jobs, begin = 4, 200, 20 * time.Second
	m := &mix{workers: workers, needsAll: true, length: 10 * time.Minute, urgent: 10_000 * time.Hour, heartbeat: 2 * time.Second, audit: 5 * time.Second}
	m.setUp = func(w *world) {
		w.config.WaitMax = time.Hour
		for _, o := range w.workers {
			o.slots[0].rate = middleRate
		}
		w.client.after(begin, func() {
			for range jobs {
				w.submitBuiltIn("acme", 3, time.Second, 1<<30)
			}
		})
		w.client.after(begin+jobs*time.Second/workers/4, func() {
			s := w.workers[0].slots[0]
			s.slow, s.troubled = slowdown, slowdown > 1
		})
	}
	o := Run(seed, Seams{mixed: m}, nil)
	latencies := o.ledger.waits(func(*spec) bool { return true }, func(s *spec) time.Duration { return s.released })
	if len(o.complaints()) > 0 || len(latencies) != jobs {
		t.Fatalf("seed %d: %d of %d jobs were released: %q", seed, len(latencies), jobs, o.complaints())
	}
	return slices.Max(latencies)
}

// One of four workers becomes ten times slower. An ideal schedule then takes 1.22 times as long, and a fixed division of
// the jobs 7.75 times.
func TestSlowWorkerCostsLittle(t *testing.T) {
	testenv.Long(t)
	for seed := range uint64(5) {
		even, slowed := batchTime(t, seed, 1), batchTime(t, seed, 10)
		t.Logf("seed %d: %v, and %v with a slow worker", seed, even, slowed)
		if slowed <= even || slowed > even*3/2 {
			t.Errorf("seed %d: want a longer time, but at most 1.5 times as long", seed)
		}
	}
}
