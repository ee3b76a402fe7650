package jobs

import (
	"slices"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/state/fsm"
)

// Neither the subscriptions of a shared job nor its place in a sorted list show a tenant who else has submitted it.
func TestTenantSeesOnlyItsOwnSubscriptions(t *testing.T) {
	j := &fsm.Job{Subscriptions: []fsm.Subscription{{Tenant: "a", Key: "first"}, {Tenant: "b", Key: "second"}, {Tenant: "a", Key: "third"}}}
	for tenant, keys := range map[string][]string{"": {"first", "second", "third"}, "a": {"first", "third"}, "b": {"second"}} {
		got := subscriptions(j, tenant)
		if !slices.EqualFunc(got, keys, func(s *rppv1.Subscription, key string) bool { return s.IdempotencyKey == key }) {
			t.Errorf("tenant %q sees %v", tenant, got)
		}
	}
	req := &rppv1.ListRequest{Tenant: "b", SortBy: "tenant"}
	if name, _ := sortValue(nil, req, j, 0, 0); name != "b" || filterOf(req).Tenant != "b" {
		t.Errorf("the list of tenant b has the filter %+v, and is sorted by %q", filterOf(req), name)
	}
}
