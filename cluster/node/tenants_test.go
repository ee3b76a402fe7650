package node

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/leader"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/state/fsm"
	"rpp-node/store/artifact"
)

func (w *world) stores(witness []byte) bool {
	held, err := w.leader().stores.Artifacts.Has(artifact.Digest(fsm.DigestOf(witness)))
	check(w.t, err)
	return held
}

func TestTenantAtItsLimitFreesSpaceByDeleting(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 1, 1)
		one, two, operator := w.validator("one"), w.validator("two"), w.callAt(w.operatorDir())
		first, second, other := w.witness(), w.witness(), w.witness()
		job, proof := w.release(ctx, one, first)
		limit := uint64(len(second) + 1<<20)
		set, err := operator.Tenants.Set(ctx, &rppv1.SetTenantRequest{Tenant: "one", StoredBytes: &limit})
		check(t, err)
		if v := set.Tenant; v.ProofBytes != uint64(len(proof)) || v.WitnessBytes != uint64(len(first)) || v.Limits.StoredBytes != limit {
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

		_, err = two.Tenants.DeleteJobs(ctx, &rppv1.DeleteJobsRequest{Jobs: [][]byte{job.Id}})
		wantCode(t, "deleting another tenant's job", err, fault.CodeNoJob)
		_, err = one.Tenants.DeleteJobs(ctx, &rppv1.DeleteJobsRequest{Jobs: [][]byte{job.Id}})
		check(t, err)
		w.release(ctx, one, second) // A caller that retries waits for the space.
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
		_, err = operator.Tenants.Suspend(ctx, &rppv1.SuspendTenantRequest{Tenant: "one", Reason: "unpaid"})
		check(t, err)
		_, err = submit(ctx, one, second, "")
		wantCode(t, "a suspended tenant", err, fault.CodeSuspended)
		if !w.stores(first) || w.stores(second) {
			t.Error("the voter lacks the accepted witness, or has the refused witness")
		}
	})
}

func TestTenantsOfASharedJobActOnlyForThemselves(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 1, 1)
		letGo, witness := w.held(), w.witness()
		tenants := map[string]*caller.Caller{}
		var id []byte
		for _, name := range []string{"one", "two", "three", "four"} {
			tenants[name] = w.validator(name)
			resp, err := submit(ctx, tenants[name], witness, "key")
			check(t, err)
			id = resp.Job.Id
		}
		_, err := tenants["one"].Jobs.Cancel(ctx, &rppv1.CancelRequest{Id: id})
		check(t, err)
		all, err := tenants["two"].Tenants.CancelJobs(ctx, &rppv1.CancelTenantJobsRequest{})
		check(t, err)
		if all.Cancelled != 1 {
			t.Errorf("%d jobs are cancelled", all.Cancelled)
		}
		for name, c := range tenants {
			got, err := c.Jobs.Get(ctx, &rppv1.GetRequest{IdempotencyKey: "key"})
			check(t, err)
			list, err := c.Jobs.List(ctx, &rppv1.ListRequest{})
			check(t, err)
			for _, job := range []*rppv1.Job{got.Job, list.Jobs[0]} {
				cancelled := job.State == rppv1.JobState_JOB_STATE_CANCELLED
				if cancelled != (name == "one" || name == "two") || len(job.Subscriptions) != 1 || job.Subscriptions[0].Tenant != name {
					t.Errorf("tenant %s sees the state %s and the subscriptions %v", name, job.State, job.Subscriptions)
				}
				canceller := ""
				if cancelled {
					canceller = fmt.Sprintf("validator %.16s", c.Identity.ID)
				}
				if job.CancelledBy != canceller {
					t.Errorf("tenant %s reads that %q has cancelled the job, want %q", name, job.CancelledBy, canceller)
				}
			}
		}

		letGo()
		w.proof(ctx, tenants["three"], id)
		deleteJobs := func(req *rppv1.DeleteJobsRequest, want uint32) {
			t.Helper()
			resp, err := tenants["three"].Tenants.DeleteJobs(ctx, req)
			check(t, err)
			if resp.Deleted != want {
				t.Errorf("%v deletes %d jobs, want %d", req, resp.Deleted, want)
			}
		}
		deleteJobs(&rppv1.DeleteJobsRequest{Fetched: true}, 0) // Only the proofs of registered circuits count as fetched.
		deleteJobs(&rppv1.DeleteJobsRequest{Jobs: [][]byte{id}}, 1)
		_, err = tenants["three"].Jobs.FetchProof(ctx, &rppv1.FetchProofRequest{Id: id})
		wantCode(t, "a deleted job", err, fault.CodeNoJob)
		w.proof(ctx, tenants["four"], id)

		usage, err := tenants["four"].Tenants.Usage(ctx, &rppv1.UsageRequest{Period: "total"})
		check(t, err)
		if rows := usage.Usage; len(rows) != 1 || rows[0].Tenant != "four" {
			t.Errorf("tenant four sees the usage %v", rows)
		}
		list, err := tenants["four"].Tenants.List(ctx, &rppv1.ListTenantsRequest{})
		check(t, err)
		if m := list; len(m.Tenants) != 1 || m.Tenants[0].Name != "four" || len(m.Users) != 1 || m.Users[0].Tenant != "four" {
			t.Errorf("tenant four sees %v", m)
		}
	})
}

func TestOnlyASuspendedTenantSeesItsSuspension(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 1, 1)
		one, two, operator := w.validator("one"), w.validator("two"), w.callAt(w.operatorDir())
		seesSuspension := func(c *caller.Caller) bool {
			s, err := c.Cluster.Status(ctx, &rppv1.StatusRequest{})
			check(t, err)
			return slices.ContainsFunc(s.Findings, func(f *rppv1.HealthFinding) bool { return f.Cause == string(health.TenantSuspended) })
		}
		for _, req := range []*rppv1.SuspendTenantRequest{{Tenant: "one", Reason: "unpaid"}, {Tenant: "one", Resume: true}} {
			_, err := operator.Tenants.Suspend(ctx, req)
			check(t, err)
			if own, other := seesSuspension(one), seesSuspension(two); own == req.Resume || other {
				t.Errorf("after %v, the tenant sees a suspension: %v; another tenant sees it: %v", req, own, other)
			}
		}
	})
}

func TestCancelledJobSaysWhetherItRan(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 1, 1)
		defer w.held()()
		one, operator := w.validator("one"), w.callAt(w.operatorDir())
		var ids [][]byte
		for range 8 { // more than a device's queue holds
			resp, err := submit(ctx, one, w.witness(), "")
			check(t, err)
			ids = append(ids, resp.Job.Id)
			time.Sleep(time.Second) // Jobs of the same moment have no fixed order.
		}
		for _, i := range []int{len(ids) - 1, 0} {
			_, err := operator.Jobs.Cancel(ctx, &rppv1.CancelRequest{Id: ids[i]})
			check(t, err)
			got, err := one.Jobs.Get(ctx, &rppv1.GetRequest{Id: ids[i], Timeline: true})
			check(t, err)
			canceller := fmt.Sprintf("operator %.16s", operator.Identity.ID)
			if got.Job.NeverRan != (i > 0) || got.Timeline == nil || got.Job.CancelledBy != canceller {
				t.Errorf("job %d, which %s has cancelled, is %v", i, canceller, got)
			}
		}
	})
}

func TestHandoverKeepsTheDeviceTimeOfARunningJob(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 3, 1)
		defer w.held()()
		one, operator := w.validator("one"), w.callAt(w.operatorDir())
		_, err := submit(ctx, one, w.witness(), "")
		check(t, err)
		recordedMS := func() uint64 {
			resp, err := one.Tenants.Usage(ctx, &rppv1.UsageRequest{Period: "total"})
			check(t, err)
			return resp.Usage[0].DeviceMs
		}
		for polls := 0; recordedMS() == 0; polls++ { // Each call is an input of the leader, as a console's calls are.
			if polls == 150 {
				t.Fatal("no device time was recorded in 15 seconds")
			}
			time.Sleep(100 * time.Millisecond)
		}
		before := recordedMS()
		time.Sleep(5 * time.Second)
		_, err = operator.Cluster.TransferLeadership(ctx, &rppv1.TransferLeadershipRequest{})
		check(t, err)
		if added := recordedMS() - before; added < 3000 {
			t.Errorf("%d ms were recorded of the 5 seconds before the handover", added)
		}
	})
}

func TestSettingOneLimitKeepsTheOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 1, 0)
		operator := w.callAt(w.operatorDir())
		var got *rppv1.TenantLimits
		for _, req := range []*rppv1.SetTenantRequest{{StoredBytes: new(uint64(1 << 30))}, {Jobs: new(uint32(2))}, {Devices: new(uint32(3))}, {Weight: new(uint32(4))}} {
			req.Tenant = "one"
			resp, err := operator.Tenants.Set(ctx, req)
			check(t, err)
			got = resp.Tenant.OwnLimits
		}
		if got.StoredBytes != 1<<30 || got.Jobs != 2 || got.Devices != 3 || got.Weight != 4 {
			t.Errorf("the limits are %v", got)
		}
	})
}
