package replica

import (
	"bytes"
	"context"
	"testing"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/store/artifact"
)

// blob returns a different file for each letter.
func blob(letter byte, size int) (fsm.Digest, []byte) {
	b := bytes.Repeat([]byte{letter}, size)
	return fsm.DigestOf(b), b
}

func withCircuits(t *testing.T) *voter {
	v := finalised(t, 1<<30)
	v.commit(&fsm.SetCircuitPolicy{CircuitPolicy: fsm.CircuitPolicy{Enabled: true}})
	return v
}

func (v *voter) want(when, tenant string, want fsm.Space) {
	v.t.Helper()
	if got := v.Allowance(tenant).Space; got != want {
		v.t.Errorf("%s: %+v, want %+v", when, got, want)
	}
}

// restart forgets all that is not on the disk or in the replicated state.
func (v *voter) restart() { v.ledger = ledger{} }

func (v *voter) collect(d fsm.Digest) {
	v.t.Helper()
	v.check(v.Artifacts.DropWitness(artifact.Digest(d)))
	v.check(v.ReviewCharges())
}

func TestRemovedCircuitCountsUntilItIsDeleted(t *testing.T) {
	d, body := blob('b', 100)
	circuit := fsm.CircuitBlobs{Fingerprint: d, BodyBytes: 100}
	for name, store := range map[string]func(*voter) error{
		"registered here": func(v *voter) error { return v.storeCircuit("a", circuit, body, nil) },
		"repaired":        func(v *voter) error { return v.StoreWitness(d, body) },
	} {
		v := withCircuits(t)
		v.check(store(v))
		v.commit(&fsm.PutCircuit{Tenant: "a", CircuitBlobs: circuit})
		v.check(v.ReviewCharges())
		v.want(name, "a", fsm.Space{Circuits: 100})
		v.commit(&fsm.DropCircuit{Tenant: "a", Fingerprint: d})
		v.want(name+" and removed", "a", fsm.Space{Circuits: 100})
		v.restart()
		v.Now = func() time.Time { return time.Now().Add(24 * time.Hour) }
		v.check(v.ReviewCharges())
		v.want(name+", a day after a restart", "a", fsm.Space{Circuits: 100})
		v.collect(d)
		v.restart()
		v.want(name+" and deleted", "a", fsm.Space{})
	}
}

func TestReplacedValuesStillCount(t *testing.T) {
	v := withCircuits(t)
	fingerprint, body := blob('b', 100)
	for _, letter := range []byte("xyz") {
		d, values := blob(letter, 1000)
		circuit := fsm.CircuitBlobs{Fingerprint: fingerprint, BodyBytes: 100, ValuesDigest: d, ValuesBytes: 1000}
		v.check(v.storeCircuit("a", circuit, body, values))
		v.commit(&fsm.PutCircuit{Tenant: "a", CircuitBlobs: circuit})
	}
	v.want("three versions", "a", fsm.Space{Circuits: 3100})
}

func TestWitnessCountsOnceWithOrWithoutItsJob(t *testing.T) {
	v := finalised(t, 1<<30)
	d, witness := blob('w', 100)
	file := sealedFile(fsm.JobIDOf(d[:]), d, witness)
	v.commit(&fsm.SetTenant{Name: "a", TenantLimits: fsm.TenantLimits{StoredBytes: 110}})
	for range 2 { // The retry needs no further space.
		done, err := v.Reserve("a", 10, file)
		v.check(err)
		v.check(v.storeFor("a", file.Job, d, witness))
		done()
		v.restart()
		v.want("abandoned", "a", fsm.Space{Witnesses: 100})
	}
	v.commit(&fsm.SubmitJob{
		Tenant: "a", IdempotencyKey: "key", Demand: fsm.Demand{ProofBytesMax: 10},
		Statement: fsm.Statement{Spec: d[:], VariantID: variant, WitnessDigest: d, WitnessBytes: 100},
	})
	proof := fsm.File{Kind: fsm.ProofArtifact, Bytes: 7, Job: file.Job}
	proof.Digest, _ = blob('p', 7)
	v.check(v.storeCharged("a", proof, func() error { _, err := v.Artifacts.Put(artifact.Proof, []byte("ppppppp")); return err }))
	v.want("accepted", "a", fsm.Space{Witnesses: 100, Reserved: 10})
	v.commit(&fsm.CancelJob{Tenant: "a", Job: file.Job})
	v.check(v.ReviewCharges())
	v.want("cancelled before the release", "a", fsm.Space{Witnesses: 100, Proofs: 7})
	v.commit(&fsm.DeleteJobs{Tenant: "a", Jobs: []fsm.JobID{file.Job}})
	v.check(v.ReviewCharges())
	v.want("deleted", "a", fsm.Space{Witnesses: 100, Proofs: 7})
	v.Now = func() time.Time { return time.Now().Add(10 * time.Minute) }
	v.want("deleted, but still on the disk", "a", fsm.Space{Witnesses: 100, Proofs: 7})
	v.collect(d)
	v.want("collected", "a", fsm.Space{Proofs: 7})
}

func TestChargeEndsIfAnotherTenantKeepsTheFile(t *testing.T) {
	v := withCircuits(t)
	d, body := blob('b', 100)
	v.check(v.storeFor("a", fsm.JobID{}, d, body))
	v.commit(&fsm.PutCircuit{Tenant: "b", CircuitBlobs: fsm.CircuitBlobs{Fingerprint: d, BodyBytes: 100}})
	v.check(v.ReviewCharges())
	v.want("at first", "a", fsm.Space{Circuits: 100})
	v.Now = func() time.Time { return time.Now().Add(artifact.DefaultPin + time.Minute) }
	v.check(v.ReviewCharges())
	v.want("expired", "a", fsm.Space{})
	v.want("expired", "b", fsm.Space{Circuits: 100})
}

func TestFollowerRefusesWhatANewLeaderCannotKnow(t *testing.T) {
	v := finalised(t, 1<<30)
	v.commit(&fsm.SetTenant{Name: "a", TenantLimits: fsm.TenantLimits{StoredBytes: 100}})
	v.CatchUp = func(context.Context) error { return nil }
	send := func(letter byte) error {
		d, piece := blob(letter, 75)
		req := &internalv1.StoreWitnessRequest{Witness: piece, Digest: d[:], Tenant: "a"}
		_, err := (&Server{Replica: v.Replica}).StoreWitness(t.Context(), api.Caller{}, req)
		return err
	}
	v.check(send('x'))
	v.check(send('x'))
	if err := send('y'); !fault.Is(err, fault.CodeStorageQuota) {
		t.Errorf("a piece beyond the limit: %v", err)
	}
	v.CatchUp = func(context.Context) error {
		v.commit(&fsm.SetTenant{Name: "a", TenantLimits: fsm.TenantLimits{StoredBytes: 150}})
		return nil
	}
	v.check(send('y'))
}

func TestReviewSkipsTheWitnessOfAWaitingJobUntilItEnds(t *testing.T) {
	v := finalised(t, 1<<30)
	d, witness := blob('w', 100)
	id := fsm.JobIDOf(d[:])
	v.check(v.storeFor("a", id, d, witness))
	v.commit(&fsm.SubmitJob{
		Tenant: "a", IdempotencyKey: "key", Statement: fsm.Statement{Spec: d[:], VariantID: variant, WitnessDigest: d, WitnessBytes: 100},
	})
	v.check(v.ReviewCharges())
	if tenants := v.ledger.unsettle(v.Machine); len(tenants) != 0 {
		t.Errorf("the next review examines the charges of %v", tenants)
	}
	v.commit(&fsm.CancelJob{Tenant: "a", Job: id})
	v.Now = func() time.Time { return time.Now().Add(24 * time.Hour) }
	v.check(v.ReviewCharges())
	v.want("a day after the end, and still on the disk", "a", fsm.Space{Witnesses: 100})
}
