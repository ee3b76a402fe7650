package api

import (
	"context"
	"testing"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
)

func TestLargeAnswersAreBoundedPerCaller(t *testing.T) {
	a := newAdmission(largeBodyBytes)
	var calls []*call
	admit := func() error {
		c := &call{admission: a, caller: Caller{Identity: identity.Identity{Role: identity.Validator, Tenant: "one"}}}
		calls = append(calls, c)
		return AdmitLargeAnswer(context.WithValue(t.Context(), callKey{}, c))
	}
	for range largeSlotsPerCaller {
		if err := admit(); err != nil {
			t.Fatal(err)
		}
	}
	if err := admit(); !fault.Is(err, fault.CodeOverload) {
		t.Errorf("one call too many: %v", err)
	}
	calls[0].releaseAnswer()
	if err := admit(); err != nil {
		t.Errorf("after a call has ended: %v", err)
	}
}
