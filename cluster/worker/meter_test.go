package worker

import (
	"slices"
	"testing"
	"time"
)

func TestSlowLinkIsMeasuredButAPauseIsNot(t *testing.T) {
	const pieceBytes = 256 << 10
	quick := slices.Repeat([]time.Duration{time.Second / 256}, 48)
	for name, c := range map[string]struct {
		sends []time.Duration
		want  float64
	}{
		"2 Mbit/s":          {slices.Repeat([]time.Duration{time.Second}, 5), pieceBytes},
		"a paused receiver": {append([]time.Duration{12 * time.Second}, quick[:8]...), 0},
		"only buffers":      {quick[:8], 0},
		"a fast link":       {quick, 256 * pieceBytes},
	} {
		var m sendMeter
		var now time.Time
		for _, took := range c.sends {
			m.record(1, 0, now)
			now = now.Add(took)
			m.record(-1, pieceBytes, now)
		}
		if got := m.rate(); got != c.want {
			t.Errorf("%s: %g bytes per second, want %g", name, got, c.want)
		}
	}
}
