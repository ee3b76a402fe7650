package replica

import (
	"bytes"
	"crypto/ed25519"
	"errors"
	"testing"
	"time"

	"rpp-node/cluster/state/fsm"
	"rpp-node/store/artifact"
)

// stopClock lets the test set the voter's time.
func (v *voter) stopClock() *time.Time {
	now := time.Now().Truncate(time.Millisecond)
	v.Now = func() time.Time { return now }
	return &now
}

func (v *voter) storeProof(tenant string, job fsm.JobID, letter byte, size int) fsm.Digest {
	d, proof := blob(letter, size)
	v.check(v.storeCharged(tenant, fsm.File{Kind: fsm.ProofArtifact, Digest: d, Bytes: uint64(size), Job: job}, func() error {
		_, err := v.Artifacts.Put(artifact.Proof, proof)
		return err
	}))
	return d
}

// accept stores a charged witness of 100 bytes, and commits its job.
func (v *voter) accept(tenant string, letter byte) fsm.JobID {
	d, witness := blob(letter, 100)
	v.check(v.storeFor(tenant, fsm.JobIDOf(d[:]), d, witness))
	v.commit(&fsm.SubmitJob{
		Tenant: tenant, IdempotencyKey: string(letter), Demand: fsm.Demand{ProofBytesMax: 10},
		Statement: fsm.Statement{Spec: d[:], VariantID: variant, WitnessDigest: d, WitnessBytes: 100},
	})
	return fsm.JobIDOf(d[:])
}

// release makes a new member the only voter, which releases the proof of a job.
func (v *voter) release(job fsm.JobID, proof fsm.Digest, size uint64) {
	key := ed25519.NewKeyFromSeed(bytes.Repeat([]byte{1}, ed25519.SeedSize))
	spki := fsm.SPKI(key.Public().(ed25519.PublicKey))
	id := fsm.NodeIDOf(spki)
	v.commit(&fsm.PutMember{NodeID: id, Name: "voter", Role: fsm.RoleVoter, PublicKey: spki})
	v.Machine.SetVoters(v.index, []fsm.NodeID{id})
	receipt := fsm.SignReceipt(key, id, fsm.ReceiptClaim{Cluster: "cluster", Job: job, Spec: fsm.Digest(job), Proof: proof, Build: "build"})
	v.commit(&fsm.ReleaseJob{Job: job, ProofDigest: proof, ProofBytes: size, Assembler: id, Receipts: []fsm.Receipt{receipt}})
}

func (v *voter) storedCharges() (count int) {
	v.check(v.Artifacts.Charges(func(artifact.Charge) { count++ }))
	return count
}

func TestUnusedFilesAddToTheAccount(t *testing.T) {
	v := finalised(t, 1<<30)
	job := v.accept("a", 'j')
	v.release(job, v.storeProof("a", job, 'r', 7), 7)
	for i, letter := range []byte("xy") {
		d, witness := blob(letter, 1000<<i)
		v.check(v.storeFor("a", fsm.JobID{1}, d, witness))
		v.storeProof("a", job, letter, 20<<i) // Another attempt has made it.
	}
	v.check(v.ReviewCharges())
	v.want("two abandoned witnesses and two unreleased proofs", "a", fsm.Space{Witnesses: 3100, Proofs: 67})
	if unused := v.Allowance("a").Unused; unused != 3060 {
		t.Errorf("%d bytes are unused", unused)
	}
}

func TestFailedWriteIsChargedOnlyIfTheFileExists(t *testing.T) {
	v := finalised(t, 1<<30)
	d, body := blob('b', 100)
	failure := errors.New("the write has failed")
	for _, want := range []fsm.Space{{}, {Circuits: 100}} {
		if err := v.storeCharged("a", sealedFile(fsm.JobID{}, d, body), func() error { return failure }); !errors.Is(err, failure) {
			t.Errorf("the result is %v", err)
		}
		v.want("after a failure", "a", want)
		v.restart()
		v.want("after a failure and a restart", "a", want)
		v.check(v.StoreWitness(d, body))
	}
}

func TestReviewKeepsTheChargeOfAFileThatIsBeingWritten(t *testing.T) {
	v := finalised(t, 1<<30)
	d, body := blob('b', 100)
	for _, letter := range []byte("stuvwxyz") { // The review must go on to these files, which are gone.
		v.check(v.storeCharged("a", circuitFile(letter, 1), func() error { return nil }))
	}
	v.check(v.storeCharged("a", sealedFile(fsm.JobID{}, d, body), func() error {
		return errors.Join(v.ReviewCharges(), v.StoreWitness(d, body))
	}))
	v.want("after the write", "a", fsm.Space{Circuits: 100})
	v.collect(d)
	if len(v.ledger.tenants) > 0 || v.storedCharges() > 0 {
		t.Errorf("%d tenants and %d charges remain without a file", len(v.ledger.tenants), v.storedCharges())
	}
}

func TestFailedWriteLeavesTheChargeOfALaterWrite(t *testing.T) {
	v := finalised(t, 1<<30)
	now := v.stopClock()
	file := circuitFile('b', 100)
	failure := errors.New("the write has failed")
	err := v.storeCharged("a", file, func() error {
		*now = now.Add(time.Second)
		return errors.Join(failure, v.storeCharged("a", file, func() error { return nil }))
	})
	if !errors.Is(err, failure) {
		t.Fatal(err)
	}
	v.want("after the failure", "a", fsm.Space{Circuits: 100})
	v.restart()
	v.want("after a restart", "a", fsm.Space{Circuits: 100})
}

func TestChargeForAnotherTenantsFileEndsWhenTheFileWouldExpire(t *testing.T) {
	for keepWitnesses, lifetime := range map[time.Duration]time.Duration{0: artifact.DefaultPin, 5 * time.Hour: 5 * time.Hour} {
		v := withCircuits(t)
		v.Policy = func() Policy { return Policy{KeepWitnesses: keepWitnesses} }
		now := v.stopClock()
		d, body := blob('b', 100)
		v.check(v.storeFor("a", fsm.JobID{}, d, body))
		v.commit(&fsm.PutCircuit{Tenant: "b", CircuitBlobs: fsm.CircuitBlobs{Fingerprint: d, BodyBytes: 100}})
		*now = now.Add(lifetime)
		v.check(v.ReviewCharges())
		v.want("at the end of its lifetime", "a", fsm.Space{Circuits: 100})
		*now = now.Add(time.Millisecond)
		v.check(v.ReviewCharges())
		v.want("after its lifetime", "a", fsm.Space{})
	}
}

// The proof of a deleted job stays on the disk while it is pinned. A witness and a circuit can stay for longer.
func TestOnlyAProofLosesItsChargeWithItsPin(t *testing.T) {
	v := withCircuits(t)
	now := v.stopClock()
	job := v.accept("a", 'j')
	v.release(job, v.storeProof("a", job, 'p', 7), 7)
	v.accept("a", 'k')
	v.commit(&fsm.PutCircuit{Tenant: "a", CircuitBlobs: fsm.CircuitBlobs{Fingerprint: fsm.Digest{1}, BodyBytes: 100}}) // This voter lacks it.
	*now = now.Add(artifact.DefaultPin)
	for _, want := range []int{3, 2} {
		v.check(v.ReviewCharges())
		if got := v.storedCharges(); got != want {
			t.Errorf("%d charges are stored, want %d", got, want)
		}
		v.want("after a review", "a", fsm.Space{Witnesses: 200, Proofs: 7, Circuits: 100, Reserved: 10})
		*now = now.Add(time.Millisecond)
	}
}
