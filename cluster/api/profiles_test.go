package api

import (
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/profiling"
	"rpp-node/cluster/network/identity"
)

func heapRequest() *rppv1.ProfileRequest {
	return &rppv1.ProfileRequest{Target: "w1", Kind: profiling.Heap}
}

func TestProfilesNeedAnOperator(t *testing.T) {
	w, n := solo(t)
	for role, tenant := range map[identity.Role]string{
		identity.Voter: "", identity.Worker: "", identity.Validator: "one", identity.Auditor: "", identity.Operator: "",
	} {
		c := w.client(role, tenant, n)
		if _, err := c.Cluster.Profile(t.Context(), heapRequest()); role != identity.Operator {
			wantFault(t, err, fault.CodeDenied)
		} else if err != nil {
			t.Error(err)
		}
		if _, err := c.Peer.TakeProfile(t.Context(), heapRequest()); role != identity.Voter {
			wantFault(t, err, fault.CodeDenied)
		} else if err != nil {
			t.Error(err)
		}
	}
}

func TestClientsBoundTheSizeOfProfiles(t *testing.T) {
	w, n := solo(t)
	c := w.client(identity.Voter, "", n)
	n.backend.set(func(d *fakeBackend) { d.profile = make([]byte, profiling.MaxBytes) })
	if _, err := c.Peer.TakeProfile(t.Context(), heapRequest()); err != nil {
		t.Fatal(err)
	}
	n.backend.set(func(d *fakeBackend) { d.profile = make([]byte, profileBodyMax) })
	_, err := c.Peer.TakeProfile(t.Context(), heapRequest())
	wantFault(t, err, fault.CodeTooBig)
}
