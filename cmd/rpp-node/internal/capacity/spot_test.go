package capacity

import (
	"math"
	"reflect"
	"testing"
	"time"

	"rpp-node/cluster/monitor/load"
)

// spotQuestion has the proof of the simulator's gate for spot machines. It takes 20 hours on one worker.
func spotQuestion(kinds string, lossRate float64) Question {
	c := Circuit{
		Key: "registered/goldilocks/poseidon2", Cells: 1 << 40, MemoryBytes: 48 << 30, FrugalBytes: 48 << 30, TraceBytes: 1 << 30, Attached: true,
		SplitProfile: load.RecordedSplitProfile{Blocks: 16, BaseBytes: 1 << 30, BlockBytes: 2 << 30, Repeated: 0.01, Extension: 0.15, WireBytes: 1 << 20},
	}
	q := circuitQuestion(c, kinds, 1e9)
	q.LossRate = lossRate
	return q
}

func longKind(name, more string) string {
	return "[[kind]]\nname = '" + name + "'\ntime.registered.fixed = '20h'\n" + more + "\n"
}

const minuteMS = 60e3

func TestLossesDelayOneProof(t *testing.T) {
	q := spotQuestion(longKind("spot", "price = 1")+longKind("steady", "price = 3\nlosses_per_hour = 0"), 0.1)
	s := must(SizeWithLosses(t.Context(), q, 600*minuteMS))
	spot, steady := s.Kinds[0], s.Kinds[1]
	for _, p := range spot.Points {
		t.Logf("%d workers: %.0f minutes, and with losses %.0f to %.0f; %.2f fail", p.Workers, p.Latency/minuteMS, p.Losses.P50/minuteMS, p.Losses.P95/minuteMS, p.Losses.Failed)
	}
	// These are the figures and the limit of TestSpotGate in the simulator.
	eight := spot.Points[7]
	near(t, "the latency without losses", eight.Latency/minuteMS, 161, 0.02)
	if l := eight.Losses; l.Failed > 0 || l.P50 < 1.15*eight.Latency || l.P50 > 280*minuteMS || l.P95 < l.P50 || l.Cost <= l.CostWithout {
		t.Errorf("eight workers: %+v", l)
	}
	if steady.Losses != nil || steady.Points[7].Losses != nil || spot.Least <= steady.Least || s.Wanted["spot"] != spot.Least {
		t.Errorf("%v are wanted; %d spot workers or %d steady workers meet the target", s.Wanted, spot.Least, steady.Least)
	}
}

func TestLossesAreAnObstacle(t *testing.T) {
	q := spotQuestion(longKind("spot", "replace_after = '100h'\n[limits]\nsplit_max = 1"), 0.9)
	k := must(SizeWithLosses(t.Context(), q, 21*60*minuteMS)).Kinds[0]
	if l := k.Points[0].Losses; k.Obstacle != LostWorkers || l.Failed != 1 || l.P95 != 0 {
		t.Errorf("%s: %+v", k.Obstacle, l)
	}
}

// A whole proof starts again after each loss, so its mean time is known.
func TestWholeProofsStartAgain(t *testing.T) {
	const rate, proofs = 0.5, 400
	q := spotQuestion("[[kind]]\nname = 'x'\ntime.registered.fixed = '1h'\nreplace_after = '0s'\n", rate)
	q.Load = must(q.Circuit.AddTo(nil, "1/h", time.Hour, 1))
	q.Load.Jobs[0].AtMS = q.Load.FromMS
	var hours []float64
	for _, o := range must(newStudy(t.Context(), q)).runs([]int{1}, ofService, proofs) {
		hours = append(hours, o.classes[all].P50/(60*minuteMS))
	}
	near(t, "the mean latency in hours", mean(hours), math.Expm1(rate)/rate, 0.1)
}

func TestSimulationComparesWithAFleetThatStays(t *testing.T) {
	simulate := func(rate float64) *Simulation {
		q := spotQuestion("[[kind]]\nname = 'x'\ntime.registered.fixed = '2h'\ncount = 3\n", rate)
		q.Load = must(q.Circuit.AddTo(nil, "1/2h", 6*time.Hour, 1))
		return must(Simulate(t.Context(), q))
	}
	calm, spot := simulate(0), simulate(0.3)
	l := spot.Losses
	if calm.Losses != nil || l.P95Without != calm.Fleet.All.P95.Value || spot.Fleet.All.P95.Value <= l.P95Without || l.Lost < 3 || spot.Fleet.All.Refused.High > 0 {
		t.Errorf("%+v, with the forecast %+v", l, spot.Fleet.All)
	}
}

func TestOneConnectionBoundsTheLinkBetweenWorkers(t *testing.T) {
	size := func(link float64) *Sizing {
		q := spotQuestion(slowKind("x", ""), 0)
		q.WorkerLink = link
		return must(Size(q, 1e6))
	}
	bounded, fast := size(connectionBitsMax), size(100e9)
	if !reflect.DeepEqual(fast.Kinds, bounded.Kinds) || len(fast.Notes) <= len(bounded.Notes) || reflect.DeepEqual(size(4e9).Kinds, bounded.Kinds) {
		t.Errorf("at 100 Gbit/s: %+v", fast)
	}
}
