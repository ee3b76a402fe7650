package capacity

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"rpp-node/cluster/monitor/load"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/test/sim"
	"rpp-node/prover/platform/testenv"
	"rpp-node/scheduler"
)

// longProof has 16 blocks, 5 % of repeated work, and 50 % of extension.
func longProof(at, takes time.Duration) sim.Arrival {
	shape := fsm.StoredSplitProfile{Blocks: 16, BaseBytes: 1 << 29, BlockBytes: 1 << 29, Repeated: fsm.WholeTime / 20, Extension: fsm.WholeTime / 2, WireBytes: 1 << 20}
	return sim.Arrival{At: at, Takes: takes, Class: scheduler.Transaction, SplitProfile: shape}
}

// compareWithSimulator gives the same workers and jobs to the planner, and to the simulator of the leader and the workers.
func compareWithSimulator(t *testing.T, readyAt []time.Duration, jobs ...sim.Arrival) {
	latencies, violations := sim.Replay(readyAt, jobs)
	if len(latencies) != len(jobs) || len(violations) > 0 {
		t.Fatalf("the simulator has released %d of %d jobs: %q", len(latencies), len(jobs), violations)
	}
	r := new(load.Recording)
	for _, j := range jobs {
		job := load.Job{AtMS: j.At.Milliseconds(), Key: "registered/koalabear/keccak", Class: j.Class.String(), Cells: uint64(j.Takes.Seconds() * sim.ReplayRate), MemoryBytes: j.MemoryBytes()}
		h := j.SplitProfile
		job.Split.Profile = load.RecordedSplitProfile{
			Blocks: int(h.Blocks), BaseBytes: h.BaseBytes, BlockBytes: h.BlockBytes, WireBytes: h.WireBytes,
			Repeated: float64(h.Repeated) / fsm.WholeTime, Extension: float64(h.Extension) / fsm.WholeTime,
		}
		r.Jobs = append(r.Jobs, job)
		r.ToMS = job.AtMS + 1
	}
	s := &setup{demand: must(demandOf(r)), limits: load.LimitsOf(scheduler.DefaultConfig())}
	m := &model{memory: sim.ReplayBytes, splits: true}
	for _, shape := range s.jobKinds {
		m.times = append(m.times, timing{mean: float64(shape.cells) / sim.ReplayRate})
	}
	for _, at := range readyAt {
		s.lifetimes = append(s.lifetimes, deviceLifetime{model: m, from: at})
	}
	planned := s.simulate(t.Context(), ofService, 1, 0).classes[scheduler.Transaction]
	median, p95 := latencies[len(jobs)/2].Seconds(), latencies[len(jobs)*95/100].Seconds()
	t.Logf("planner and simulator: median %.0f s and %.0f s, p95 %.0f s and %.0f s", planned.P50/1000, median, planned.P95/1000, p95)
	near(t, "the median", planned.P50/1000, median, 0.15)
	near(t, "the p95", planned.P95/1000, p95, 0.15)
}

func TestOneProofAgreesWithTheSimulator(t *testing.T) {
	long := longProof(time.Second, 20*time.Minute)
	one := []time.Duration{0}
	t.Run("one worker", func(t *testing.T) { compareWithSimulator(t, one, long) })
	t.Run("eight workers", func(t *testing.T) { compareWithSimulator(t, slices.Repeat(one, 8), long) })
	t.Run("seven late workers", func(t *testing.T) {
		compareWithSimulator(t, slices.Concat(one, slices.Repeat([]time.Duration{11 * time.Second}, 7)), long)
	})
	t.Run("a consensus job", func(t *testing.T) {
		compareWithSimulator(t, one, long, sim.Arrival{At: 10 * time.Minute, Takes: time.Second, Class: scheduler.Consensus})
	})
}

// The proofs take 1 to 30 minutes, and would keep half of the workers busy if none were split.
func TestBusyFleetAgreesWithTheSimulator(t *testing.T) {
	testenv.FullOnly(t, "it simulates two hours of 64 workers twice")
	const workers = 64
	random := rand.New(rand.NewPCG(1, 0))
	var jobs []sim.Arrival
	for at := time.Second; at < 2*time.Hour; at += time.Duration(random.ExpFloat64() * float64(31*time.Minute/workers)) {
		jobs = append(jobs, longProof(at, time.Minute+time.Duration(random.Int64N(int64(29*time.Minute)))))
	}
	compareWithSimulator(t, make([]time.Duration, workers), jobs...)
}
