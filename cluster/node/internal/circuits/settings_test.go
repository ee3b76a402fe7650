package circuits

import (
	"testing"

	"rpp-node/cluster/state/fsm"
)

func TestOnlyWeakerSettingsNeedApproval(t *testing.T) {
	policy := func(enabled bool, conjectured, proven uint32) fsm.CircuitPolicy {
		return fsm.CircuitPolicy{Enabled: enabled, ConjecturedBits: conjectured, ProvenBits: proven}
	}
	for _, c := range []struct {
		former, next fsm.CircuitPolicy
		want         bool
	}{
		{policy(false, 80, 0), policy(true, 100, 0), true},
		{policy(true, 80, 0), policy(true, 79, 60), true},
		{policy(false, 80, 60), policy(false, 90, 59), true},
		{policy(true, 80, 0), policy(false, 80, 0), false},
		{policy(true, 80, 0), policy(true, 90, 60), false},
	} {
		if got := acceptsMore(c.former, c.next); got != c.want {
			t.Errorf("from %+v to %+v: approval needed is %v, want %v", c.former, c.next, got, c.want)
		}
	}
}
