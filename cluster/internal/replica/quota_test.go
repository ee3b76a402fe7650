package replica

import (
	"testing"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
)

// wantRoom checks that a tenant can reserve exactly so many further bytes, and that one byte more gives the code.
func (v *voter) wantRoom(when, tenant string, bytes uint64, code fault.Code) {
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
	v.wantRoom("a job", "a", 3900, fault.CodeStorageQuota)
	first := v.reserve("a", 300)
	v.wantRoom("a job and an upload", "a", 3600, fault.CodeStorageQuota)
	second := v.reserve("a", 2000)
	v.wantRoom("a job and two uploads", "a", 1600, fault.CodeStorageQuota)
	v.wantRoom("another tenant", "b", 5000, fault.CodeStorageQuota)
	first()
	v.wantRoom("a job and the second upload", "a", 1900, fault.CodeStorageQuota)
	second()
	v.wantRoom("the job alone", "a", 3900, fault.CodeStorageQuota)
}
