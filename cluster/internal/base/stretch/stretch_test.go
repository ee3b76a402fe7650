package stretch

import (
	"testing"
	"time"
)

func TestSetting(t *testing.T) {
	defer func(former int) { Factor = former }(Factor)
	const byDefault = 10
	for _, c := range []struct {
		factor           int
		configured, want time.Duration
	}{{1, 2, 2}, {1, 10, 10}, {1, 20, 20}, {5, 2, 10}, {5, 10, 50}, {5, 20, 50}, {5, 60, 60}} {
		Factor = c.factor
		if got := Setting(c.configured, byDefault); got != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}
