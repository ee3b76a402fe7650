package share

import (
	"log/slog"
	"testing"
)

func TestPressureBeginsAtHalfAndEndsBelowIt(t *testing.T) {
	var live int64
	p := &Pressure{MachineBytes: 2048, LiveBytes: func() int64 { return live }, Log: slog.New(slog.DiscardHandler)}
	for _, step := range []struct {
		live int64
		high bool
	}{{1024, false}, {1025, true}, {897, true}, {896, false}, {1000, false}} {
		live = step.live
		if p.IsHigh() != step.high {
			t.Errorf("with %d bytes, IsHigh is not %t", live, step.high)
		}
	}
	for _, unknown := range []*Pressure{nil, {MachineBytes: 1}, {LiveBytes: p.LiveBytes}} {
		if unknown.IsHigh() {
			t.Error("a node of unknown size is short of memory")
		}
	}
}
