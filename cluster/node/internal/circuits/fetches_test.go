package circuits

import (
	"context"
	"testing"

	"rpp-node/cluster/api"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/state/fsm"
)

// A proof that counts as fetched may be deleted early, so its tenant must really have it.
func TestOnlyItsTenantsDownloadMarksAProofAsFetched(t *testing.T) {
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	job := &fsm.Job{ID: fsm.JobID{1}, State: fsm.Released, Subscriptions: []fsm.Subscription{{Tenant: "a"}}}
	job.Family = fsm.RegisteredFamily
	for tenant, want := range map[string]int{"a": 1, "b": 0, "": 0} {
		f := NewFetches(nil, nil, nil)
		f.Served(ended, api.Caller{Identity: identity.Identity{Tenant: tenant}}, job)
		if got := len(f.downloads); got != want {
			t.Errorf("the download of tenant %q is recorded %d times", tenant, got)
		}
	}
}
