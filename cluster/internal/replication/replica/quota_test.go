package replica

import (
	"context"
	"errors"
	"testing"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/store"
	"rpp-node/store/artifact"
)

// wantAvailableBytes checks that a tenant can reserve exactly so many further bytes, and that one byte more gives the code.
func (v *voter) wantAvailableBytes(when, tenant string, bytes uint64, code fault.Code) {
	v.t.Helper()
	if done, err := v.Reserve(tenant, bytes+1); !fault.Is(err, code) {
		v.t.Errorf("%s: %d bytes give %v, want %s", when, bytes+1, err, code)
		if err == nil {
			done()
		}
	}
	done, err := v.Reserve(tenant, bytes)
	if err != nil {
		v.t.Fatalf("%s: %d bytes are refused: %v", when, bytes, err)
	}
	done()
}

func (v *voter) limit(tenant string, bytes uint64) {
	v.t.Helper()
	v.commit(&fsm.SetTenant{Name: tenant, TenantLimits: fsm.TenantLimits{StoredBytes: bytes}})
}

func (v *voter) reserve(tenant string, bytes uint64, files ...fsm.File) (done func()) {
	v.t.Helper()
	done, err := v.Reserve(tenant, bytes, files...)
	v.check(err)
	return done
}

func TestParallelUploadsCountBesideAcceptedJobs(t *testing.T) {
	v := finalised(t, 1<<30)
	v.limit("a", 5000)
	v.limit("b", 5000)
	_, err := v.submit("a", 100)
	v.check(err)
	v.wantAvailableBytes("a job", "a", 3900, fault.CodeStorageQuota)
	first := v.reserve("a", 300)
	v.wantAvailableBytes("a job and an upload", "a", 3600, fault.CodeStorageQuota)
	second := v.reserve("a", 2000)
	v.wantAvailableBytes("a job and two uploads", "a", 1600, fault.CodeStorageQuota)
	v.wantAvailableBytes("another tenant", "b", 5000, fault.CodeStorageQuota)
	first()
	v.wantAvailableBytes("a job and the second upload", "a", 1900, fault.CodeStorageQuota)
	second()
	v.wantAvailableBytes("the job alone", "a", 3900, fault.CodeStorageQuota)
}

func circuitFile(letter byte, bytes uint64) fsm.File {
	d, _ := blob(letter, 100)
	return fsm.File{Kind: fsm.CircuitArtifact, Digest: d, Bytes: bytes}
}

// Tenants declare the sizes of their files, so the largest size of each file counts.
func TestFileThatSeveralUploadsBringCountsOnce(t *testing.T) {
	v := withCircuits(t)
	v.limit("a", 1000)
	v.commit(&fsm.PutCircuit{Tenant: "a", CircuitBlobs: fsm.CircuitBlobs{Fingerprint: circuitFile('r', 0).Digest, BodyBytes: 100}})
	for _, c := range []struct {
		name  string
		bytes uint64
		files []fsm.File
		left  uint64
	}{
		{"a registered file", 0, []fsm.File{circuitFile('r', 100)}, 900},
		{"a proof and two files", 5, []fsm.File{circuitFile('x', 100), circuitFile('y', 20)}, 775},
		{"the same file", 0, []fsm.File{circuitFile('x', 100)}, 775},
		{"the same file with a smaller size", 0, []fsm.File{circuitFile('x', 1)}, 775},
		{"the same file with a larger size", 0, []fsm.File{circuitFile('x', 130)}, 745},
		{"a file twice in one upload", 0, []fsm.File{circuitFile('z', 45), circuitFile('z', 45)}, 700},
	} {
		defer v.reserve("a", c.bytes, c.files...)()
		v.wantAvailableBytes(c.name, "a", c.left, fault.CodeStorageQuota)
	}
	v.limit("a", 1)
	v.wantAvailableBytes("beyond a lowered limit", "a", 0, fault.CodeStorageQuota)
}

func TestSpaceForAcceptedJobsGoesToNoUpload(t *testing.T) {
	v := finalised(t, 10_000)
	v.limit(fsm.DefaultTenant, 1<<30)
	_, err := v.submit("a", 100)
	v.check(err)
	v.wantAvailableBytes("a witness and the space for its proof", "b", 8900, fault.CodeDiskFull)
	w, err := v.Artifacts.NewWriter(artifact.Proof, artifact.Digest{1}, 8000)
	v.check(err)
	defer w.Abort()
	v.wantAvailableBytes("a download in progress", "b", 900, fault.CodeDiskFull)
	d, witness := blob('w', 1500)
	v.check(v.StoreWitness(d, witness))
	v.wantAvailableBytes("less space than the proof needs", "b", 0, fault.CodeDiskFull)
	v.limit(fsm.DefaultTenant, 0)
	if a := v.Allowance("b"); !a.Default || a.LimitBytes != 1 { // Zero would mean no limit.
		t.Errorf("on a full voter, a new tenant has %+v", a)
	}
}

func TestDefaultLimitIsAShareOfTheOwnAndTheFreeSpace(t *testing.T) {
	v := finalised(t, 10_000)
	v.wantAvailableBytes("the only tenant", "a", 9000, fault.CodeStorageQuota)
	_, err := v.submit("a", 1000)
	v.check(err)
	v.wantAvailableBytes("the only tenant, with a job", "a", 7000, fault.CodeStorageQuota)
	v.wantAvailableBytes("a second tenant", "b", 4000, fault.CodeStorageQuota)
}

// Other programs change the free space meanwhile, so the test reserves far more than any disk has.
func TestDiskKeepsItsHeadroomAndTheSpaceForProofs(t *testing.T) {
	for _, quota := range []int64{1 << 30, noQuotaBytes} {
		v := finalised(t, quota)
		v.limit("a", 1<<62)
		v.check(v.Admit(0))
		v.reserve("a", 1)()
		if _, err := v.Reserve("a", 1<<58); !fault.Is(err, fault.CodeDiskFull) {
			t.Errorf("more than the disk has: %v", err)
		}
		largeStore := v.Data
		full, err := store.Open(store.Options{Dir: t.TempDir(), Headroom: store.Headroom{MinFreeBytes: 1 << 58}})
		v.check(err)
		v.Data = full
		v.wantAvailableBytes("less than the headroom is free", "a", 0, fault.CodeDiskFull)
		v.check(full.Close())
		v.Data = largeStore
		v.commit(&fsm.SubmitJob{
			Tenant: "a", IdempotencyKey: "key", Demand: fsm.Demand{ProofBytesMax: 1 << 58},
			Statement: fsm.Statement{Spec: []byte("spec"), VariantID: variant, WitnessDigest: fsm.Digest{1}, WitnessBytes: 1},
		})
		if err := v.Admit(0); !errors.Is(err, store.ErrDiskFull) {
			t.Errorf("accepted jobs need the whole disk: %v", err)
		}
	}
}

// A follower's state may lack a raised limit or a deletion, so only files that the leader cannot know are a reason to refuse.
func TestFollowerWithoutUnusedFilesTrustsTheLeader(t *testing.T) {
	v := finalised(t, 1<<30)
	v.limit(fsm.DefaultTenant, 100)
	v.CatchUp = func(context.Context) error { return errors.New("no leader") }
	v.check(v.checkSent(t.Context(), "a", circuitFile('x', 500)))
	d, piece := blob('y', 60)
	for _, tenant := range []string{"", "a"} { // An older leader names no tenant.
		v.check(v.storeFor(tenant, fsm.JobID{}, d, piece))
	}
	v.want("a file without a tenant", "", fsm.Space{})
	v.check(v.checkSent(t.Context(), "a", circuitFile('x', 40)))
	if err := v.checkSent(t.Context(), "a", circuitFile('x', 41)); err == nil || fault.Is(err, fault.CodeStorageQuota) {
		t.Errorf("a voter that cannot catch up answers %v", err)
	}
}
