package bubble

import (
	"cmp"
	"flag"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/monitor/quantile"
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/platform/testenv"
)

var (
	seedCount = flag.Int("seeds", 0, "how many seeds TestBubble runs (default: 2, and 12 in gate-bubble)")
	firstSeed = flag.Uint64("seed", 0, "the first of them")
	logFile   = flag.String("log", "", "a file for what the nodes log; of one seed")
)

// entriesConfig is a cluster of voters that commit small commands.
func entriesConfig(seed uint64) Config {
	rng := rand.New(rand.NewPCG(seed, 5))
	c := Config{
		Seed: seed, Voters: 3, Anchors: 16, Think: 10 * time.Millisecond,
		DelayMin: 200 * time.Microsecond, DelayMax: time.Duration(1+rng.IntN(5)) * time.Millisecond,
		Loss: rng.Float64() * 0.005, SkewMax: time.Hour,
		SnapshotThreshold: uint64(50 + rng.IntN(1000)),
		TrailingLogs:      uint64(100 + rng.IntN(300)), // TestChaos of package raft has fewer.
	}
	if rng.IntN(8) == 0 {
		c.Voters = 5
	}
	if storm(seed) {
		c.DelayMax, c.Loss = time.Duration(5+rng.IntN(20))*time.Millisecond, rng.Float64()*0.05
	}
	return c
}

// storm says whether the network of a seed is a bad one. Only in the others, which have
// that of a data centre, are fail-overs measured.
func storm(seed uint64) bool { return seed%8 == 2 || seed%8 == 5 }

// jobsConfig is a cluster that proves, too.
func jobsConfig(seed uint64) Config {
	c := entriesConfig(seed)
	c.Jobs, c.Workers, c.Clients, c.Anchors = true, 4, 8, 8
	c.Garbage, c.Think = []float64{0.05, 0.3, 1}[seed%3], 40*time.Millisecond
	return c
}

func configOf(seed uint64) Config {
	if seed%4 == 1 || seed%4 == 2 {
		return jobsConfig(seed)
	}
	return entriesConfig(seed)
}

// sum is that of runs.
type sum struct {
	Report
	mu    sync.Mutex
	seeds int
}

func (s *sum) add(r Report) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.seeds++
	s.Faults.add(r.Faults)
	s.Acked += r.Acked
	s.Lost += r.Lost
	s.Calls += r.Calls
	s.Garbage += r.Garbage
	s.Failovers = append(s.Failovers, r.Failovers...)
	if s.Jobs == nil {
		s.Jobs = map[fsm.JobState]int{}
	}
	for state, n := range r.Jobs {
		s.Jobs[state] += n
	}
}

func (s *sum) String() string {
	return fmt.Sprintf("%d seeds: %+v, %d acknowledged, %d lost, %d calls, jobs %v, %d false proofs, %d fail-overs, half of them within %v, 99 of 100 within %v, all within %v",
		s.seeds, s.Faults, s.Acked, s.Lost, s.Calls, s.Jobs, s.Garbage,
		len(s.Failovers), quantile.Of(s.Failovers, 0.5), quantile.Of(s.Failovers, 0.99), quantile.Of(s.Failovers, 1))
}

// bubble runs a cluster in a bubble.
func bubble(t *testing.T, conf Config, crashes, rounds int) (r Report, err error) {
	if *logFile != "" {
		f, err := os.Create(*logFile)
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()
		conf.Log = slog.New(slog.NewTextHandler(f, nil))
	}
	synctest.Test(t, func(t *testing.T) { r, err = Run(conf, crashes, rounds) })
	return r, err
}

// seeds runs seeds, as many at a time as there are processors.
func (s *sum) run(t *testing.T, first uint64, count, crashes, rounds int) {
	t.Run("seed", func(t *testing.T) {
		for i := range uint64(count) {
			t.Run(strconv.FormatUint(first+i, 10), func(t *testing.T) {
				t.Parallel()
				r, err := bubble(t, configOf(first+i), crashes, rounds)
				if err != nil {
					t.Errorf("%v\nagain, but with goroutines in another order: -run TestBubble -seed %d -seeds 1", err, first+i)
				}
				if storm(first + i) {
					r.Failovers = nil
				}
				s.add(r)
			})
		}
	})
}

// Whatever fails, nothing that was acknowledged is lost, and in the end everything is done.
func TestBubble(t *testing.T) {
	testenv.Long(t)
	var s sum
	count, crashes := cmp.Or(*seedCount, 2), 20
	if testenv.InGate() {
		count = cmp.Or(*seedCount, 12)
	}
	if testing.Short() {
		count, crashes = min(count, 2), 6
	}
	s.run(t, *firstSeed, count, crashes, 10)
	t.Log(&s)
	if s.Acked == 0 || s.Faults.Crashes < count*crashes {
		t.Error("not enough has happened")
	}
}

// TestBubbleGate prints the gate's line.
func TestBubbleGate(t *testing.T) {
	testenv.Gate(t, "gate-bubble")
	scale := testenv.Scale(t)
	var s sum
	s.run(t, 10_000, 400/scale, 24, 16)
	t.Log(&s)
	p99, most := quantile.Of(s.Failovers, 0.99), quantile.Of(s.Failovers, 1)
	fmt.Printf("bubble seeds=%d crashes=%d acked=%d lost=%d failover_p99_ms=%d failover_max_ms=%d\n",
		s.seeds, s.Faults.Crashes, s.Acked, s.Lost, p99.Milliseconds(), most.Milliseconds())
	if s.Faults.Crashes < 8000/scale || s.Acked < 1_000_000/scale || s.Lost > 0 || p99 >= 1500*time.Millisecond {
		t.Error("a bound is missed")
	}
}
