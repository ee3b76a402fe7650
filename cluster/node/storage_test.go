package node

import (
	"context"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/config"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/state/fsm"
	"rpp-node/store/artifact"
)

// TestCollectionKnowsWhatTheLogKnows: a voter that starts a long time after a job was
// accepted must not take the job's witness for unreferenced before it has read its log.
func TestCollectionKnowsWhatTheLogKnows(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, w := start(t, 1, 0)
		n := w.leader()
		stored := func(witness string) fsm.Digest {
			d := fsm.DigestOf([]byte(witness))
			if err := n.replica.StoreWitness(d, []byte(witness)); err != nil {
				t.Fatal(err)
			}
			return d
		}
		needed, left := stored("of a job that waits"), stored("of a job that was never accepted")
		_, err := n.commit.ProposeAs(t.Context(), "test", &fsm.SubmitJob{
			Tenant: "acme", IdempotencyKey: "one",
			Statement: fsm.Statement{Spec: []byte("a spec"), VariantID: fsm.VariantID{Family: "f", Variant: "v", Profile: "p", Hash: "h"}, WitnessDigest: needed, WitnessBytes: 19},
		})
		check(t, err)
		w.stop("voter-1")

		w.ahead.Store(int64(3 * time.Hour)) // pins are over
		n = w.open("voter-1")
		if err := n.services.expiry.Collect(context.Background(), w.now()); err != nil {
			t.Fatal(err)
		}
		w.leader()
		if err := n.services.expiry.Collect(context.Background(), w.now()); err != nil {
			t.Fatal(err)
		}
		if have, err := n.stores.Artifacts.Has(artifact.Digest(needed)); err != nil || !have {
			t.Errorf("the witness of a live job is there: %v, %v", have, err)
		}
		if have, err := n.stores.Artifacts.Has(artifact.Digest(left)); err != nil || have {
			t.Errorf("a witness that nobody needs is there: %v, %v", have, err)
		}
	})
}

// TestVoterWithoutItsLogDoesNotStart: what it has voted for and acknowledged is forgotten,
// so that it must join anew.
func TestVoterWithoutItsLogDoesNotStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, w := start(t, 1, 0)
		w.stop("voter-1")
		w.open("voter-1") // with its log it starts
		w.leader()
		w.stop("voter-1")
		if err := os.RemoveAll(datadir.Dir(w.data("voter-1")).Raft()); err != nil {
			t.Fatal(err)
		}
		err := w.tryOpen("voter-1")
		if !fault.Is(err, fault.CodeLogLost) {
			t.Fatalf("opened without its log: %v, want %s", err, fault.CodeLogLost)
		}
	})
}

// The periodic loops delete a witness, and later the job with its proof, after the configured times.
func TestFinishedJobExpires(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 1, 1, func(c *config.Config) {
			c.Store.KeepWitnesses, c.Store.KeepProofs = config.Duration(time.Minute), config.Duration(2*time.Minute)
		})
		job, _ := w.release(ctx, w.validator("acme"), w.witness())
		w.stop("worker-1")
		n, released := w.leader(), time.Now()
		has := func(digest []byte) bool {
			have, err := n.stores.Artifacts.Has(artifact.Digest(digest))
			check(t, err)
			return have
		}
		for _, want := range []struct {
			after          time.Duration
			witness, proof bool
		}{{50 * time.Second, true, true}, {110 * time.Second, false, true}, {170 * time.Second, false, false}} {
			time.Sleep(want.after - time.Since(released))
			if witness, proof := has(job.Spec.WitnessDigest), has(job.ProofDigest); witness != want.witness || proof != want.proof {
				t.Errorf("after %v, the voter has the witness: %t, and the proof: %t", want.after, witness, proof)
			}
		}
		_, err := n.services.jobs.FetchProof(ctx, api.Caller{}, &rppv1.FetchProofRequest{Id: job.Id})
		wantCode(t, "the proof of an expired job", err, fault.CodeNoJob)
	})
}

func TestWorkerWithAFullDiskProves(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 1, 1)
		w.setFree(belowReserve, "worker-1")
		w.release(ctx, w.validator("acme"), w.witness())
		if held := w.node("worker-1").keys.Held(); len(held) > 0 {
			t.Errorf("the worker has stored %d keys", len(held))
		}
		time.Sleep(3 * time.Second)
		w.wantFinding(health.DiskFull, health.Degraded, "worker-1", "the retention does not affect a worker")
	})
}
