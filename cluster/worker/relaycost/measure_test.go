package relaycost

import (
	"testing"
	"time"
)

func TestOneStallDoesNotChangeTheResult(t *testing.T) {
	const nanosPerByte, roundBytes = 3, roundPasses * memoryBytes
	// Each round reads the clock at its start and at its end.
	steps := []time.Duration{0, time.Minute, 0, nanosPerByte * roundBytes, 0, 2 * roundBytes}
	var now time.Time
	got, err := Measure(func() time.Time {
		now, steps = now.Add(steps[0]), steps[1:]
		return now
	})
	if err != nil || got != nanosPerByte {
		t.Errorf("got %g ns, %v", got, err)
	}
}

func BenchmarkMeasure(b *testing.B) {
	var sum float64
	for b.Loop() {
		nanos, err := Measure(time.Now)
		if err != nil {
			b.Fatal(err)
		}
		sum += nanos
	}
	b.ReportMetric(sum/float64(b.N), "ns/byte")
}
