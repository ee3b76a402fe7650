package capacity

import (
	"slices"
	"strings"
	"testing"
	"time"

	"rpp-node/cluster/monitor/load"
	"rpp-node/scheduler"
)

func jobKindNamed(key string) jobKind { return jobKindOf(new(must(jobOf(key)))) }

// worker describes a recorded device. Its times are in seconds, by the names that --load takes.
type worker struct {
	name       string
	threads    int
	calibrated map[string]float64
	proved     map[string][]float64
	rates      map[string]float64
}

func recordingOf(workers ...worker) *load.Recording {
	r := &load.Recording{ToMS: 1000, Fleets: []load.Fleet{{Limits: load.LimitsOf(scheduler.DefaultConfig())}}}
	for _, w := range workers {
		d := load.Device{Name: w.name + "/0", Kernels: "cpu", Threads: max(w.threads, 1), Rates: map[string]float64{}}
		for name, rate := range w.rates {
			d.Rates[name] = rate
		}
		for key, seconds := range w.calibrated {
			s := jobKindNamed(key)
			d.Rates[strings.TrimSuffix(s.key, calibrationSuffix)] = float64(s.cells) / seconds
		}
		r.Fleets[0].Devices = append(r.Fleets[0].Devices, d)
		for key, times := range w.proved {
			for _, seconds := range times {
				j := must(jobOf(key))
				j.Attempts = []load.Attempt{{Device: d.Name, Outcome: load.Proved, Wall: load.MS(1000 * seconds), Share: 1}}
				r.Jobs = append(r.Jobs, j)
			}
		}
	}
	return r
}

func timeOn(r *load.Recording, name string, s jobKind) timing {
	return must(measure(r).model(&Kind{Name: name}, []jobKind{s})).times[0]
}

func often(seconds float64) []float64 { return slices.Repeat([]float64{seconds}, 25) }

// realTimes are the seconds that proofs took on two machines.
var realTimes = []map[string]float64{
	{"transaction": 0.060, "state": 2.229, "pruning": 0.115, "uptime": 0.087, "consensus": 0.354},
	{"pruning/block-16": 1.18, "pruning/block-512": 1.67, "pruning/range-4x512": 2.45, "uptime": 1.52, "consensus": 4.73},
}

// The time of each variant follows from the time of any other variant, although their cells differ up to 500-fold.
func TestExtrapolationMatchesRealTimes(t *testing.T) {
	for _, machine := range realTimes {
		for from, seconds := range machine {
			r := recordingOf(
				worker{name: "a", calibrated: map[string]float64{from: seconds}},
				worker{name: "b", proved: map[string][]float64{from: {seconds}}, threads: 2},
			)
			for to, want := range machine {
				for _, name := range []string{"a", "b"} {
					got := timeOn(r, name, jobKindNamed(to))
					if !withinFactor(2, got.mean, want) || (got.basis == Extrapolated) != (from != to) {
						t.Errorf("%s from %s: %.3g s (%s), want about %.3g s", to, from, got.mean, got.basis, want)
					}
				}
			}
		}
	}
}

func TestOnlyTheTraceCostGrows(t *testing.T) {
	r := recordingOf(worker{name: "a", calibrated: map[string]float64{"pruning/block-16": 1}})
	small, large := timeOn(r, "a", jobKindNamed("pruning/block-16")), timeOn(r, "a", jobKindNamed("pruning/range-4x512"))
	near(t, "fixed cost", large.fixed, small.fixed, 0.02)
	// Randomness adds the same time to both, because they grind equally.
	near(t, "p95 less the mean", large.draw(0.95, 0)-large.mean, small.draw(0.95, 0)-small.mean, 0.01)
	near(t, "p95 of a proof that is mostly grinding", small.draw(0.95, 0), 3, 0.15) // -ln(0.05) times the mean

	// The profile fast grinds 16 bits instead of 20.
	fast := timeOn(r, "a", jobKindNamed("pruning/block-16/fast"))
	if fast.basis != Extrapolated || fast.mean < 1.0/16 || fast.mean > 1.0/4 {
		t.Errorf("the profile fast takes %.3g s (%s), want a sixteenth of the grinding and the other costs", fast.mean, fast.basis)
	}
	back := timeOn(recordingOf(worker{name: "a", proved: map[string][]float64{"pruning/block-16/fast": often(fast.mean)}}), "a", jobKindNamed("pruning/block-16"))
	near(t, "production from fast", back.mean, 1, 1e-3)
}

func TestChoiceOfEvidence(t *testing.T) {
	const small, middle, large, largest = "pruning/block-16", "pruning/range-4x16", "pruning/block-512", "pruning/range-4x512"
	type times = map[string]float64
	type proofs = map[string][]float64
	cells := func(key string) float64 { return float64(jobKindNamed(key).cells) }
	onLine := func(key string) float64 { return 0.5 + 1e-7*cells(key) }
	growth := workOf(jobKindNamed(large)).Total() / workOf(jobKindNamed(small)).Total()
	speed := workOf(jobKindNamed(large)).Total() / 2 // of a device that takes 2 s for the large job
	for name, c := range map[string]struct {
		workers []worker
		job     string
		seconds float64
		basis   Basis
	}{
		"own proofs":      {[]worker{{calibrated: times{large: 9}, proved: proofs{large: {2}}}}, large, 2, Measured},
		"own calibration": {[]worker{{calibrated: times{large: 3}}, {proved: proofs{large: {2}}}}, large, 3, Calibrated},
		"the mean calibration of a pool": {
			[]worker{{calibrated: times{large: 3}}, {name: "a/1", calibrated: times{large: 1}}}, large, 2, Calibrated,
		},
		"a worker of the same kind": {[]worker{{proved: proofs{small: {2.3}}}, {proved: proofs{large: {2.15}}}}, large, 2.15, OtherDevice},
		"a worker that differs only by luck": {
			[]worker{{proved: proofs{small: {2.3}}}, {proved: proofs{small: {1.5}, large: {2.15}}}}, large, 2.15, OtherDevice,
		},
		"a faster worker of the same kind": {
			[]worker{{proved: proofs{small: often(3)}}, {proved: proofs{small: often(1), large: {2}}}}, large, 6, OtherDevice,
		},
		"another kind, for a smaller job": {
			[]worker{{calibrated: times{large: 8}}, {threads: 4, calibrated: times{large: 2}, proved: proofs{small: {0.5}}}}, small, 2, OtherDevice,
		},
		"another kind, by general speed": {
			[]worker{{rates: times{"registered": 2e6}}, {threads: 4, rates: times{"registered": 6e6}, proved: proofs{large: {1}}}}, large, 3, OtherDevice,
		},
		"a kind that cannot be compared": {[]worker{{calibrated: times{small: 1}}, {threads: 64, proved: proofs{large: {0.1}}}}, large, growth, Extrapolated},
		"a line between two sizes":       {[]worker{{calibrated: times{small: onLine(small), largest: onLine(largest)}}}, large, onLine(large), Interpolated},
		"a line upwards":                 {[]worker{{calibrated: times{small: onLine(small), large: onLine(large)}}}, largest, onLine(largest), Extrapolated},
		"a line downwards":               {[]worker{{calibrated: times{large: onLine(large), largest: onLine(largest)}}}, small, onLine(small), Extrapolated},
		"two sizes too close for a line": {
			[]worker{{calibrated: times{small: 0.7, middle: workOf(jobKindNamed(middle)).Total() / workOf(jobKindNamed(small)).Total()}}}, large, growth, Extrapolated,
		},
		"the scheduler's floor":      {[]worker{{rates: times{"pruning": 1e6, "registered": 1e6}, proved: proofs{small: {2}}}}, large, 2 * growth, Extrapolated},
		"a family's rate":            {[]worker{{rates: times{"pruning": cells(large) / 3, "registered": speed}}}, large, 3, Calibrated},
		"a rate from smaller jobs":   {[]worker{{rates: times{"pruning": cells(small) / 1.5, "registered": speed}}}, large, 2, Extrapolated},
		"a rate that a GPU copied":   {[]worker{{rates: times{small: cells(small), large: cells(small), "pruning": cells(small)}}}, large, growth, Extrapolated},
		"a file of an old 'measure'": {[]worker{{rates: times{small: cells(small), "pruning": cells(small)}}}, large, growth, Extrapolated},
	} {
		for i := range c.workers {
			if c.workers[i].name == "" {
				c.workers[i].name = string(rune('a' + i))
			}
		}
		got := timeOn(recordingOf(c.workers...), "a", jobKindNamed(c.job))
		if near(t, name, got.mean, c.seconds, 1e-6); got.basis != c.basis {
			t.Errorf("%s: the basis is %s (%s), want %s", name, got.basis, got.source, c.basis)
		}
	}
}

// The start-up of a tiny circuit says little about a large circuit.
func TestUsersCircuitIsNotScaledFromATinyOne(t *testing.T) {
	const key = "registered/koalabear/poseidon2"
	r := recordingOf(worker{name: "a", rates: map[string]float64{"registered": 1e7}})
	r.Jobs = []load.Job{{Key: key, Cells: 70_000, Attempts: []load.Attempt{{Device: "a/0", Outcome: load.Proved, Wall: 100, Share: 1}}}}
	near(t, "a large circuit", timeOn(r, "a", jobKind{key, 1e9}).mean, 100, 1e-9)
	near(t, "a similar circuit", timeOn(r, "a", jobKind{key, 140_000}).mean, 0.2, 1e-9)
}

func TestJoinedProofIsNotCalledAnotherCircuit(t *testing.T) {
	const key = "registered/koalabear/poseidon2"
	r := recordingOf(worker{name: "a"})
	r.Jobs = []load.Job{
		{Key: key, Cells: 1e5, Attempts: []load.Attempt{{Device: "a/0", Outcome: load.Proved, Wall: 100, Share: 1}}},
		{Key: key, Cells: 1e9, Attempts: []load.Attempt{{Device: "a/0", Outcome: load.Proved, Wall: 1e5}}},
	}
	for cells, want := range map[uint64]string{1e9: adviceSplit, 1e8: adviceOtherSize} {
		if got := measure(r).advice(jobKind{key, cells}); got != want {
			t.Errorf("%d cells: %s", cells, got)
		}
	}
}

func TestSplitProofsAreNoMeasurementOfAWholeProof(t *testing.T) {
	r := recordingOf(worker{name: "a", proved: map[string][]float64{"state": {2}}})
	r.Jobs[0].Attempts[0].Share = 0.5
	if got := timeOn(r, "a", jobKindNamed("state")); got.mean != 4 || !got.assumed() {
		t.Errorf("%+v", got)
	}
}

func TestAnswersNameWhatWasNotMeasured(t *testing.T) {
	q := question(must(Generate("pruning/block-16=1/m, pruning/block-512=1/m", 5*time.Minute, 1)), "kind = [{name = 'x', like = 'a', count = 1}, {name = 'y', like = 'a'}]")
	q.Rates = recordingOf(worker{name: "a", proved: map[string][]float64{"pruning/block-16": often(1)}})
	s := must(Simulate(t.Context(), q))
	if want := "There is no measurement of pruning/block-512/production/poseidon2 on x, y."; !strings.HasPrefix(s.Notes[0], want) || !s.Fleet.Assumed {
		t.Errorf("notes %q, want %q", s.Notes, want)
	}
}

func TestRatesOfOtherNames(t *testing.T) {
	r := recordingOf(worker{name: "a", rates: map[string]float64{"aggregate": 2e6, "state/block-4/fast/keccak": 4e6}})
	near(t, "a node of an aggregation", timeOn(r, "a", jobKind{"aggregate/join", 8e6}).mean, 4, 1e-9)
	near(t, "a rate for a whole key", timeOn(r, "a", jobKind{"state/block-4/fast/keccak", 8e6}).mean, 2, 1e-9)
}
