package jobs

import (
	"context"
	"crypto/ed25519"
	"os"
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/state/fsm"
)

// voter is the only voter of a cluster, with its state machine in memory.
type voter struct {
	self.Committer
	Replica
	t       *testing.T
	machine *fsm.Machine
	key     ed25519.PrivateKey
	id      fsm.NodeID
	lost    bool // a file of every circuit is lost
}

var testCircuit = fsm.CircuitBlobs{Fingerprint: fsm.Digest{1}, BodyBytes: 1, Shards: 1}

// newVoter returns a voter on which the tenants "a" and "b" have registered testCircuit.
func newVoter(t *testing.T) *voter {
	v := &voter{t: t, key: ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))}
	spki := fsm.SPKI(v.key.Public().(ed25519.PublicKey))
	v.id, v.machine = fsm.NodeIDOf(spki), fsm.NewMachine("test", v.check)
	v.machine.SetVoters(1, []fsm.NodeID{v.id})
	v.commit(
		&fsm.Finalise{Version: fsm.CommandVersion}, &fsm.PutMember{NodeID: v.id, Name: "voter", Role: fsm.RoleVoter, PublicKey: spki},
		&fsm.SetCircuitPolicy{CircuitPolicy: fsm.CircuitPolicy{Enabled: true}},
		&fsm.PutCircuit{Tenant: "a", CircuitBlobs: testCircuit}, &fsm.PutCircuit{Tenant: "b", CircuitBlobs: testCircuit},
	)
	return v
}

func (v *voter) check(err error) {
	v.t.Helper()
	if err != nil {
		v.t.Fatal(err)
	}
}

func (v *voter) HasLost(fsm.CircuitBlobs) bool   { return v.lost }
func (v *voter) Linearize(context.Context) error { return nil }
func (v *voter) Outcome(api.Caller) fsm.Outcome  { return fsm.Outcome{} }

func (v *voter) Step(_ context.Context, _ api.Caller, c fsm.Command, _ fsm.AuditNote) (*fsm.Result, error) {
	command, err := fsm.Encode(c)
	v.check(err)
	var index uint64
	v.machine.View(func(s *fsm.State) { index = s.AppliedIndex() + 1 })
	result := v.machine.Apply(index, command).(fsm.Result)
	return &result, result.Err
}

func (v *voter) Finish(ctx context.Context, caller api.Caller, c fsm.Command, note fsm.AuditNote, _ proto.Message) (*fsm.Result, error) {
	if c == nil {
		return &fsm.Result{}, nil
	}
	return v.Step(ctx, caller, c, note)
}

func (v *voter) commit(commands ...fsm.Command) {
	v.t.Helper()
	for _, c := range commands {
		_, err := v.Step(v.t.Context(), api.Caller{}, c, fsm.AuditNote{})
		v.check(err)
	}
}

// release submits a job of testCircuit whose spec and idempotency key are its name, and releases its proof.
func (v *voter) release(tenant, name string) fsm.JobID {
	job, proof := fsm.JobIDOf([]byte(name)), fsm.DigestOf([]byte("proof of "+name))
	variant := fsm.VariantID{Family: fsm.RegisteredFamily, Variant: fsm.RegisteredFamily, Profile: fsm.RegisteredFamily, Hash: "keccak"}
	statement := fsm.Statement{Spec: []byte(name), VariantID: variant, Fingerprint: testCircuit.Fingerprint, WitnessDigest: fsm.Digest(job), WitnessBytes: 1}
	receipt := fsm.SignReceipt(v.key, v.id, fsm.ReceiptClaim{Cluster: "test", Job: job, Spec: fsm.Digest(job), Fingerprint: testCircuit.Fingerprint, Proof: proof, Build: "build"})
	v.commit(
		&fsm.SubmitJob{Tenant: tenant, IdempotencyKey: name, Statement: statement},
		&fsm.ReleaseJob{Job: job, ProofDigest: proof, ProofBytes: 1, Assembler: v.id, Receipts: []fsm.Receipt{receipt}},
	)
	return job
}

func TestDeletingFetchedJobsLeavesAllOthers(t *testing.T) {
	v := newVoter(t)
	first, second, unfetched, foreign := v.release("a", "first"), v.release("a", "second"), v.release("a", "unfetched"), v.release("b", "foreign")
	v.commit(&fsm.NoteFetched{Jobs: []fsm.JobID{first, second, foreign}})
	svc := &Tenants{Machine: v.machine, Commit: v}
	for _, step := range []struct {
		req  *rppv1.DeleteJobsRequest
		left []fsm.JobID
	}{
		{&rppv1.DeleteJobsRequest{Tenant: "a", Jobs: [][]byte{first[:]}}, []fsm.JobID{second, unfetched, foreign}},
		{&rppv1.DeleteJobsRequest{Tenant: "a", Fetched: true}, []fsm.JobID{unfetched, foreign}},
	} {
		resp, err := svc.DeleteJobs(t.Context(), api.Caller{}, step.req)
		v.check(err)
		for i, id := range []fsm.JobID{first, second, unfetched, foreign} {
			var kept bool
			v.machine.View(func(s *fsm.State) { _, kept = s.Job(id) })
			if resp.Deleted != 1 || kept != slices.Contains(step.left, id) {
				t.Errorf("%v deletes %d jobs, and keeps job %d: %t", step.req, resp.Deleted, i, kept)
			}
		}
	}
}

// A submission that counts as repeated skips the quotas, and leaves the mark that lets a fetched proof be deleted.
func TestOnlyAnIdenticalSubmissionCountsAsRepeated(t *testing.T) {
	v := newVoter(t)
	js, id := &Service{Machine: v.machine, Commit: v}, v.release("a", "key")
	want := func(tenant, key string, repeated bool) {
		t.Helper()
		if job, err := js.Submitted(t.Context(), id, tenant, key); err != nil || (job != nil) != repeated {
			t.Errorf("tenant %s with the key %q finds %v: %v", tenant, key, job, err)
		}
	}
	want("a", "key", true)
	want("b", "key", false)
	want("a", "another key", false)
	v.commit(&fsm.NoteFetched{Jobs: []fsm.JobID{id}})
	want("a", "key", false)
}

func TestTenantMayUseOnlyItsOwnIntactCircuit(t *testing.T) {
	v := newVoter(t)
	js := &Service{Machine: v.machine, Commit: v, Replica: v}
	want := func(tenant string, code fault.Code) {
		t.Helper()
		_, err := js.resolveRegistered(t.Context(), &rppv1.SubmitRequest{Tenant: tenant, CircuitFingerprint: testCircuit.Fingerprint[:]})
		if !fault.Is(err, code) {
			t.Errorf("tenant %s gets %v, want %s", tenant, err, code)
		}
	}
	if _, refusal := js.mayUse("a", testCircuit.Fingerprint); refusal != nil {
		t.Error(refusal)
	}
	want("c", fault.CodeNoCircuit)
	v.lost = true
	want("a", fault.CodeNoCircuit)
	v.commit(&fsm.SetCircuitPolicy{})
	want("a", fault.CodeCircuitsOff)
}

func TestAnotherTenantsAggregationsAndHistoriesDoNotExist(t *testing.T) {
	v, ctx := newVoter(t), t.Context()
	snapshot, err := os.Open("../../../state/fsm/testdata/state.v5.snapshot")
	v.check(err)
	defer snapshot.Close()
	v.machine = fsm.NewMachine("cluster-1", v.check)
	v.check(v.machine.Restore(snapshot))
	svc := &Aggregations{Machine: v.machine, Commit: v}
	var a *fsm.Aggregation
	v.machine.View(func(s *fsm.State) { a = s.Aggregations(s.Histories("")[0].Tenant)[0] })
	for tenant, visible := range map[string]bool{a.Tenant: true, "": true, "stranger": false} {
		list, err := svc.List(ctx, api.Caller{}, &rppv1.ListAggregationsRequest{Tenant: tenant, Limit: 1})
		v.check(err)
		_, err = svc.Get(ctx, api.Caller{}, &rppv1.GetAggregationRequest{Tenant: tenant, Id: a.ID[:]})
		if (list.Total > 0) != visible || (err == nil) != visible {
			t.Errorf("tenant %q lists %d aggregations, and gets %v", tenant, list.Total, err)
		}
	}
	if list, err := svc.ListHistories(ctx, api.Caller{}, &rppv1.ListHistoriesRequest{Tenant: "stranger"}); err != nil || len(list.Histories) > 0 {
		t.Errorf("another tenant lists %v: %v", list, err)
	}
	if _, err := svc.Cancel(ctx, api.Caller{}, &rppv1.CancelAggregationRequest{Tenant: "stranger", Id: a.ID[:]}); !fault.Is(err, fault.CodeNoAggregation) {
		t.Errorf("another tenant cancels the aggregation: %v", err)
	}
}
