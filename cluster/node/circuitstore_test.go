package node

import (
	"context"
	"errors"
	"os"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/replication/replica"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/keys"
	"rpp-node/cluster/test/poll"
	"rpp-node/prover/definition"
	"rpp-node/store/artifact"
)

// The blobs of a circuit are stored on a quorum, reach a voter that missed them, are closed to a worker
// without a lease, and are deleted after the registration.
func TestLifeOfACircuitsBlobs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 3, 0)
		file, err := os.ReadFile("../../prover/definition/testdata/08-batch-babybear-poseidon2.circuit")
		check(t, err)
		s, err := definition.Decode(file)
		check(t, err)
		body, values := definition.EncodeBody(s), definition.EncodeValues(s)
		blobs, _, err := keys.OpenCircuit(body, values)
		check(t, err)
		held := func(n *Node) (count int) {
			for d := range blobs.Blobs() {
				if have, _ := n.replica.Artifacts.Has(artifact.Digest(d)); have {
					count++
				}
			}
			return count
		}
		until := func(what string, do func() error) { t.Helper(); poll.Until(ctx, t, what, poll.DefaultLimit, do) }
		commit := func(command fsm.Command) {
			t.Helper()
			until("the command is committed", func() error {
				err := w.leader().Say(ctx, command, time.Now().UnixMilli())
				if fault.Is(err, fault.CodeNoCircuit) { // an earlier attempt has removed the circuit
					return nil
				}
				return err
			})
		}

		first := w.leader()
		wrong := &internalv1.StoreCircuitRequest{Body: body, Fingerprint: blobs.Fingerprint[:], Values: values, ValuesDigest: blobs.Fingerprint[:]}
		if _, err := first.Artifacts().StoreCircuit(ctx, api.Caller{}, wrong); !fault.Is(err, fault.CodeCorrupt) || held(first) != 0 {
			t.Fatalf("values with another digest: %v", err)
		}
		absent := w.names[slices.IndexFunc(w.names, func(name string) bool { return w.node(name) != first })]
		w.stop(absent)
		until("a quorum has the circuit", func() error { return first.replica.StoreCircuitFor(ctx, "acme", blobs, body, values) })
		for _, name := range w.names {
			if name != absent && held(w.node(name)) != 2 {
				t.Fatalf("voter %s is needed for the quorum, but lacks a blob", name)
			}
		}
		if err := first.CollectIn(ctx, 10*time.Minute); err != nil || held(first) != 2 {
			t.Fatalf("a collection during the registration: %v, %d blobs", err, held(first))
		}
		commit(&fsm.SetCircuitPolicy{CircuitPolicy: fsm.CircuitPolicy{Enabled: true}})
		commit(&fsm.PutCircuit{Tenant: "acme", CircuitBlobs: blobs})

		worker := api.Caller{Identity: identity.Identity{Role: identity.Worker}}
		for d := range blobs.Blobs() {
			if _, err := first.Artifacts().Chunk(ctx, worker, &internalv1.ChunkRequest{Digest: d[:]}); !fault.Is(err, fault.CodeNoLease) {
				t.Errorf("a worker without a lease: %v", err)
			}
		}

		w.open(absent)
		late := w.node(absent)
		until("the absent voter has fetched the circuit", func() error {
			if held(late) != 2 {
				return errors.New("a blob is missing")
			}
			return nil
		})
		if err := late.CollectIn(ctx, 3*time.Hour); err != nil || held(late) != 2 {
			t.Fatalf("a collection while the circuit is registered: %v, %d blobs", err, held(late))
		}

		commit(&fsm.DropCircuit{Tenant: "acme", Fingerprint: blobs.Fingerprint})
		until("the blobs are deleted", func() error {
			if err := late.CollectIn(ctx, 3*time.Hour); err != nil || held(late) == 0 {
				return err
			}
			return errors.New("a blob is left")
		})
		if _, err := late.replica.CircuitBlob(ctx, blobs.Fingerprint); !fault.Is(err, fault.CodeNoCircuit) {
			t.Errorf("the body of a removed circuit: %v", err)
		}
	})
}

// Artifacts returns the node's side of the calls that store and read artifacts.
func (n *Node) Artifacts() *replica.Server {
	return &replica.Server{Replica: n.replica, Leader: n.leader, Recorder: n.recorder}
}

// CollectIn runs the garbage collection as if that much time had passed.
func (n *Node) CollectIn(ctx context.Context, d time.Duration) error {
	if d > artifact.DefaultPin { // the store reads its own clock for pins
		var all []artifact.Info
		err := n.stores.Artifacts.List(func(info artifact.Info) error { all = append(all, info); return nil })
		for _, info := range all {
			err = errors.Join(err, n.stores.Artifacts.Unpin(info))
		}
		if err != nil {
			return err
		}
	}
	return n.services.expiry.Collect(ctx, n.self.Now().Add(d))
}
