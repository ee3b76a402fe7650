package node

import (
	"bytes"
	"sync"
	"testing"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/identity"
)

func TestEqualRegistrationsAreAuditedOnce(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("waits for an election")
	}
	n := newFounder(t).open(t)
	leading(t, n)
	caller := api.Caller{Identity: identity.Identity{Cluster: "test", Role: identity.Validator, Tenant: "acme", ID: identity.NodeID{1}}}
	key := bytes.Repeat([]byte{1}, 32)
	var calls sync.WaitGroup
	for range 16 {
		calls.Go(func() {
			for range 2 {
				if _, err := n.services.keys.RegisterValidator(t.Context(), caller, &rppv1.RegisterValidatorRequest{PublicKey: key, VrfRoot: key, Epoch: 1}); err != nil {
					t.Error(err)
				}
			}
		})
	}
	calls.Wait()
	list, err := n.stores.Audit.Scan(1, 100)
	if err != nil {
		t.Fatal(err)
	}
	records := 0
	for _, r := range list {
		if r.Action == "vrf.rotate" {
			records++
		}
	}
	if records != 1 {
		t.Errorf("32 equal calls wrote %d audit records", records)
	}
}
