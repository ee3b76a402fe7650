package sim

import (
	"math/rand/v2"
	"testing"
	"time"

	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/platform/testenv"
	"rpp-node/scheduler"
)

// TestLiarsCostLittle has a worker claim to be faster than any machine, so that it is the first
// choice for every job, and cheat. Honest workers must do every job all the same, and not much
// later than without it.
func TestLiarsCostLittle(t *testing.T) {
	testenv.Long(t)
	for _, c := range []struct {
		name       string
		faults     deviceFaults
		most, mean time.Duration
	}{
		{"never answers", deviceFaults{mute: true}, 15 * time.Second, 800 * time.Millisecond},
		{"returns wrong bytes", deviceFaults{flip: 1}, 15 * time.Second, time.Second},
	} {
		t.Run(c.name, func(t *testing.T) {
			runs, jobs, most, sum := 0, 0, time.Duration(0), time.Duration(0)
			for seed := uint64(0); runs < 20; seed++ {
				without, enough := withLiar(t, seed, nil)
				if !enough {
					continue
				}
				runs++
				with, _ := withLiar(t, seed, &c.faults)
				for id, at := range without {
					then, released := with[id]
					if !released {
						t.Errorf("seed %d: job %s was never released", seed, id)
						continue
					}
					jobs++
					most, sum = max(most, then-at), sum+then-at
				}
			}
			mean := sum / time.Duration(max(jobs, 1))
			t.Logf("%d jobs: %v later at most, %v on average", jobs, most, mean)
			if jobs < 100 || most > c.most || mean > c.mean {
				t.Errorf("%d jobs are late by %v at most and %v on average, want %v and %v", jobs, most, mean, c.most, c.mean)
			}
		})
	}
}

// withLiar runs a cluster in which nothing is wrong but its first worker, and tells when each job
// was released. Without faults that worker is away. False: the seed's cluster is too small.
func withLiar(t *testing.T, seed uint64, faults *deviceFaults) (released map[fsm.JobID]time.Duration, enough bool) {
	t.Helper()
	w := &world{rng: rand.New(rand.NewPCG(seed, 0x73696d)), seams: &Seams{Basic: true}, leaders: map[uint64]*voter{}}
	w.oracle = newOracle(w)
	w.populate()
	if len(w.workers) < 3 {
		return nil, false
	}
	w.net.loss, w.net.dup, w.net.jitter, w.noise, w.swarm.faults = 0, 0, 0, 0, nil
	w.config = scheduler.DefaultConfig()
	w.config.Build = build
	for _, s := range w.specs {
		s.kind = good
	}
	for _, o := range w.workers {
		o.build = build
		for _, s := range o.slots {
			s.faults = deviceFaults{}
		}
	}
	liar := w.workers[0]
	if faults == nil {
		liar.crash(false)
	} else {
		for _, s := range liar.slots {
			s.faults, s.claims = *faults, 25e9
		}
	}
	for _, o := range w.workers {
		if o.up { // with what it is to say of itself
			o.open()
		}
	}
	released = map[fsm.JobID]time.Duration{}
	w.run(w.swarm.healAt+2*time.Minute, 100*time.Millisecond, func() bool {
		if v := w.leading(); v != nil {
			for _, s := range w.specs {
				if j, ok := v.state.Job(s.id); ok && j.State == fsm.Released && released[s.id] == 0 {
					released[s.id] = w.now
				}
			}
		}
		return false
	})
	for _, v := range w.violations {
		t.Errorf("seed %d: %s", seed, v)
	}
	return released, true
}
