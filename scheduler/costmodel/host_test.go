package costmodel

import (
	"math"
	"testing"
)

func TestCoresLimitAFastLink(t *testing.T) {
	const slow, fast = 1e6, 1e12
	core := Host{Threads: 1, CellTime: referenceCellTime}
	server := Host{Threads: 16, CellTime: referenceCellTime / 16.0}
	slowed := Host{Threads: 1, CellTime: 2 * referenceCellTime}
	limit := core.Rate(fast)
	for name, c := range map[string][2]float64{
		"a slow link":                 {core.RelayRate(slow), slow},
		"one core that passes on":     {core.RelayRate(fast), limit / 2},
		"many cores":                  {server.RelayRate(fast), coresPerTransfer * limit},
		"a core that is half as fast": {slowed.Rate(fast), limit / 2},
		"the host of a GPU":           {Host{Threads: 8}.Rate(fast), coresPerTransfer * limit},
	} {
		if c[0] != c[1] || limit > 10e9/8 {
			t.Errorf("%s: %g bytes per second instead of %g", name, c[0], c[1])
		}
	}
}

func TestReportedRelayTimeReplacesTheEstimate(t *testing.T) {
	const fast = 1e12
	estimated := Host{Threads: 1, CellTime: 10}.RelayRate(fast)
	for reported, want := range map[float64]float64{
		2: 500e6, 0: estimated, -1: estimated, math.NaN(): estimated, 1e-9: 1e9 / relayTimeMin, math.Inf(1): 1e9 / relayTimeMax,
	} {
		if got := (Host{Threads: 1, CellTime: 10, RelayTime: reported}).RelayRate(fast); math.Abs(got/want-1) > 1e-9 {
			t.Errorf("a report of %g ns gives %g bytes per second instead of %g", reported, got, want)
		}
	}
}
