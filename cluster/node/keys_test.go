package node

import (
	"bytes"
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/internal/keyservice"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/keys"
	"rpp-node/prover/circuit"
)

// A rotation that is committed succeeds, even if the node stops leading while it derives the new
// keys. A client would repeat a failed call, and so rotate twice.
func TestCommittedRotationSucceeds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		id := keys.Wanted(&circuit.Families()[0], fsm.CommandVersion)[0]
		family := id.Family
		_, w := start(t, 1, 0)
		n := w.leader()
		if _, err := n.services.keys.EnsureKey(t.Context(), id); err != nil {
			t.Fatal(err)
		}
		service := &keyservice.Service{
			Self: n.self, Policy: n.policy, Machine: n.machine, Keys: n.keys, Reports: n.services.reports,
			Access: n.services.access, Commit: lastCommit{n.commit, n}, Manager: n.services.members, Recorder: n.recorder, View: n.view,
		}
		resp, err := service.Rotate(t.Context(), api.Caller{}, &rppv1.RotateRequest{Family: family})
		if err != nil || resp.Epoch != 2 {
			t.Errorf("%v, %v, want epoch 2", resp, err)
		}
		if n.commit.Linearize(t.Context()) == nil {
			t.Error("the node still leads, so the test shows nothing")
		}
	})
}

// lastCommit stops Raft when it has committed a caller's command.
type lastCommit struct {
	self.Committer
	node *Node
}

func (l lastCommit) Finish(ctx context.Context, caller api.Caller, c fsm.Command, note fsm.AuditNote, answer proto.Message) (*fsm.Result, error) {
	defer l.node.raft.Close()
	return l.Committer.Finish(ctx, caller, c, note, answer)
}

// TestRotationDoesNotHoldUpSubmits: until the next key is there, the former one is used.
func TestRotationDoesNotHoldUpSubmits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, w := start(t, 1, 0)
		n := w.leader()
		id := keys.Wanted(&circuit.Families()[0], fsm.CommandVersion)[0]
		first, err := n.services.keys.EnsureKey(t.Context(), id)
		check(t, err)
		rotate := &fsm.RotateKeys{Family: id.Family, Epoch: first.Epoch + 1, GraceUntilMS: w.now().Add(time.Hour).UnixMilli()}
		if _, err := n.commit.ProposeAs(t.Context(), "test", rotate); err != nil {
			t.Fatal(err)
		}
		gone, cancel := context.WithCancel(t.Context())
		cancel() // there is no time to derive another
		k, err := n.services.keys.KeyToSubmit(gone, id)
		if err != nil || k.Epoch != first.Epoch {
			t.Errorf("in the grace: epoch %d, %v; want %d", k.Epoch, err, first.Epoch)
		}
		w.ahead.Store(int64(2 * time.Hour))
		n.commit.Expire(t.Context())
		if k, err = n.services.keys.KeyToSubmit(t.Context(), id); err != nil || k.Epoch != first.Epoch+1 {
			t.Errorf("after it: epoch %d, %v; want %d", k.Epoch, err, first.Epoch+1)
		}
	})
}

func TestEqualRegistrationsAreAuditedOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, w := start(t, 1, 0)
		n := w.leader()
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
		if records := w.audited(n, "vrf.rotate"); records != 1 {
			t.Errorf("32 equal calls wrote %d audit records", records)
		}
	})
}
