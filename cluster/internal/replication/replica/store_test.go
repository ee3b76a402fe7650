package replica

import (
	"crypto/rand"
	"fmt"
	"strings"
	"testing"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/store"
	"rpp-node/store/artifact"
)

var variant = fsm.VariantID{Family: "pruning", Variant: "v", Profile: "fast", Hash: "keccak"}

// voter is a replica whose artifacts have a quota, with a state machine of its own.
type voter struct {
	*Replica
	t     *testing.T
	dir   string
	index uint64
}

func newVoter(t *testing.T, quotaBytes int64) *voter {
	v := &voter{t: t, dir: t.TempDir(), index: 1}
	db, err := store.Open(store.Options{Dir: v.dir})
	v.check(err)
	t.Cleanup(func() { db.Close() })
	sealer, err := artifact.NewSealer(make([]byte, artifact.StoreKeyBytes))
	v.check(err)
	artifacts, err := artifact.New(db, artifact.Options{QuotaBytes: quotaBytes, Now: time.Now, Rand: rand.Reader, Sealer: sealer})
	v.check(err)
	v.Replica = &Replica{Machine: fsm.NewMachine("cluster", v.check), Data: db, Artifacts: artifacts, Now: time.Now}
	v.Policy = func() Policy {
		return Policy{KeepWitnesses: time.Hour, QuotaBytes: uint64(artifacts.Usage().QuotaBytes % noQuotaBytes)}
	}
	v.Machine.SetVoters(1, []fsm.NodeID{{1}})
	return v
}

func (v *voter) check(err error) {
	v.t.Helper()
	if err != nil {
		v.t.Fatal(err)
	}
}

func (v *voter) commit(c fsm.Command) {
	v.t.Helper()
	c.CommandHeader().NowMS = time.Now().UnixMilli()
	command, err := fsm.Encode(c)
	v.check(err)
	v.index++
	v.check(v.Machine.Apply(v.index, command).(fsm.Result).Err)
}

// submit stores and commits a job whose proof has at most 1,000 bytes.
func (v *voter) submit(tenant string, witnessBytes int) (fsm.JobID, error) {
	done, err := v.Reserve(tenant, uint64(witnessBytes)+1000)
	if err != nil {
		return fsm.JobID{}, err
	}
	defer done()
	witness := make([]byte, witnessBytes)
	rand.Read(witness)
	d := fsm.DigestOf(witness)
	v.check(v.StoreWitness(d, witness))
	v.commit(&fsm.SubmitJob{
		Tenant: tenant, IdempotencyKey: d.String(), Demand: fsm.Demand{ProofBytesMax: 1000},
		Statement: fsm.Statement{Spec: d[:], VariantID: variant, WitnessDigest: d, WitnessBytes: uint64(witnessBytes)},
	})
	return fsm.JobIDOf(d[:]), nil
}

func finalised(t *testing.T, quotaBytes int64) *voter {
	v := newVoter(t, quotaBytes)
	v.commit(&fsm.Finalise{Version: fsm.TenantsVersion})
	v.commit(&fsm.Expire{}) // The clock leaps with the second command.
	v.commit(&fsm.PutKey{VariantID: variant, Build: "build"})
	return v
}

func TestGreedyTenantsLeaveSpaceForOthers(t *testing.T) {
	v := finalised(t, 4<<20)
	_, err := v.submit("modest", 100)
	v.check(err)
	for tenant, least := range []int{15, 7, 3} { // Each takes half of the remaining space.
		name, count := fmt.Sprint("greedy-", tenant), 0
		for ; ; count++ {
			id, err := v.submit(name, 128<<10)
			if fault.Is(err, fault.CodeStorageQuota) {
				break
			}
			v.check(err)
			v.commit(&fsm.CancelJob{Tenant: name, Job: id})
		}
		if count < least || count > least+1 {
			t.Errorf("%s has stored %d witnesses, want about %d", name, count, least)
		}
	}
	_, err = v.submit("modest", 128<<10)
	v.check(err)
	if _, err := v.submit("modest", 4<<20); !fault.Is(err, fault.CodeDiskFull) {
		t.Errorf("a witness that fits nowhere: %v", err)
	}
}

func TestSmallJobsReserveLittle(t *testing.T) {
	v := finalised(t, 1<<20)
	for range 100 {
		_, err := v.submit("a", 8000)
		v.check(err)
	}
	if a := v.Allowance("a"); a.Reserved != 100*1000 || !a.Default {
		t.Errorf("allowance %+v", a)
	}
}

func TestConcurrentUploadsCountAgainstTheLimit(t *testing.T) {
	v := finalised(t, 1<<30)
	v.commit(&fsm.SetTenant{Name: "a", TenantLimits: fsm.TenantLimits{StoredBytes: 100}})
	done, err := v.Reserve("a", 60)
	v.check(err)
	if _, err := v.Reserve("a", 60); !fault.Is(err, fault.CodeStorageQuota) {
		t.Errorf("the second upload: %v", err)
	}
	done()
	_, err = v.Reserve("a", 100)
	v.check(err)
}

func TestRefusalNamesWhatLacksSpace(t *testing.T) {
	const plenty = 1 << 50
	for want, policy := range map[string]Policy{
		"node a:":                {OtherCapacities: map[string]uint64{"a": 1}},
		"nodes a, c:":            {OtherCapacities: map[string]uint64{"a": 1, "c": 100}},
		"nodes a, c, d:":         {OtherCapacities: map[string]uint64{"a": 1, "c": 1, "d": 1, "e": plenty}},
		"store.quota of node b:": {},
		"store.quota:":           {OtherCapacities: map[string]uint64{"a": plenty, "c": plenty}, QuotaBytes: 100},
	} {
		v := finalised(t, 1<<20)
		v.Name = "b"
		v.Policy = func() Policy { return policy }
		_, err := v.Reserve("acme", 2<<20)
		if !fault.Is(err, fault.CodeDiskFull) || !strings.HasPrefix(fault.Of(err).Message, want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
}
