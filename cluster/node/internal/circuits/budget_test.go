package circuits

import (
	"testing"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
)

func TestBudgetLimitsTheBytesOfEachTenant(t *testing.T) {
	const size = fsm.MaxTenantCircuitBytes / 16
	var b budget
	now := time.Unix(1000, 0)
	for range 16 {
		if err := b.charge("one", size, now); err != nil {
			t.Fatal(err)
		}
	}
	err := b.charge("one", size, now)
	if !fault.Is(err, fault.CodeOverload) || fault.Of(err).RetryAfter != time.Hour/16 {
		t.Fatalf("beyond the budget: %v", err)
	}
	if err := b.charge("two", size, now); err != nil {
		t.Errorf("another tenant: %v", err)
	}
	if err := b.charge("one", size, now.Add(time.Hour/16)); err != nil {
		t.Errorf("after the wait: %v", err)
	}
}
