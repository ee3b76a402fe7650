package capacitypage

import (
	"strings"
	"testing"

	"rpp-node/cmd/rpp-node/internal/capacity"
)

func TestSizingPlotsOnlyKnownLatencies(t *testing.T) {
	html := string(OfSizing(&capacity.Sizing{Target: 5000, Wanted: capacity.Devices{"cpu": 4}, Circuit: &capacity.Circuit{}, Kinds: []capacity.KindSizing{
		{Kind: "cpu", Least: 4, Points: []capacity.OneProof{
			{Workers: 1}, {Workers: 2, Used: 1, Frugal: true}, {Workers: 3, Used: 3, Latency: 6000}, {Workers: 4, Used: 4, Latency: 4000, Meets: true},
		}},
		{Kind: "small", Obstacle: capacity.Memory, Points: []capacity.OneProof{{Workers: 1}, {Workers: 2}}},
	}}).HTML())
	for part, want := range map[string]int{
		"<h1>Use 4 × cpu: one proof takes a computed 4 s": 1, "<svg": 1, "<circle": 2, "<td>does not fit": 3, "<td>frugal mode": 1,
		"lack the memory": 1, "intervals": 0, "NaN": 0,
	} {
		if got := strings.Count(html, part); got != want {
			t.Errorf("%q appears %d times, want %d", part, got, want)
		}
	}
}
