package sim

import (
	"flag"
	"fmt"
	"math"
	"testing"
	"time"

	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/platform/testenv"
)

var dayFlag = flag.Duration("sim.day", 24*time.Hour, "the length of the day in TestStealingDay")

// stealingDay is a cluster of equal workers that one tenant's long proofs would keep half busy if none were split.
// Another tenant sends a short job every second, and 5 % of the workers are reclaimed each hour.
type stealingDay struct{ length time.Duration }

const (
	dayWorkers = 64
	// comparedHours is the part of the day that also runs for each shape, with and without joins.
	comparedHours = 3 * time.Hour
	// The long proofs take between these times on one worker.
	dayShortest, dayLongest = time.Minute, 30 * time.Minute
)

// dayShape is how the day's long proofs divide. The repeated work and the extension are in per cent.
type dayShape struct {
	name                string
	blocks              uint8
	repeated, extension uint32
}

var (
	// dayShapes have the figures that engine.SplitOf gives for the manual's shapes A and B.
	dayShapes = []dayShape{{"a", 16, 5, 27}, {"b", 4, 17, 14}}
	// recordedShape is the shape with which medianBefore was measured.
	recordedShape = dayShape{"recorded", 16, 5, 50}
)

// dayResult has the long proofs' median latency, the short jobs' 99th percentile of the wait, and the devices' busy share.
type dayResult struct {
	median, shortWait time.Duration
	busy              float64
}

// longProof is a job of the day's first tenant.
type longProof struct {
	at, takes time.Duration
	attached  bool
}

// run simulates the day. The long proofs depend only on the seed.
func (d stealingDay) run(t *testing.T, shape dayShape, joins bool) dayResult {
	m := &mix{
		workers: dayWorkers, voters: 1, needsAll: true, tenants: []fsm.TenantLimits{{Weight: 1}},
		length: d.length, urgent: 10_000 * time.Hour, heartbeat: 10 * time.Second, audit: 20 * time.Second,
	}
	var long []*spec
	m.setUp = func(w *world) {
		w.config.SplitCells = 2 * middleRate
		w.config.NoGrowth = !joins
		for _, o := range w.workers {
			o.slots[0].memory, o.slots[0].rate = 2*deviceMemory, middleRate
		}
		for _, p := range d.longProofs(w) {
			w.client.after(p.at, func() {
				s := w.nextSpec(3, p.takes, 0).forCircuit(w.swarm.oldCircuits[0])
				if p.attached {
					s = s.attached()
					s.statement.WitnessBytes = 1 << 30
				}
				s.setSplitProfile(shape.blocks, 8<<30)
				s.demand.SplitProfile.Repeated = fsm.WholeTime * shape.repeated / 100
				s.demand.SplitProfile.Extension = fsm.WholeTime * shape.extension / 100
				long = append(long, w.request(greedyName(0), s).spec)
			})
		}
		w.reclaimHourly(m)
		w.client.after(20*time.Second, w.submitEverySecond)
	}
	o := Run(*seedFlag, Seams{mixed: m}, nil)
	for _, v := range o.complaints() {
		t.Error(v)
	}
	latencies := o.ledger.waits(func(s *spec) bool { return s.circuit != nil }, func(s *spec) time.Duration { return s.released })
	waits := o.ledger.waits(func(s *spec) bool { return s.tenant == "short" }, startOf)
	if short := int((d.length - 21*time.Second) / time.Second); len(latencies) != len(long) || len(waits) < short {
		t.Errorf("%d of %d long proofs were released, and %d of %d short jobs were started", len(latencies), len(long), len(waits), short)
	}
	r := dayResult{median: latencies[len(latencies)/2], shortWait: waits[len(waits)*99/100], busy: o.ledger.busy.Seconds() / d.length.Seconds() / dayWorkers}
	t.Logf("shape %s, joins %t: %d long proofs, median %v; 99 %% of the short jobs start in %v; busy %.2f; %d events; %s",
		shape.name, joins, len(long), r.median.Round(time.Second), r.shortWait.Round(time.Millisecond), r.busy, o.Events, met(o.Hits))
	return r
}

func startOf(s *spec) time.Duration { return s.started }

// longProofs draws the arrivals of a Poisson process, and lengths that are uniform.
func (d stealingDay) longProofs(w *world) (list []longProof) {
	gap := float64(dayShortest+dayLongest) / float64(dayWorkers)
	for at := 20 * time.Second; at < d.length; at += time.Duration(w.rng.ExpFloat64() * gap) {
		list = append(list, longProof{at, w.between(dayShortest, dayLongest), w.chance(0.5)})
	}
	return list
}

// submitEverySecond submits jobs of 10 ms to a second.
func (w *world) submitEverySecond() {
	if w.now < w.swarm.healAt {
		w.submitBuiltIn("short", 3, w.between(shortestJob, time.Second), 1<<30)
		w.client.after(time.Second, w.submitEverySecond)
	}
}

// medianBefore is the long proofs' median latency in the first six hours of the day with seed 0, as measured with the
// scheduler of release eebaf464. It guards against regressions. The gain of joins alone is what compare measures.
const medianBefore = 11*time.Minute + 44*time.Second

// check simulates the day, and compares its latencies with their limits.
func (d stealingDay) check(t *testing.T) {
	r := d.run(t, recordedShape, true)
	ratio := r.median.Seconds() / medianBefore.Seconds()
	fmt.Printf("stealing-day day_latency=%.2f short_p99_s=%.2f\n", math.Ceil(100*ratio)/100, math.Ceil(100*r.shortWait.Seconds())/100)
	if ratio > 0.6 || r.shortWait > time.Second {
		t.Error("the limits are day_latency=0.60 short_p99_s=1")
	}
}

// compare simulates the day for each shape, with joins and with workers that cannot join.
func (d stealingDay) compare(t *testing.T) {
	for _, shape := range dayShapes {
		with, without := d.run(t, shape, true), d.run(t, shape, false)
		fmt.Printf("stealing-day shape=%s median_s=%.0f control_median_s=%.0f ratio=%.2f busy=%.2f control_busy=%.2f\n",
			shape.name, with.median.Seconds(), without.median.Seconds(), with.median.Seconds()/without.median.Seconds(), with.busy, without.busy)
		if with.median >= without.median || with.shortWait > time.Second {
			t.Errorf("shape %s: %+v with joins, but %+v without", shape.name, with, without)
		}
	}
}

// TestStealingDay measures how much sooner long proofs end if idle workers join them.
func TestStealingDay(t *testing.T) {
	testenv.Gate(t, "gate-heavy")
	stealingDay{min(*dayFlag, comparedHours)}.compare(t)
	stealingDay{*dayFlag}.check(t)
}

// TestStealingHoursGate simulates the first three hours of that day.
func TestStealingHoursGate(t *testing.T) {
	testenv.Gate(t, "gate-tenants")
	stealingDay{3 * time.Hour}.check(t)
}
