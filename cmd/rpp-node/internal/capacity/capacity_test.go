package capacity

import (
	"context"
	"errors"
	"fmt"
	"math"
	"reflect"
	"strings"
	"testing"
	"time"

	"rpp-node/cluster/monitor/load"
	"rpp-node/cluster/monitor/quantile"
	"rpp-node/prover/platform/testenv"
	"rpp-node/scheduler"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func near(t *testing.T, what string, got, want, share float64) {
	if t.Helper(); !(math.Abs(got-want) <= share*math.Abs(want)) {
		t.Errorf("%s is %v, want %v", what, got, want)
	}
}

func question(jobs *load.Recording, kinds string) Question {
	q := Question{Load: jobs, Rates: jobs, Chance: Chance{1, seedsMin}, Trying: func(string) {}}
	if kinds != "" {
		q.Fleet = must(ReadFleet([]byte(kinds)))
	}
	return q
}

func typedKind(name, fixed, more string) string {
	return fmt.Sprintf("[[kind]]\nname = %q\ntime.pruning.fixed = %q\n%s\n", name, fixed, strings.ReplaceAll(more, "; ", "\n"))
}

// past is 20 jobs, one every 10 s, for which a/0 took 3.6 s and b/0 4.4 s in turn, and voters and network 0.1 s.
func past() *load.Recording {
	r := &load.Recording{ToMS: 200_000, Fleets: []load.Fleet{{Limits: load.LimitsOf(scheduler.DefaultConfig())}}}
	for _, name := range []string{"a/0", "b/0"} {
		r.Fleets[0].Devices = append(r.Fleets[0].Devices, load.Device{Name: name, Kernels: "cpu", Threads: 1, Rates: map[string]float64{"state/tiny": 1e3}})
	}
	for i := range 20 {
		wall := load.MS(3600 + i%2*800)
		r.Jobs = append(r.Jobs, load.Job{
			AtMS: int64(i) * 10_000, Key: "state/large/production/keccak", Class: "state", Cells: 3e7, Outcome: load.Released, Latency: wall + 100, Commit: 10, Release: 70,
			Attempts: []load.Attempt{{Device: r.Fleets[0].Devices[i%2].Name, Outcome: load.Proved, Wall: wall, Share: 1, Transit: 20}},
		})
	}
	return r
}

// One device with a fixed time is a queue whose waits follow from its arrivals by Lindley's recursion.
func TestAgainstTheory(t *testing.T) {
	jobs := must(Generate(" Pruning = 42 / min ", 10*time.Minute, 1))
	var free int64
	var want []float64
	for _, j := range jobs.Jobs {
		free = max(free, j.AtMS) + 1000
		want = append(want, float64(free-j.AtMS))
	}
	f := must(newStudy(t.Context(), question(jobs, typedKind("x", "1s", "")))).forecast([]int{1})
	near(t, "p95", f.All.P95.Value, quantile.Of(want, 0.95), 0)
	near(t, "busy", f.Busy.Value, 0.7, 0.02)
	if p := f.All.P95; p.Service.Low != p.Service.High || p.Arrivals.Low >= p.Value || p.Arrivals.High <= p.Value || !f.Assumed {
		t.Errorf("want randomness of arrivals only, and assumed times: %+v", f)
	}
}

func TestAdmission(t *testing.T) {
	jobs := must(Generate("pruning=2/s", 200*time.Second, 1))
	for more, want := range map[string]float64{"[limits]; queue_wait = '5s'": 0.5, "[limits]; queue_wait = '1h'": 0, "memory = '1KiB'": 1, "ready_after = '150s'": 0.8} {
		s := must(newStudy(t.Context(), question(jobs, typedKind("x", "1s", more))))
		near(t, more, refused(all).median(s.runs([]int{1}, ofService, 1)), want, 0.05)
	}
}

func TestLongWaitsLoseNothing(t *testing.T) {
	s := must(newStudy(t.Context(), question(must(Generate("pruning=4/d", 240*time.Hour, 1)), typedKind("x", "2h", "[limits]; queue_wait = '24h'"))))
	if o := s.runs([]int{8}, ofService, 1)[0].classes[all]; o.Released != 40 || o.P99 != 2*3600e3 {
		t.Errorf("%+v", o)
	}
}

func TestMeasuredTimes(t *testing.T) {
	s := must(Simulate(t.Context(), question(past(), "")))
	if s.Fleet.Assumed || s.Fleet.Devices["cpu-1t"] != 2 || len(s.Notes) > 0 || *s.Curves[0].Knee != 1 || s.Fleet.All.P95.Service.Low == s.Fleet.All.P95.Service.High {
		t.Errorf("%+v", s)
	}
	near(t, "p95", s.Fleet.All.P95.Value, 4500, 0.02)
	near(t, "error of the model", s.Model.Error, 3700.0/4500-1, 1e-6) // the scheduler would have kept to the faster one
	if again := must(Simulate(t.Context(), question(past(), ""))); !reflect.DeepEqual(s, again) {
		t.Error("equal questions have two answers")
	}
}

// A time that no proof gave is called assumed.
func TestAssumedTimes(t *testing.T) {
	r := past()
	r.Jobs[0].Key, r.Jobs[0].Cells, r.Jobs[0].Attempts[0].Wall = "state/small/production/keccak", 1e7, 1600
	large := jobKindOf(&r.Jobs[1])
	for _, c := range []struct {
		more    string
		of      jobKind
		seconds float64
		assumed bool
	}{
		{"", large, 3.6, false},
		{"factor = 8", large, 0.45, true},
		{"time.State = {fixed = '300ms', cells_per_second = 300_000_000}", large, 0.4, true},
		{"", jobKind{"state/huge/production/keccak", 9e7}, 9.6, true},
		{"", jobKind{"state/tiny/production/poseidon2", 500}, 0.5, true},
	} {
		f := must(ReadFleet([]byte("\ufeff[[Kind]]\r\nName = 'x'\r\nlike = ' A '\r\n" + c.more)))
		got := must(measure(r).model(&f.Kinds[0], []jobKind{c.of})).times[0]
		if near(t, got.source, got.mean, c.seconds, 1e-9); got.assumed() != c.assumed {
			t.Errorf("%+v", got)
		}
	}
}

// Idle devices share a proof; with recalls, steals and hedges every job still ends.
func TestSplits(t *testing.T) {
	r := past()
	r.Fleets[0].Devices[0].Splits = true
	for i := range r.Jobs {
		r.Jobs[i].Key = "state/block-512/production/keccak" // only a known variant has a shape
	}
	s := must(newStudy(t.Context(), question(r, "[[kind]]\nname = 'a'")))
	near(t, "p95 on two", p95(all).median(s.runs([]int{2}, ofService, 1)), 2300, 0.1)

	r.Jobs[0].Attempts[0].Wall = 20_000
	q := question(must(Generate("state/block-512/production/keccak=1/2s", 5*time.Minute, 1)), "[[kind]]\nname = 'a'\n[[kind]]\nname = 'cpu-1t'\nfactor = 1.4")
	q.Rates = r
	for _, o := range must(newStudy(t.Context(), q)).runs([]int{3, 3}, ofBoth, 10) {
		if c := o.classes[all]; c.Released != c.Jobs || o.busy > 1 {
			t.Errorf("%+v", o)
		}
	}
}

// A plan is what trying every fleet finds.
func TestPlan(t *testing.T) {
	testenv.Long(t)
	q := question(must(Generate("pruning=3/s", 20*time.Second, 1)), typedKind("slow", "1s", "price = 0.3; max = 3")+typedKind("fast", "300ms", "price = 1; max = 2"))
	s := must(newSearch(t.Context(), q, Target{Class: "pruning"}))
	for _, s.P95 = range []float64{200, 1000, 1700, 30_000} {
		p, best, next := must(Choose(t.Context(), q, s.Target)), math.Inf(1), 0.0
		for n := 1; n < 12; n++ {
			f := s.forecast([]int{n % 4, n / 4})
			if len(s.misses(f)) == 0 {
				best = min(best, f.CostPerHour)
			}
			if f.CostPerHour < p.Fleet.CostPerHour {
				next = max(next, f.CostPerHour)
			}
		}
		if none := math.IsInf(best, 1); none != (p.Wanted == nil) || len(p.Misses) == 0 || !none && (p.Fleet.CostPerHour != best || p.Cheaper.CostPerHour != next) {
			t.Errorf("for %v ms: %v, want a cost of %v, and %v next", s.P95, p.Wanted, best, next)
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := Choose(ctx, q, s.Target); !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
}

func TestReport(t *testing.T) {
	r := past()
	r.Jobs[0].Retried, r.Jobs[0].Attempts = 1, append(r.Jobs[0].Attempts, load.Attempt{Device: "a/0", Outcome: load.Failed, Wall: 4000})
	r.Fleets = append(r.Fleets, load.Fleet{AtMS: 195_000, Limits: r.Fleets[0].Limits, Devices: r.Fleets[0].Devices[:1]})
	prices := must(ReadFleet([]byte("kind = [{name = 'gpu', like = 'a', factor = 8, price = 99}, {name = 'cpu-1t', price = 18}, {name = 'b', price = 36}]")))
	got := must(Review(t.Context(), r, prices, Chance{1, seedsMin}))
	a, b := got.Devices[0], got.Devices[1]
	for what, v := range map[string][2]float64{
		"busy": {a.Busy, 0.2}, "failures": {float64(a.Failures), 1}, "a's cost": {a.CostPerProof, 0.1}, "b's cost": {b.CostPerProof, 0.195},
		"bias": {a.Bias, -0.1}, "refused": {got.All.Refused, 0.05}, "proofs an hour": {got.ProofsPerHour, 360},
	} {
		near(t, what, v[0], v[1], 1e-9)
	}
}

func TestRefusals(t *testing.T) {
	want := func(err error, words string) {
		if t.Helper(); err == nil || !strings.Contains(err.Error(), words) {
			t.Errorf("%v, want %q", err, words)
		}
	}
	for more, words := range map[string]string{
		"cuont = 1": "line 3: kind.cuont: unknown key", "count = 2000": "count: 2000, but it must be from 0 to 1024", "price = nan": "price: NaN", "factor = 0": "factor: 0",
		"min = 3\nmax = 2": "max: 2, but it must be from 3", "[[kind]]\nname = 'A'": "two kinds", "time.stat.fixed = '1s'": "stat", "time.state.fixed = 3": "has no unit",
		"memory = 24": "line 3: kind.memory: 24 has no unit", "memory = '16384'": "16384 has no unit", "price = '0.4'": "line 3: kind.price: found text in quotation marks, want a number",
		"like = 'c'": "kinds: cpu-1t", "time.state.cells_per_second = 1": "more than two weeks", "": "has no price", "[limits]\nqueue_jobs = 0": "queue_jobs: 0",
	} {
		q := question(past(), "")
		var err error
		if q.Fleet, err = ReadFleet([]byte("[[kind]]\nname = 'a'\n" + more)); err == nil {
			_, err = Choose(t.Context(), q, Target{Class: "all"})
		}
		want(err, words)
	}
	for text, words := range map[string]string{"pruning=0,5/s": "a decimal point", "pruning=1e9/s": "change --for", "pruning=nan/s": "a rate", "pruning/x=1/s": "x"} {
		_, err := Generate(text, time.Hour, 1)
		want(err, words)
	}
}

// BenchmarkRun is 4,000 jobs on six devices.
func BenchmarkRun(b *testing.B) {
	s := must(newStudy(b.Context(), question(must(Generate("pruning=4000/h", time.Hour, 1)), typedKind("x", "3.2s", ""))))
	for b.Loop() {
		clear(s.played)
		s.runs([]int{6}, ofService, 1)
	}
}

func TestJobsThatWereNeverProvedCannotEndASimulation(t *testing.T) {
	want := must(Simulate(t.Context(), question(past(), "")))
	for _, outcome := range []string{load.Refused, load.Failed, load.Cancelled} {
		r := past()
		r.Jobs = append(r.Jobs, load.Job{AtMS: 195_000, Key: "registered/koalabear/keccak", Class: "state", Cells: 1 << 46, Outcome: outcome})
		got, err := Simulate(t.Context(), question(r, ""))
		if err != nil {
			t.Fatalf("%s: %v", outcome, err)
		}
		if !reflect.DeepEqual(got.Fleet, want.Fleet) || !reflect.DeepEqual(got.Model, want.Model) || !strings.Contains(strings.Join(got.Notes, " "), "omits jobs") {
			t.Errorf("%s: got %+v with the notes %q, want %+v and a note", outcome, got.Fleet, got.Notes, want.Fleet)
		}
	}
	r := past()
	for i := range uint64(jobKindsMax + 9) {
		r.Jobs = append(r.Jobs, load.Job{AtMS: 195_000, Key: "registered/koalabear/keccak", Class: "state", Cells: 1e6 + i, Outcome: load.Refused})
	}
	if s := must(newStudy(t.Context(), question(r, ""))); s.omitted != 10 {
		t.Errorf("%d refused jobs of ordinary sizes are omitted, want only the 10 beyond the limit on shapes", s.omitted)
	}
}
