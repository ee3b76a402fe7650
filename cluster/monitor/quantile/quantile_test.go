package quantile

import "testing"

func TestOf(t *testing.T) {
	for share, want := range map[float64]int{0: 10, 0.25: 10, 0.26: 20, 0.5: 20, 0.95: 40, 1: 40} {
		if got := Of([]int{30, 10, 40, 20}, share); got != want {
			t.Errorf("share %g: %d, want %d", share, got, want)
		}
	}
	if got := Of[int](nil, 0.5); got != 0 {
		t.Errorf("no values: %d", got)
	}
}
