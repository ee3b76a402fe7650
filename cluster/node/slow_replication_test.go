package node

import (
	"bytes"
	"context"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/circuit"
	"rpp-node/prover/platform/testenv"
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

func TestSubmissionOutlastsASlowReplication(t *testing.T) {
	testenv.Long(t)
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 2, 1)
		v := w.validator("acme")
		f, err := circuit.ByName("pruning")
		check(t, err)
		sample, err := f.Sample(2048, 1)
		check(t, err)
		w.intake.Store(5 << 10) // The upload and the replication each take 13 seconds.
		_, err = submit(api.WithStallLimit(ctx, api.StallLimit{After: 10 * time.Second}), v, sample.Binary(), "")
		check(t, err)
		w.intake.Store(0)
	})
}

func TestFollowerFetchesAProofOverASlowLink(t *testing.T) {
	testenv.Long(t)
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 3, 1)
		w.stop("voter-3")
		job, proof := w.release(ctx, w.validator("acme"), w.witness())
		w.rate.Store(int64(len(proof)) / 45)
		follower := w.open("voter-3")
		began := time.Now()
		got, err := w.callAt(w.data("acme"), follower.APIAddress()).Jobs.FetchProof(t.Context(), &rppv1.FetchProofRequest{Id: job.Id})
		if err != nil || !bytes.Equal(got.ProofFile, proof) {
			t.Errorf("after %s: %v", time.Since(began), err)
		}
		w.rate.Store(0)
	})
}
