package sim

import (
	"cmp"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/platform/testenv"
)

const (
	burstWorkers = 8
	// burstProof is the long proof's time on one worker.
	burstProof = 4 * time.Hour
	firstBurst = 10 * time.Minute
	// waitNoise is how much the simulated network varies the start of a job.
	waitNoise = 25 * time.Millisecond
)

// burstLoad is another tenant's load beside a long proof: so many jobs of one length at regular intervals.
type burstLoad struct {
	jobs         int
	takes, every time.Duration
	pauses       bool // the workers can pause their helpers
}

func (b burstLoad) String() string {
	helpers := "recalls"
	if b.pauses {
		helpers = "pauses"
	}
	return fmt.Sprintf("%s-%dx%v-every-%v", helpers, b.jobs, b.takes, b.every)
}

// share is the fraction of the cluster's time that the bursts use.
func (b burstLoad) share() float64 {
	return float64(b.jobs) * b.takes.Seconds() / b.every.Seconds() / burstWorkers
}

// longRun is the outcome of a long proof.
type longRun struct {
	latency, used time.Duration
	longestWait   time.Duration // of the other tenant, from a submission to the start of its job
}

// runLongProof simulates one proof on equal workers, until it is released. prepare adds other load and faults.
func runLongProof(t *testing.T, prepare func(w *world, long *spec)) longRun {
	var long *spec
	m := &mix{
		workers: burstWorkers, voters: 1, needsAll: true, tenants: []fsm.TenantLimits{{Weight: 1}},
		length: 2 * burstProof, urgent: 100_000 * time.Hour, heartbeat: 3 * time.Second, audit: time.Minute,
	}
	m.setUp = func(w *world) {
		w.noise = 0
		w.net.loss = 0
		w.config.CircuitTimeLimit = time.Hour
		w.config.LongCircuits = true
		for _, o := range w.workers {
			o.slots[0].memory = 64 << 30
			o.slots[0].rate = middleRate
		}
		long = w.nextSpec(3, burstProof, 0).forCircuit(w.swarm.oldCircuits[0]).attached()
		long.statement.WitnessBytes = 1 << 30
		long.setSplitProfile(16, 48<<30)
		long.demand.SplitProfile.Repeated = fsm.WholeTime / 100
		long.demand.SplitProfile.Extension = fsm.WholeTime * 27 / 100
		w.at(20*time.Second, func() { w.request(greedyName(0), long) })
		prepare(w, long)
	}
	w := newWorld(0, &Seams{mixed: m}, nil)
	w.populate()
	w.run(m.length, m.audit, func() bool { return long.released != 0 })
	o := w.outcome(0, 0)
	if long.released == 0 || len(o.Violations) > 0 {
		t.Errorf("the proof is released at %v; violations: %q", long.released, o.Violations)
	}
	r := longRun{latency: long.released - long.asked, used: o.ledger.byTenant[greedyName(0)]}
	for _, s := range w.specs {
		if s.tenant == "other" {
			r.longestWait = max(r.longestWait, cmp.Or(s.started, w.now)-s.asked)
		}
	}
	return r
}

func (b burstLoad) run(t *testing.T, first time.Duration) longRun {
	return runLongProof(t, func(w *world, _ *spec) {
		for _, o := range w.workers {
			o.pauses = b.pauses
		}
		var burst func()
		burst = func() {
			for range b.jobs {
				w.request("other", w.nextSpec(3, b.takes, 1<<30)).spec.workersMax = 1
			}
			w.at(w.now+b.every, burst)
		}
		w.at(first, burst)
	})
}

// Seven of the eight workers are busy when the proof arrives, and are free a minute later.
func TestProofThatBeginsAloneCatchesUp(t *testing.T) {
	idle := runLongProof(t, func(*world, *spec) {})
	r := burstLoad{jobs: 7, takes: time.Minute, every: burstProof}.run(t, 10*time.Second)
	if r.latency > idle.latency*11/10 {
		t.Errorf("the proof takes %v, and %v on the idle cluster", r.latency, idle.latency)
	}
}

// burstLoads lists the loads that use at most half of the cluster.
func burstLoads() (loads []burstLoad) {
	for _, pauses := range []bool{true, false} {
		for _, jobs := range []int{1, 4, 7} {
			for _, takes := range []time.Duration{10 * time.Second, 30 * time.Second, 90 * time.Second, 300 * time.Second} {
				for _, every := range []time.Duration{20 * time.Second, time.Minute, 5 * time.Minute, 15 * time.Minute, 30 * time.Minute} {
					if b := (burstLoad{jobs, takes, every, pauses}); b.share() <= 0.5 {
						loads = append(loads, b)
					}
				}
			}
		}
	}
	return loads
}

// earlierWaits reads the longest wait that each load must not exceed.
func earlierWaits(t *testing.T) map[string]time.Duration {
	text, err := os.ReadFile("testdata/burst-waits.txt")
	if err != nil {
		t.Fatal(err)
	}
	waits := map[string]time.Duration{}
	for line := range strings.Lines(string(text)) {
		load, wait, _ := strings.Cut(strings.TrimSpace(line), " ")
		if load == "#" {
			continue
		}
		waits[load], err = time.ParseDuration(wait)
		if err != nil {
			t.Fatal(err)
		}
	}
	return waits
}

// TestBurstsGate compares a long proof beside each load with two controls: the idle cluster, and one worker.
func TestBurstsGate(t *testing.T) {
	testenv.Gate(t, "gate-sim")
	idle := runLongProof(t, func(*world, *spec) {})
	alone := runLongProof(t, func(_ *world, long *spec) { long.workersMax = 1 })
	waits := earlierWaits(t)
	var worstOfAlone, worstOfIdle float64
	for _, b := range burstLoads() {
		t.Run(b.String(), func(t *testing.T) {
			r := b.run(t, firstBurst)
			ofAlone, ofIdle := r.latency.Seconds()/alone.latency.Seconds(), r.latency.Seconds()/idle.latency.Seconds()
			cost := r.used.Seconds() / alone.used.Seconds()
			t.Logf("%s: %.2f of one worker's time, %.2f of the idle cluster's time, %.2f of the device time; longest wait %v", b, ofAlone, ofIdle, cost, r.longestWait)
			worstOfAlone = max(worstOfAlone, ofAlone)
			if ofAlone > 1.05 {
				t.Error("the proof may take 1.05 of its time on one worker")
			}
			if ofAlone > 0.9 && cost > 2 {
				t.Error("a proof that saves less than a tenth may use twice the device time")
			}
			if b.pauses && b.share() <= 0.2 {
				worstOfIdle = max(worstOfIdle, ofIdle)
				if ofIdle > 1.5 {
					t.Error("the proof may take 1.5 of its time on the idle cluster")
				}
			}
			if limit := waits[b.String()] + waitNoise; r.longestWait > limit {
				t.Errorf("a short job may wait for %v", limit)
			}
		})
	}
	fmt.Printf("bursts loads=%d of_one_worker=%.2f of_idle_cluster=%.2f\n", len(burstLoads()), worstOfAlone, worstOfIdle)
}
