package node

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"strings"
	"testing"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/keys"
	"rpp-node/prover/circuit"
)

// TestRepeatedSubmitFindsItsJob: without asking whether there is room for another.
func TestRepeatedSubmitFindsItsJob(t *testing.T) {
	if testing.Short() {
		t.Skip("waits for an election")
	}
	n := newFounder(t).open(t)
	leading(t, n)
	result, err := n.commit.ProposeAs(t.Context(), "test", &fsm.SubmitJob{
		Tenant: "acme", IdempotencyKey: "one",
		Statement: fsm.Statement{Spec: []byte("a spec"), VariantID: fsm.VariantID{Family: "f", Variant: "v", Profile: "p", Hash: "h"}, WitnessBytes: 1},
	})
	if err != nil {
		t.Fatal(err)
	}
	id := result.Job.ID
	find := func(tenant, key string) bool {
		j, err := n.services.jobs.Submitted(t.Context(), id, tenant, key)
		if err != nil {
			t.Fatal(err)
		}
		return j != nil && j.ID == id
	}
	for _, c := range []struct {
		tenant, key string
		want        bool
	}{{"acme", "one", true}, {"acme", "two", false}, {"other", "one", false}} {
		if got := find(c.tenant, c.key); got != c.want {
			t.Errorf("key %s of %s: found %v, want %v", c.key, c.tenant, got, c.want)
		}
	}
	if _, err := n.commit.ProposeAs(t.Context(), "test", &fsm.CancelJob{Tenant: "acme", Job: id}); err != nil {
		t.Fatal(err)
	}
	if find("acme", "one") {
		t.Error("a job that was cancelled is not what a submit asks for")
	}
}

// TestRotationDoesNotHoldUpSubmits: until the next key is there, the former one is used.
func TestRotationDoesNotHoldUpSubmits(t *testing.T) {
	if testing.Short() {
		t.Skip("derives a key")
	}
	f := newFounder(t)
	n := f.open(t)
	leading(t, n)
	id := keys.Wanted(&circuit.Families()[0], 1)[0]
	first, err := n.services.keys.EnsureKey(t.Context(), id)
	if err != nil {
		t.Fatal(err)
	}
	rotate := &fsm.RotateKeys{Family: id.Family, Epoch: first.Epoch + 1, GraceUntilMS: f.now().Add(time.Hour).UnixMilli()}
	if _, err := n.commit.ProposeAs(t.Context(), "test", rotate); err != nil {
		t.Fatal(err)
	}
	gone, cancel := context.WithCancel(t.Context())
	cancel() // there is no time to derive another
	k, err := n.services.keys.KeyToSubmit(gone, id)
	if err != nil || k.Epoch != first.Epoch {
		t.Errorf("in the grace: epoch %d, %v; want %d", k.Epoch, err, first.Epoch)
	}
	f.ahead.Store(int64(2 * time.Hour))
	if _, err := n.commit.ProposeAs(t.Context(), "test", &fsm.Expire{}); err != nil {
		t.Fatal(err)
	}
	if k, err = n.services.keys.KeyToSubmit(t.Context(), id); err != nil || k.Epoch != first.Epoch+1 {
		t.Errorf("after it: epoch %d, %v; want %d", k.Epoch, err, first.Epoch+1)
	}
}

// TestFoundedBeforeOthersJoin: somebody may come as soon as there is a leader, before it is a
// member itself. The cluster is still one of this release.
func TestFoundedBeforeOthersJoin(t *testing.T) {
	if testing.Short() {
		t.Skip("waits for an election")
	}
	n := newFounder(t).open(t)
	for !n.Leading() {
		time.Sleep(time.Millisecond)
	}
	made, err := n.services.access.CreateToken(t.Context(), api.Caller{}, &rppv1.CreateTokenRequest{Role: "validator", Tenant: "acme"})
	if err != nil {
		t.Fatal(err)
	}
	_, key, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	csr, err := identity.NewCSR(key)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := n.services.admission.Join(t.Context(), api.Caller{}, &internalv1.JoinRequest{Token: made.Token, Csr: csr}); err != nil {
		t.Fatal(err)
	}
	if v := n.view.LogVersion(); v != fsm.CommandVersion {
		t.Errorf("version %d of the log is in force, want %d", v, fsm.CommandVersion)
	}
}

// TestFinaliseNamesWhoIsLeftBehind: a worker that has not said what it knows is of any release.
func TestFinaliseNamesWhoIsLeftBehind(t *testing.T) {
	if testing.Short() {
		t.Skip("waits for an election")
	}
	n := newFounder(t).open(t)
	leading(t, n)
	if err := n.services.members.LeavesBehind(fsm.CommandVersion); err != nil {
		t.Errorf("without a worker: %v", err)
	}
	key := fsm.SPKI(make([]byte, 32))
	worker := fsm.NodeIDOf(key)
	if _, err := n.commit.ProposeAs(t.Context(), "test", &fsm.PutMember{NodeID: worker, Name: "w1", Role: fsm.RoleWorker, PublicKey: key}); err != nil {
		t.Fatal(err)
	}
	if err := n.services.members.LeavesBehind(fsm.CommandVersion); !fault.Is(err, fault.CodeNotFinalised) || !strings.Contains(err.Error(), "w1: ") || !strings.Contains(err.Error(), "--force") {
		t.Errorf("with a worker that may be old: %v", err)
	}
}
