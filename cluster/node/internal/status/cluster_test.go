package status

import (
	"slices"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/monitor/health"
)

// Reasons of an older level are not shown with the new one.
func TestSettleHealth(t *testing.T) {
	for _, c := range []struct {
		before  string
		level   health.Level
		reasons []string
	}{
		{"degraded", health.Degraded, []string{"disk"}},
		{"degraded", health.Healthy, nil},
		{"healthy", health.Unhealthy, []string{"the reasons have not arrived yet"}},
		{"", health.Healthy, nil},
	} {
		m := &rppv1.Member{Health: c.before, Reasons: []string{"disk"}}
		settleHealth(m, c.level)
		if m.Health != c.level.String() || !slices.Equal(m.Reasons, c.reasons) {
			t.Errorf("%q, then %s: %s %q, want %q", c.before, c.level, m.Health, m.Reasons, c.reasons)
		}
	}
}
