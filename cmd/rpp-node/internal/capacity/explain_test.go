package capacity

import (
	"strings"
	"testing"
	"time"

	"rpp-node/prover/platform/testenv"
)

// The curves of a plan carry the intervals that decided it, so no point looks better than the plan found it.
func TestCurvesAgreeWithThePlan(t *testing.T) {
	testenv.Long(t)
	q := question(must(Generate("pruning=3/s", 20*time.Second, 1)), typedKind("x", "1s", "price = 1; max = 12"))
	s := must(newSearch(t.Context(), q, Target{Class: "all"}))
	four := s.forecast([]int{4}).All.P95
	if four.Value >= four.High {
		t.Fatalf("the load has no interval: %+v", four)
	}
	s.P95 = (four.Value + four.High) / 2 // four devices meet it by their median only
	p := must(Choose(t.Context(), q, s.Target))
	if p.Wanted["x"] <= 4 {
		t.Fatal(p.Wanted)
	}
	for _, point := range p.Curves[0].Points {
		want := s.forecast([]int{point.Count}).All.P95.Interval
		if v := point.Verdict; v.P95 != want || (len(v.Misses) == 0) != (point.Count >= p.Wanted["x"]) {
			t.Errorf("%d devices: %+v, want %+v; the plan is %v", point.Count, v, want, p.Wanted)
		}
	}
	if notes := strings.Join(p.Notes, " "); strings.Contains(notes, "fewer than") || !strings.Contains(notes, "manually entered") {
		t.Errorf("typed times are described as: %s", notes)
	}
}

// A plan lists the fleets that it has tried, and neither they nor its curves exceed a kind's max.
func TestPlanListsItsTrialsWithinTheLimits(t *testing.T) {
	q := question(must(Generate("pruning=3/s", 20*time.Second, 1)), typedKind("x", "1s", "price = 1; max = 5"))
	p := must(Choose(t.Context(), q, Target{Class: "all", P95: 6000}))
	if len(p.Tried) < 3 || p.Wanted == nil {
		t.Fatalf("the plan is %v, after %+v", p.Wanted, p.Tried)
	}
	for i, trial := range p.Tried {
		count := trial.Devices["x"]
		if count > 5 || (len(trial.Verdict.Misses) == 0) != (count >= p.Wanted["x"]) || i > 0 && trial.CostPerHour <= p.Tried[i-1].CostPerHour {
			t.Errorf("trial %d is %+v, but the plan is %v", i, trial, p.Wanted)
		}
		if count == p.Wanted["x"] && trial.P95 != p.Fleet.All.P95.Value {
			t.Errorf("the chosen fleet has a p95 of %v as a trial, and of %v in the plan", trial.P95, p.Fleet.All.P95.Value)
		}
	}
	if points := p.Curves[0].Points; points[len(points)-1].Count != 5 {
		t.Errorf("the curve ends at %d devices, want 5", points[len(points)-1].Count)
	}
}

func TestKeysWithoutVersion(t *testing.T) {
	r := past()
	for i := range r.Jobs {
		r.Jobs[i].Key = "state/large-v2/production/keccak"
	}
	r.Jobs[0].Key = "state/large-v3/production/poseidon2"
	r.Fleets[0].Devices[0].Rates = map[string]float64{"state/tiny-v2": 1e3, "state/other": 1e9}
	for key, want := range map[string]struct {
		seconds float64
		assumed bool
	}{
		"state/large/production/keccak":    {3.6, false},
		"state/large/production/poseidon2": {3.6, false},
		"state/large-v3/production/keccak": {3.6 * workOf(jobKind{r.Jobs[1].Key, 2000}).Total() / workOf(jobKindOf(&r.Jobs[1])).Total(), true},
		"state/tiny/production/poseidon2":  {2, true},
	} {
		got := must(measure(r).model(&Kind{Name: "a"}, []jobKind{{key, 2000}})).times[0]
		if near(t, key, got.mean, want.seconds, 1e-9); got.assumed() != want.assumed {
			t.Errorf("%s: %+v", key, got)
		}
	}
	plain := must(Generate("state/block-512=1/s", time.Second, 1)).Jobs[0]
	if again := must(Generate(plain.Key+"=1/s", time.Second, 1)).Jobs[0]; again.Key != plain.Key || again.Cells != plain.Cells {
		t.Errorf("a recorded key gives %+v, want %+v", again, plain)
	}
}

func TestReportExplainsPrices(t *testing.T) {
	for kinds, want := range map[string][]string{
		"{name = 'cpu-1t', price = 1}":                    nil,
		"{name = 'cpu', like = 'cpu-4t', price = 1}":      {"no price for devices of kind cpu-1t", `"cpu-4t" was recorded (kinds: cpu-1t)`},
		"{name = 'a', price = 1}":                         {"no price for devices of kind cpu-1t"},
		"{name = 'x', like = 'a', factor = 2, price = 1}": {"no price for", "another machine"},
	} {
		notes := must(Review(t.Context(), past(), must(ReadFleet([]byte("kind = ["+kinds+"]"))), Chance{1, seedsMin})).Notes
		if len(notes) != len(want) {
			t.Fatalf("%s: %q", kinds, notes)
		}
		for i, words := range want {
			if !strings.Contains(notes[i], words) {
				t.Errorf("%s: %q, want %q", kinds, notes[i], words)
			}
		}
	}
}
