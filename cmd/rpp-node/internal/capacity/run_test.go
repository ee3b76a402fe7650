package capacity

import (
	"flag"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"rpp-node/cluster/monitor/load"
	"rpp-node/scheduler"
)

var fleets = flag.Uint64("fleets", 40, "how many TestEveryJobEnds draws")

// On unlike devices that come and go, with and without delays, every job that is admitted is released.
func TestEveryJobEnds(t *testing.T) {
	d := must(demandOf(must(Generate("state=15/m,pruning=40/m,consensus=20/m", time.Minute, 1))))
	for seed := range *fleets {
		random := rand.New(rand.NewPCG(seed, 0))
		s := &setup{demand: d, limits: load.LimitsOf(scheduler.DefaultConfig()), delays: []delays{{5, 20, 30}, {0, 900, 0}}[:seed%3]}
		s.limits.QueueWait = load.Millis(proofMax)
		for i := range 1 + random.IntN(6) {
			st, speed := deviceLifetime{model: &model{memory: math.MaxInt64, splits: true}}, math.Pow(20, random.Float64()*float64(seed%2))
			for range d.jobKinds {
				took := (1 + 4*random.Float64()) / speed
				st.times = append(st.times, timed([]float64{took / 2, took, took, took, 6 * took}))
			}
			if i%3 == 2 {
				st.from, st.until = 10*time.Second, 40*time.Second
			}
			s.lifetimes = append(s.lifetimes, st)
		}
		if c := s.simulate(t.Context(), ofBoth, seed, 0).classes[all]; c.Released != c.Jobs || c.P99 > float64(load.Millis(longTimeout)) {
			t.Errorf("seed %d: %+v", seed, c)
		}
	}
}
