package main

import (
	"errors"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/platform/testenv/paired"
)

// A noisyMachine makes up times. Its speed drifts, each run varies by a tenth, and every twentieth run stalls.
type noisyMachine struct {
	random *rand.Rand
	drift  float64
}

func (m *noisyMachine) time(work float64) time.Duration {
	m.drift = 0.95*m.drift + 0.04*m.random.NormFloat64()
	factor := math.Exp(m.drift + 0.1*m.random.NormFloat64())
	if m.random.IntN(20) == 0 {
		factor *= 1 + 2*m.random.Float64()
	}
	return time.Duration(work * factor * float64(time.Second))
}

// regressions runs the default comparison with the release on a noisy machine, and returns the number of runs that report a
// regression. The subject's work is a function of the measurement and the figure, and the base's work is 1.
func regressions(t *testing.T, runs int, work func(measurement, figure) float64) (count int) {
	t.Helper()
	testenv.Long(t)
	r := &runner{selected: those(releaseMeasurements(), func(m measurement) bool { return m.Default })}
	machine := &noisyMachine{random: rand.New(rand.NewPCG(3, 3))}
	s := &session{progress: func(int) {}}
	regresses := func(m measurement) bool {
		p, err := r.planOf(m, false)
		if err != nil {
			t.Fatal(err)
		}
		sideWith := func(work func(measurement, figure) float64) side {
			return func() (paired.Times, error) {
				times := paired.Times{}
				for _, f := range m.Figures {
					times[f.Name] = machine.time(work(m, f))
				}
				return times, nil
			}
		}
		findings, err := p.collect(func(done, count int) ([]paired.Sample, error) {
			return s.alternate(done, count, func(int) error { return nil }, sideWith(work), sideWith(always(1)))
		})
		if err != nil {
			t.Fatal(err)
		}
		return has(findings, missed)
	}
	for range runs {
		if slices.ContainsFunc(r.selected, regresses) {
			count++
		}
	}
	return count
}

func always(work float64) func(measurement, figure) float64 {
	return func(measurement, figure) float64 { return work }
}

func TestEqualBuildsShowNoRegression(t *testing.T) {
	if count := regressions(t, 50, always(1)); count > 0 {
		t.Errorf("%d of 50 runs report a regression", count)
	}
}

// This is the worst case for false alarms, because every figure is exactly at its bound.
func TestRepeatedLooksAtManyFiguresKeepTheRisk(t *testing.T) {
	if count := regressions(t, 100, always(1+releaseTolerance)); count > 100*risk {
		t.Errorf("%d of 100 runs report a regression", count)
	}
}

func TestSlowdownOfAFifthIsFound(t *testing.T) {
	for name, slowed := range map[string][]string{
		"in the prover":          {"prove"},
		"in the cluster's waits": {"family-wall", "stored-wall", "attached-wall"},
	} {
		count := regressions(t, 50, func(_ measurement, f figure) float64 {
			if slices.Contains(slowed, f.Name) {
				return 1.2
			}
			return 1
		})
		if count < 50 {
			t.Errorf("only %d of 50 runs find a slowdown %s", count, name)
		}
	}
}

func TestPairsAreAddedUntilTheFigureIsDecided(t *testing.T) {
	release, manual, runbook := bound{Source: ofRelease, Value: 1.05}, bound{Source: ofManual, Value: 1.05}, bound{Source: ofRunbook, Value: 1.05}
	for name, c := range map[string]struct {
		bound  bound
		worse  direction
		looks  []int
		values []float64 // repeated as often as necessary
		want   verdict
		pairs  int
	}{
		"a quiet machine needs one look":           {release, higher, []int{10, 20, 40}, []float64{0.99, 1.04}, met, 10},
		"a clear regression needs one look":        {release, higher, []int{10, 20, 40}, []float64{1.06, 1.3}, missed, 10},
		"a stall needs more pairs":                 {release, higher, []int{10, 20, 40}, []float64{3, 1, 1, 1, 1, 1, 1, 1, 1, 1}, met, 20},
		"a bad median alone is no regression":      {release, higher, []int{10, 20, 40}, []float64{1, 1.2, 1.2}, undecided, 40},
		"two pairs cannot clear a release":         {release, higher, []int{2}, []float64{1}, undecided, 2},
		"a bad median misses the runbook":          {runbook, higher, []int{10, 20, 40}, []float64{1, 1.2, 1.2}, missed, 40},
		"a bad median misses an aim":               {bound{Source: ofAim, Value: 0.5}, higher, []int{10, 20, 40}, []float64{0.4, 0.6, 0.6}, missed, 40},
		"few samples can meet the manual":          {manual, higher, []int{3, 6}, []float64{1}, met, 3},
		"a contradiction gets the pairs it needs":  {manual, higher, []int{1, 2}, []float64{2}, missed, 7},
		"an unlucky start contradicts nothing":     {manual, higher, []int{1, 2}, []float64{2, 2, 1}, undecided, 7},
		"a low throughput contradicts the manual":  {manual, lower, []int{10}, []float64{1}, missed, 10},
		"a high throughput agrees with the manual": {manual, lower, []int{10}, []float64{2}, met, 10},
	} {
		pairs := 0
		p := newSamplingPlan([]figure{{Name: "x", Worse: c.worse}}, map[string][]bound{"x": {c.bound}}, c.looks, 1)
		findings, err := p.collect(func(done, count int) (samples []paired.Sample, _ error) {
			for pairs = done; pairs < done+count; pairs++ {
				samples = append(samples, paired.Sample{Name: "x", Value: c.values[pairs%len(c.values)]})
			}
			return samples, nil
		})
		if err != nil || !has(findings, c.want) || pairs != c.pairs {
			t.Errorf("%s: got %+v after %d pairs, with the error %v", name, findings[0].Checks, pairs, err)
		}
	}
}

func TestFailureKeepsTheEarlierSamples(t *testing.T) {
	broken := errors.New("broken")
	p := newSamplingPlan([]figure{{Name: "x"}, {Name: "y"}}, nil, []int{4}, 0)
	for _, cause := range []error{broken, nil} {
		findings, err := p.collect(func(int, int) ([]paired.Sample, error) { return []paired.Sample{{Name: "x", Value: 2}}, cause })
		if err == nil || (cause != nil && !errors.Is(err, cause)) || len(findings) != 1 || findings[0].Median != 2 {
			t.Errorf("without samples of y, and with the cause %v: got %+v and the error %v", cause, findings, err)
		}
	}
}

func TestLooksDoubleThePairs(t *testing.T) {
	for _, c := range []struct {
		m               measurement
		pairs, maxPairs int
		want            []int
	}{
		{measurement{}, 0, 0, []int{6, 12, 24}},
		{measurement{Pairs: 3, MaxPairs: 10}, 0, 0, []int{3, 6, 10}},
		{measurement{Pairs: 3, MaxPairs: 10}, 30, 0, []int{30}},
		{measurement{Pairs: 20}, 0, 8, []int{8}},
		{measurement{Pairs: 20, MaxPairs: 80}, 0, 200, []int{20, 40, 80, 160, 200}},
	} {
		if got := looksOf(c.m, c.pairs, c.maxPairs); !slices.Equal(got, c.want) {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
