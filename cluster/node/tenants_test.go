package node

import (
	"context"
	"testing"
	"testing/synctest"

	"connectrpc.com/connect"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/leader"
	"rpp-node/store/artifact"
)

func (w *world) stores(witness []byte) bool {
	held, err := w.leader().stores.Artifacts.Has(artifact.Digest(fsm.DigestOf(witness)))
	check(w.t, err)
	return held
}

func TestTenantAtItsLimitMakesRoomByDeleting(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 1, 1)
		one, two, operator := w.validator("one"), w.validator("two"), w.callAt(w.operatorDir())
		first, second, other := w.witness(), w.witness(), w.witness()
		job, proof := w.release(ctx, one, first)
		limit := uint64(len(second) + 1<<20)
		set, err := operator.Tenants.Set(ctx, connect.NewRequest(&rppv1.SetTenantRequest{Tenant: "one", StoredBytes: &limit}))
		check(t, err)
		if v := set.Msg.Tenant; v.ProofBytes != uint64(len(proof)) || v.WitnessBytes != uint64(len(first)) || v.Limits.StoredBytes != limit {
			t.Errorf("tenant %v", v)
		}
		_, err = submit(ctx, w.callAt(w.data("one")), second, "")
		wantCode(t, "a job beyond the limit", err, fault.CodeStorageQuota)
		if w.stores(second) {
			t.Error("the refused witness is stored")
		}
		_, err = submit(ctx, w.callAt(w.data("one")), first, "a released job takes no space")
		check(t, err)
		w.release(ctx, two, other)

		_, err = two.Tenants.DeleteJobs(ctx, connect.NewRequest(&rppv1.DeleteJobsRequest{Jobs: [][]byte{job.Id}}))
		wantCode(t, "deleting another tenant's job", err, fault.CodeNoJob)
		_, err = one.Tenants.DeleteJobs(ctx, connect.NewRequest(&rppv1.DeleteJobsRequest{Jobs: [][]byte{job.Id}}))
		check(t, err)
		w.release(ctx, one, second) // A patient caller waits for the space.
		if w.stores(first) || w.stores(proof) || !w.stores(other) {
			t.Error("the voter has kept the deleted job's data, or has deleted another job's data")
		}
	})
}

func TestAbandonedWitnessCountsUntilItsJobIsAccepted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 1, 1)
		n, witness := w.leader(), w.witness()
		job, _ := w.release(ctx, w.validator("one"), witness)
		var command fsm.SubmitJob
		n.machine.View(func(s *fsm.State) {
			j, _ := s.Job(fsm.JobID(job.Id))
			command = fsm.SubmitJob{Tenant: "two", IdempotencyKey: "key", Statement: j.Statement, Demand: j.Demand}
			command.Spec = []byte("another job")
		})
		for _, gone := range []bool{true, false} {
			calling, hangUp := context.WithCancel(ctx)
			_, err := n.leader.Submit(calling, leader.Submission{
				Command: &command, Propose: func() (*fsm.Result, error) { return n.commit.ProposeAs(ctx, "test", &command) },
				Store: func(voter fsm.NodeID, done func(error)) {
					check(t, n.replica.StoreWitnessOn(ctx, voter, "two", fsm.JobIDOf(command.Spec), command.WitnessDigest, witness))
					if gone {
						hangUp()
					} else {
						done(nil)
					}
				},
			})
			hangUp()
			if got := n.replica.Allowance("two").Witnesses; (err != nil) != gone || got != uint64(len(witness)) {
				t.Errorf("the caller has gone: %v; the error is %v, and %d bytes count", gone, err, got)
			}
		}
	})
}

// A refusal by the log would come after the witness was stored, and that witness would count for no tenant.
func TestRefusedJobStoresNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 1, 1)
		one, operator := w.validator("one"), w.callAt(w.operatorDir())
		first, second := w.witness(), w.witness()
		_, err := submit(ctx, one, first, "key")
		check(t, err)
		_, err = submit(ctx, one, second, "key")
		wantCode(t, "a used key", err, fault.CodeIdemKey)
		_, err = operator.Tenants.Suspend(ctx, connect.NewRequest(&rppv1.SuspendTenantRequest{Tenant: "one", Reason: "unpaid"}))
		check(t, err)
		_, err = submit(ctx, one, second, "")
		wantCode(t, "a suspended tenant", err, fault.CodeSuspended)
		if !w.stores(first) || w.stores(second) {
			t.Error("the voter lacks the accepted witness, or has the refused witness")
		}
	})
}
