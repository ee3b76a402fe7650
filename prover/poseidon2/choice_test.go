package poseidon2

import (
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"rpp-node/prover/platform/kernels"
)

func TestChoiceMeasuresOnceAndLate(t *testing.T) {
	useKernel(t, kernels.Fastest)
	defer clock.Store(nil)
	var elapsed, runs atomic.Int64
	UseClock(func() time.Time { return time.Unix(0, elapsed.Load()) })
	outsider := kernels.Integer + kernels.Float - likelier()
	// The outsider is faster, but only one of its trials is not interrupted.
	trial := func(a kernels.Arithmetic) {
		run := runs.Add(1)
		switch {
		case a != outsider:
			elapsed.Add(100)
		case (run-1)/2 == trials/2:
			elapsed.Add(90)
		default:
			elapsed.Add(5000)
		}
	}
	var c choice
	if got := c.pick(measureAfter-1, trial); got != likelier() || runs.Load() != 0 {
		t.Fatalf("a short-lived process gets %s after %d trials", got, runs.Load())
	}
	var callers sync.WaitGroup
	for range 8 {
		callers.Go(func() { c.pick(64, trial) })
	}
	callers.Wait()
	if got := c.pick(64, trial); got != outsider || runs.Load() != 2*trials {
		t.Errorf("the choice is %s after %d trials, want %s after %d", got, runs.Load(), outsider, 2*trials)
	}
}

func TestChoiceWithoutMeasurement(t *testing.T) {
	trial := func(kernels.Arithmetic) { t.Error("a trial ran") }
	useKernel(t, kernels.Fastest)
	if got := new(choice).pick(measureAfter, trial); got != likelier() {
		t.Errorf("without a clock, the choice is %s", got)
	}
	defer clock.Store(nil)
	UseClock(time.Now)
	for _, a := range []kernels.Arithmetic{kernels.Integer, kernels.Float} {
		useKernel(t, a)
		if c := new(choice); c.pick(measureAfter, trial) != a || c.measure(trial) != a {
			t.Errorf("%s is forced, but not chosen", a)
		}
	}
}

func BenchmarkMeasurement(b *testing.B) {
	useKernel(b, kernels.Fastest)
	defer clock.Store(nil)
	UseClock(time.Now)
	for name, p := range instances {
		b.Run(name, func(b *testing.B) {
			floats := 0
			for b.Loop() {
				if race(p.trial) == kernels.Float {
					floats++
				}
			}
			b.ReportMetric(float64(floats)/float64(b.N), "float-wins/op")
		})
	}
}
