package node

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/state/fsm"
)

func TestReplicationOverASlowLink(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, w := start(t, 2, 0)
		const size, takes = 3 << 20, 50
		ctx, leader, follower := t.Context(), w.node("voter-1"), w.node("voter-2")
		w.intake.Store(size / takes)
		for name, store := range map[string]func(context.Context, fsm.Digest, []byte) error{
			"a witness": func(ctx context.Context, d fsm.Digest, b []byte) error {
				return leader.replica.StoreWitnessOn(ctx, follower.ID(), "acme", fsm.JobID{1}, d, b)
			},
			"a piece of a circuit": func(ctx context.Context, d fsm.Digest, b []byte) error {
				return leader.replica.StorePieceFor(ctx, "acme", d, b)
			},
		} {
			blob, began := make([]byte, size), time.Now()
			copy(blob, name)
			err := store(ctx, fsm.DigestOf(blob), blob)
			if took := time.Since(began); err != nil || !follower.replica.Has(fsm.DigestOf(blob)) || took < takes*time.Second {
				t.Errorf("%s: %v after %v", name, err, took)
			}
		}
	})
}
