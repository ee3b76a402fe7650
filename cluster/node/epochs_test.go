package node

import (
	"testing"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/keys"
	"rpp-node/prover/circuit"
)

// A rotation that is committed succeeds, even if the node stops leading while it derives the new
// keys. A client would repeat a failed call, and so rotate twice.
func TestCommittedRotationSucceeds(t *testing.T) {
	if testing.Short() {
		t.Skip("derives a key")
	}
	id := keys.Wanted(&circuit.Families()[0], 1)[0]
	family := id.Family
	n := newFounder(t).open(t)
	leading(t, n)
	if _, err := n.services.keys.EnsureKey(t.Context(), id); err != nil {
		t.Fatal(err)
	}
	failure := make(chan error, 1)
	go func() {
		_, err := n.services.keys.Rotate(t.Context(), api.Caller{}, &rppv1.RotateRequest{Family: family})
		failure <- err
	}()
	for n.services.keys.FamilyOf(family).Epoch < 2 && len(failure) == 0 {
		time.Sleep(time.Millisecond)
	}
	if err := n.raft.Close(); err != nil {
		t.Fatal(err)
	}
	if err := <-failure; err != nil {
		t.Error(err)
	}
}
