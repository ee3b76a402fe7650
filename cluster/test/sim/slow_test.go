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

// burstTime returns the time that four equal workers need for 16 jobs of 0.4 s. The workers have already proved such
// jobs, so all 16 are granted at once, and the leader's queue stays empty. One worker's jobs take slowdown times as long.
func burstTime(t *testing.T, seed uint64, slowdown float64) time.Duration {
	const workers, jobs, takes = 4, 16, 400 * time.Millisecond
	m := &mix{workers: workers, needsAll: true, length: 3 * time.Minute, urgent: 10_000 * time.Hour, heartbeat: 2 * time.Second, audit: 5 * time.Second}
	m.setUp = func(w *world) {
		for _, o := range w.workers {
			o.slots[0].rate = middleRate
		}
		submit := func(tenant string) {
			for range jobs {
				w.submitBuiltIn(tenant, 3, takes, 1<<30)
			}
		}
		w.client.after(20*time.Second, func() { submit("earlier") })
		w.client.after(time.Minute, func() {
			s := w.workers[0].slots[0]
			s.slow, s.troubled = slowdown, slowdown > 1
			submit("acme")
		})
	}
	o := Run(seed, Seams{mixed: m}, nil)
	latencies := o.ledger.waits(func(s *spec) bool { return s.tenant == "acme" }, func(s *spec) time.Duration { return s.released })
	if len(o.complaints()) > 0 || len(latencies) != jobs {
		t.Fatalf("seed %d: %d of %d jobs were released: %q", seed, len(latencies), jobs, o.complaints())
	}
	return slices.Max(latencies)
}

// A worker becomes ten times slower while it holds a quarter of the jobs. The other three need 1.5 times as long for
// all jobs, but only if they steal. Hedges alone rescue the slow worker's jobs one by one, as each becomes late.
func TestIdleWorkersStealFromASlowWorker(t *testing.T) {
	for seed := range uint64(5) {
		even, slowed := burstTime(t, seed, 1), burstTime(t, seed, 10)
		t.Logf("seed %d: %v, and %v with a slow worker", seed, even, slowed)
		if slowed <= even || slowed > 2*even {
			t.Errorf("seed %d: want a longer time, but at most twice as long", seed)
		}
	}
}
