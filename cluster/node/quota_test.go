package node

import (
	"bytes"
	"context"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/test/extremes"
	"rpp-node/store/artifact"
)

// announce begins an upload of five pieces for the tenant "one". It returns a function that sends a piece.
func (w *world) announce(ctx context.Context, first byte) (send func(index int) error, err error) {
	piece := func(index int) []byte { return bytes.Repeat([]byte{first + byte(index)}, fsm.PieceBytes) }
	var pieces fsm.Pieces
	for i := range 5 {
		pieces += fsm.PiecesOf(piece(i))
	}
	digest, service := pieces.Digest(), w.leader().services.circuits
	_, err = service.Register(ctx, api.Caller{}, &rppv1.RegisterCircuitRequest{
		Tenant: "one", Body: extremes.WithValues(5 * fsm.PieceBytes), PieceDigests: []byte(pieces),
	})
	return func(index int) error {
		_, err := service.StorePiece(ctx, api.Caller{}, &rppv1.StorePieceRequest{Tenant: "one", PiecesDigest: digest[:], Index: uint32(index), Data: piece(index)})
		return err
	}, err
}

func TestUnfinishedUploadCountsAfterAnElectionAndARestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 3, 0)
		operator := w.caller(w.operatorDir(), true)
		_, err := operator.Circuits.Configure(ctx, &rppv1.ConfigureCircuitsRequest{Settings: &rppv1.CircuitSettings{Enabled: true}})
		check(t, err)
		limit := func(bytes uint64) {
			_, err := operator.Tenants.Set(ctx, &rppv1.SetTenantRequest{Tenant: "one", StoredBytes: &bytes})
			check(t, err)
		}
		wantStored := func(when string, want uint64) {
			t.Helper()
			list, err := operator.Tenants.List(ctx, &rppv1.ListTenantsRequest{Tenant: "one"})
			check(t, err)
			v, onDisk := list.Tenants[0], w.leader().stores.Artifacts.Usage().ByKind[artifact.Witness]
			if v.StoredBytes != want || v.CircuitBytes != want || v.UnusedBytes != want || uint64(onDisk) != want {
				t.Errorf("%s: the disk has %d bytes, and the tenant is %v; want %d bytes", when, onDisk, v, want)
			}
		}
		limit(90 << 20)
		send, err := w.announce(ctx, 10)
		check(t, err)
		wantStored("announced", 0)
		check(t, send(0))
		limit(20 << 20)
		wantCode(t, "a piece beyond the limit", send(1), fault.CodeStorageQuota)
		limit(90 << 20)

		former := w.leader().self.Name
		w.kill(former)
		for _, when := range []string{"after an election", "after a restart of all voters"} {
			wantStored(when, fsm.PieceBytes)
			_, err = w.announce(ctx, 20)
			wantCode(t, "another upload "+when, err, fault.CodeStorageQuota)
			_, err = w.announce(ctx, 10)
			check(t, err)
			for _, name := range w.names {
				w.stop(name)
			}
			for _, name := range w.names {
				w.open(name)
			}
		}
		check(t, w.leader().CollectIn(ctx, 2*time.Hour))
		check(t, w.leader().replica.ReviewCharges())
		wantStored("after the collection", 0)
	})
}
