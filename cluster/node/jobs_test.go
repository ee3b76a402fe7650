package node

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/config"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/test/poll"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
)

// cancelJob takes a tenant's subscription back.
func cancelJob(ctx context.Context, c *caller.Caller, id []byte) (*rppv1.Job, error) {
	resp, err := c.Jobs.Cancel(ctx, &rppv1.CancelRequest{Id: id})
	if err != nil {
		return nil, api.FromError(err)
	}
	return resp.Job, nil
}

func TestIdempotency(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 1, 2)
		acme, other := w.validator("acme"), w.validator("other")
		b := w.witness()

		first, err := submit(ctx, acme, b, "order-1")
		check(t, err)
		again, err := submit(ctx, acme, b, "order-1")
		if err != nil || !again.Existing || !bytes.Equal(again.Job.Id, first.Job.Id) {
			t.Errorf("the same key and witness: %v, %v", again, err)
		}
		_, err = submit(ctx, acme, w.witness(), "order-1")
		wantCode(t, "the same key, another witness", err, fault.CodeIdemKey)
		if _, err := submit(ctx, other, w.witness(), "order-1"); err != nil {
			t.Errorf("another tenant's key of the same name: %v", err)
		}
		shared, err := submit(ctx, other, b, "mine")
		if err != nil || !shared.Existing || !bytes.Equal(shared.Job.Id, first.Job.Id) {
			t.Errorf("another tenant's equal spec: %v, %v", shared, err)
		}
		if mine, theirs := w.proof(ctx, acme, first.Job.Id), w.proof(ctx, other, first.Job.Id); !bytes.Equal(mine, theirs) {
			t.Fatalf("the tenants got different proofs, of %d and %d bytes", len(mine), len(theirs))
		}
		if n := w.log.count("msg=proved node=worker-1 target=plonky3 device=worker-1/0 job=" + fmt.Sprintf("%x", first.Job.Id)); n > 1 {
			t.Errorf("worker-1 proved it %d times", n)
		}
		// What is released stays so, whatever is asked of it.
		again, err = submit(ctx, acme, b, "order-1")
		if err != nil || !again.Existing || again.Job.State != rppv1.JobState_JOB_STATE_RELEASED {
			t.Errorf("after its release: %v, %v", again, err)
		}
		_, err = cancelJob(ctx, acme, first.Job.Id)
		wantCode(t, "cancelling what is released", err, fault.CodeFinal)
		got, err := acme.Jobs.Get(ctx, &rppv1.GetRequest{IdempotencyKey: "order-1"})
		if err != nil || !bytes.Equal(got.Job.Id, first.Job.Id) {
			t.Errorf("by its key: %v, %v", got, err)
		}
	})
}

// The last subscription that is taken back cancels a job; another submit takes it up again.
func TestCancelAndRevive(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 1, 2)
		letGo := w.held()
		acme, other := w.validator("acme"), w.validator("other")
		b := w.witness()
		first, err := submit(ctx, acme, b, "")
		check(t, err)
		id := first.Job.Id
		if _, err := submit(ctx, other, b, ""); err != nil {
			t.Fatal(err)
		}
		j, err := cancelJob(ctx, acme, id)
		if err != nil || j.State != rppv1.JobState_JOB_STATE_CANCELLED || j.FinishedMs == 0 {
			t.Fatalf("one of two subscriptions taken back: %v, %v", j, err)
		}
		if seen, err := other.Jobs.Get(ctx, &rppv1.GetRequest{Id: id}); err != nil || api.Final(seen.Job.State) {
			t.Fatalf("the job of the other tenant: %v, %v", seen, err)
		}
		if j, err = cancelJob(ctx, other, id); err != nil || j.State != rppv1.JobState_JOB_STATE_CANCELLED {
			t.Fatalf("both taken back: %v, %v", j, err)
		}
		if _, err = cancelJob(ctx, other, id); err != nil && !fault.Is(err, fault.CodeFinal) {
			t.Errorf("taken back twice: %v", err)
		}
		_, err = acme.Jobs.FetchProof(ctx, &rppv1.FetchProofRequest{Id: id})
		wantCode(t, "the proof of a cancelled job", api.FromError(err), fault.CodeNotReleased)
		revived, err := submit(ctx, acme, b, "")
		if err != nil || revived.Job.Revived != 1 || api.Final(revived.Job.State) {
			t.Fatalf("submitted again: %v, %v", revived, err)
		}
		letGo()
		file := w.proof(ctx, acme, id)
		if !bytes.Equal(file, w.independentProof(b)) {
			t.Errorf("after its revival, the job has another proof, of %d bytes", len(file))
		}
	})
}

// A witness that one device finds invalid is tried on another; when both agree the job
// fails for good, with the code and the reason, until somebody submits it again.
func TestInvalidWitness(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 1, 2)
		v := w.validator("acme")
		b := w.witness()
		var mu sync.Mutex
		var asked []string
		w.setRule(func(_ context.Context, name string, _ *worker.Task) (*worker.Result, error) {
			mu.Lock()
			defer mu.Unlock()
			asked = append(asked, name)
			return nil, &device.Error{Outcome: device.InvalidWitness, Code: fault.CodeInvalidWitness, Reason: "constraint 17 is broken in row 4"}
		})
		resp, err := submit(ctx, v, b, "")
		check(t, err)
		j, err := watch(ctx, v, resp.Job.Id)
		check(t, err)
		if j.State != rppv1.JobState_JOB_STATE_FAILED || j.Code != string(fault.CodeInvalidWitness) || !strings.Contains(j.Reason, "constraint 17") || j.Remedy == "" {
			t.Errorf("the job is %s: %s %q, remedy %q", j.State, j.Code, j.Reason, j.Remedy)
		}
		mu.Lock()
		if len(asked) != 2 || asked[0] == asked[1] {
			t.Errorf("tried on %v, want two devices", asked)
		}
		mu.Unlock()
		w.setRule(nil)
		w.release(ctx, v, b)
	})
}

// A spec that crashes devices is quarantined for its tenant, and only for it; three of them
// close the tenant's intake, until an operator lifts what was done.
func TestCrashingSpecs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 1, 2)
		rogue, acme := w.validator("rogue"), w.validator("acme")
		nonWaiting := w.callAt(w.data("rogue"))
		all := [][]byte{w.witness(), w.witness(), w.witness()}
		w.setRule(func(_ context.Context, _ string, k *worker.Task) (*worker.Result, error) {
			if !slices.ContainsFunc(all, func(b []byte) bool { return bytes.Equal(b, k.Witness) }) {
				return nil, nil
			}
			return nil, &device.Error{Outcome: device.Crashed, Code: fault.CodeInternal, Reason: "a test had it crash"}
		})
		for i, b := range all {
			resp, err := submit(ctx, rogue, b, "")
			check(t, err)
			j, err := watch(ctx, rogue, resp.Job.Id)
			check(t, err)
			if j.State != rppv1.JobState_JOB_STATE_QUARANTINED || j.Code != string(fault.CodeQuarantined) || j.Reason == "" {
				t.Errorf("spec %d is %s: %s %q", i, j.State, j.Code, j.Reason)
			}
			if i == 0 {
				_, err := submit(ctx, nonWaiting, b, "")
				wantCode(t, "the quarantined spec again", err, fault.CodeQuarantined)
			}
		}
		poll.Until(ctx, t, "the intake closes", 10*time.Second, func() error {
			_, err := submit(ctx, nonWaiting, w.witness(), "")
			if !fault.Is(err, fault.CodeIntakeClosed) {
				return fmt.Errorf("submit: %v", err)
			}
			if fault.Of(err).RetryAfter <= 0 {
				t.Errorf("a closed intake without a time to retry: %v", err)
			}
			return nil
		})
		w.setRule(nil)
		// The same witness of another tenant is another matter, and so are other specs of it.
		w.release(ctx, acme, all[0])
		list, err := w.op.Cluster.ListQuarantine(ctx, &rppv1.ListQuarantineRequest{})
		check(t, err)
		kinds := map[string]int{}
		for _, e := range list.Entries {
			kinds[e.Kind]++
			_, err := w.op.Cluster.LiftQuarantine(ctx, &rppv1.LiftQuarantineRequest{Kind: e.Kind, Subject: e.Subject, Tenant: e.Tenant})
			if err != nil {
				t.Errorf("lifting %v: %v", e, api.FromError(err))
			}
		}
		if kinds["spec"] != 3 || kinds["tenant"] != 1 || len(kinds) != 2 {
			t.Errorf("quarantined: %v", kinds)
		}
		w.release(ctx, rogue, all[1])
	})
}

// Two tenants share a job and see no key of each other's, by asking or by searching. A page can be had again.
func TestListShowsOwnKeys(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 1, 1)
		one, other, both := w.validator("lister"), w.validator("neighbour"), w.witness()
		submit := func(c *caller.Caller, witness []byte, key string) {
			resp, err := c.Jobs.Submit(ctx, &rppv1.SubmitRequest{Family: "pruning", Witness: witness, IdempotencyKey: key})
			if err == nil {
				_, err = watch(ctx, c, resp.Job.Id)
			}
			check(t, err)
		}
		list := func(req *rppv1.ListRequest, want ...string) (page string) {
			resp, err := one.Jobs.List(ctx, req)
			check(t, err)
			var keys []string
			for _, j := range resp.Jobs {
				for _, s := range j.Subscriptions {
					keys = append(keys, s.IdempotencyKey)
				}
			}
			if !slices.Equal(keys, want) {
				t.Errorf("%v: %q, want %q", req, keys, want)
			}
			return resp.Page
		}
		submit(other, both, "secret")
		submit(one, both, "Mine")
		page := list(&rppv1.ListRequest{Search: "mIN"}, "Mine")
		list(&rppv1.ListRequest{Search: "secret"})
		time.Sleep(time.Second) // The next job has a later time of acceptance.
		submit(one, w.witness(), "later")
		list(&rppv1.ListRequest{Page: page}, "Mine")
		list(&rppv1.ListRequest{}, "later", "Mine")

		// The filters by worker and by time show no more than the plain list does.
		submit(other, w.witness(), "foreign")
		all, err := one.Jobs.List(ctx, &rppv1.ListRequest{WithWorkers: true})
		check(t, err)
		later := all.Jobs[0]
		if !slices.Equal(later.WorkerNames, []string{later.Device}) {
			t.Fatalf("the workers are %q, want %s", later.WorkerNames, later.Device)
		}
		list(&rppv1.ListRequest{Worker: later.Device}, "later", "Mine")
		list(&rppv1.ListRequest{Worker: "absent"})
		first, err := one.Jobs.List(ctx, &rppv1.ListRequest{Worker: later.Device, Limit: 1})
		check(t, err)
		list(&rppv1.ListRequest{Worker: later.Device, Page: first.NextPage}, "Mine")
		list(&rppv1.ListRequest{SinceMs: later.AcceptedMs}, "later")
		list(&rppv1.ListRequest{UntilMs: later.AcceptedMs}, "Mine")
	})
}

// Jobs are refused by the wait that is configured, long before the queue is full.
func TestQueueWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 1, 1, func(c *config.Config) { c.Limits.QueueWait = config.Duration(time.Second) })
		w.validator("acme")
		nonWaiting := w.callAt(w.data("acme"))
		w.held()
		var err error
		for err == nil {
			_, err = submit(ctx, nonWaiting, w.witness(), "")
		}
		if !fault.Is(err, fault.CodeOverload) || !strings.Contains(err.Error(), "the limit is 1s") || fault.Of(err).RetryAfter <= 0 {
			t.Errorf("%v, again after %v", err, fault.Of(err).RetryAfter)
		}
	})
}

// TestRepeatedSubmitFindsItsJob: it does so without checking the capacity for another job.
func TestRepeatedSubmitFindsItsJob(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, w := start(t, 1, 0)
		n := w.leader()
		result, err := n.commit.ProposeAs(t.Context(), "test", &fsm.SubmitJob{
			Tenant: "acme", IdempotencyKey: "one",
			Statement: fsm.Statement{Spec: []byte("a spec"), VariantID: fsm.VariantID{Family: "f", Variant: "v", Profile: "p", Hash: "h"}, WitnessBytes: 1},
		})
		check(t, err)
		id := result.Job.ID
		find := func(tenant, key string) bool {
			j, err := n.services.jobs.Submitted(t.Context(), id, tenant, key)
			check(t, err)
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
	})
}
