package capacity

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"rpp-node/cluster/monitor/load"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/usercircuit/shapetest"
	"rpp-node/scheduler"
)

// A simulated job on an idle fleet takes the time that Size computes.
func TestSimulationAgreesWithSize(t *testing.T) {
	c := circuitOf(t, shapetest.A)
	c.Link, c.FrugalBytes = 100e6, c.MemoryBytes
	for _, attached := range []bool{true, false} {
		for _, memory := range []string{"", memoryFor(c, 1), "threads = 16"} {
			c.Attached = attached
			q := circuitQuestion(c, slowKind("x", memory), 10e9)
			points := must(Size(q, 1)).Kinds[0].Points
			q.Load = must(q.Circuit.AddTo(nil, "1/h", time.Hour, 1))
			s := must(newStudy(t.Context(), q))
			for _, workers := range []int{1, 4, 16} {
				what, want := fmt.Sprintf("attached %v, %q, %d workers", attached, memory, workers), points[workers-1]
				got := s.runs([]int{workers}, ofService, 1)[0].classes[all]
				near(t, what+": the latency", got.P95, want.Latency, 1e-3)
				if (got.Refused == 1) != (want.Used == 0) || workers == 16 && want.Used != 16 {
					t.Errorf("%s: %+v, computed %+v", what, got, want)
				}
			}
		}
	}
}

func TestFamiliesHaveTheirOwnSplitProfiles(t *testing.T) {
	want := SplitProfileOf(must(costs.Split(&spec.Spec{Family: "state", Variant: "block-512", Profile: "production", Hash: "poseidon2"})))
	r := must(Generate("state/block-512=1/m", time.Minute, 1))
	r.Jobs = append(r.Jobs, load.Job{Key: "registered/koalabear/keccak", Class: "state", Cells: 1})
	if a := must(demandOf(r)).arrivals; want.BlockBytes == 0 || load.RecordedSplitProfile(a[0].job.SplitProfile) != want || a[1].job.SplitProfile.Valid() {
		t.Errorf("%+v and %+v, want %+v and none", a[0].job.SplitProfile, a[1].job.SplitProfile, want)
	}
}

// Large groups form and lose helpers among other jobs, with short and long feeds, and every job is released.
func TestEveryJobOfAGroupEnds(t *testing.T) {
	c := circuitOf(t, shapetest.A)
	for seed := range *fleets {
		random := rand.New(rand.NewPCG(seed, 0))
		c.Attached = seed%2 == 0
		d := must(demandOf(must(c.AddTo(must(Generate("pruning=2/m,consensus=1/m", 5*time.Minute, seed)), "1/m", 0, seed))))
		s := &setup{demand: d, limits: load.LimitsOf(scheduler.DefaultConfig()), delays: []delays{{5, 20, 30}, {0, 900, 0}}[:seed%3], linkRate: 1e9}
		s.limits.QueueWait = load.Millis(proofMax)
		m := &model{memory: []uint64{math.MaxInt64, c.SplitProfile.BaseBytes + 2*c.SplitProfile.BlockBytes}[random.IntN(2)], splits: true}
		for _, shape := range d.jobKinds {
			took := timed([]float64{1, 2, 6})
			if shape.key == c.Key {
				took = timed([]float64{100, 200, 300})
				took.feed = []float64{0, 5, 2000}[random.IntN(3)]
			}
			m.times = append(m.times, took)
		}
		for i := range d.arrivals {
			if j := &d.arrivals[i].job; j.RateKey != c.Key {
				j.MemoryBytes = min(j.MemoryBytes, m.memory)
			}
		}
		for range 16 + random.IntN(8) {
			s.lifetimes = append(s.lifetimes, deviceLifetime{model: m})
		}
		if got := s.simulate(t.Context(), ofService, seed, 0).classes[all]; got.Released != got.Jobs {
			t.Errorf("seed %d: %+v", seed, got)
		}
	}
}

func TestCallerDoesNotWaitForEver(t *testing.T) {
	c := circuitOf(t, shapetest.A)
	m := &model{memory: math.MaxInt64, times: []timing{{mean: 100}}}
	s := &setup{
		demand: must(demandOf(must(c.AddTo(nil, "5/s", time.Second, 1)))), limits: load.LimitsOf(scheduler.DefaultConfig()),
		lifetimes: []deviceLifetime{{model: m, until: 10 * time.Second}},
	}
	if got := s.simulate(t.Context(), ofService, 1, 0).classes[all]; got.Released != 1 || got.Refused != 0.8 {
		t.Errorf("%+v", got)
	}
}
