package fsm

import (
	"slices"
	"testing"
	"time"

	"rpp-node/cluster/fault"
)

// moveTo sets the clock, and lets everything expire that is due. A leap needs two commands.
func (l *lab) moveTo(t *testing.T, nowMS int64) {
	t.Helper()
	l.nowMS = nowMS
	for range 3 {
		l.must(t, &Expire{})
	}
}

func (l *lab) wantSpace(t *testing.T, when, tenant string, nowMS int64, want Space) {
	t.Helper()
	if got := l.s.SpaceOf(tenant, nowMS, time.Hour); got != want {
		t.Errorf("%s: tenant %s has %+v, want %+v", when, tenant, got, want)
	}
}

func witnessOf(i int) File {
	return File{Kind: WitnessArtifact, Digest: spec(i).WitnessDigest, Job: job(i)}
}
func proofOf(i int) File { return File{Kind: ProofArtifact, Digest: Digest(job(i)), Job: job(i)} }

func TestTotalHasEveryKindOfSpace(t *testing.T) {
	if got := (Space{Witnesses: 1, Proofs: 20, Circuits: 300, Reserved: 4000}).Total(); got != 4321 {
		t.Errorf("the total is %d", got)
	}
}

func TestAccountCountsEachOwnBlobOnce(t *testing.T) {
	l, sharing := circuitLab(), putCircuit("a", 2)
	sharing.ValuesDigest = putCircuit("a", 1).ValuesDigest
	bare := &PutCircuit{Tenant: "b", CircuitBlobs: CircuitBlobs{Fingerprint: circuitID(3), BodyBytes: 7}}
	l.accept(t, putCircuit("a", 1), sharing, putCircuit("b", 1), bare)
	l.wantSpace(t, "two bodies with the same values", "a", l.nowMS, Space{Circuits: 400})
	l.wantSpace(t, "a circuit that another tenant has too", "b", l.nowMS, Space{Circuits: 307})
	a := l.s.AccountOf("a", l.nowMS, 0)
	if !a.Includes(File{Digest: sharing.ValuesDigest}) || a.Includes(File{Digest: bare.Fingerprint}) {
		t.Error("the account must include the tenant's own blobs, and no others")
	}
	if !l.s.HasCircuitBlob(sharing.ValuesDigest) || !l.s.HasCircuitBlob(bare.Fingerprint) || l.s.HasCircuitBlob(Digest{}) {
		t.Error("the state must have the registered blobs, and no others")
	}
}

// A voter charges a file by itself unless the account includes it, so the two must agree at every moment.
func TestWitnessCountsUntilTheVotersHaveDeletedIt(t *testing.T) {
	const endMS, lastMS = 20 * minuteMS, 20*minuteMS + hourMS + discardDelayMS - 1
	l := newLab()
	l.accept(t, submit(0, "a", "0"), submit(1, "a", "1"), submit(2, "a", "2"), submit(3, "a", "3"), releaseOf(job(3)))
	l.nowMS = endMS + 59_000 // The account knows only the minute.
	l.accept(t, cancel("a", "0"))
	l.nowMS += minuteMS
	l.accept(t, cancel("a", "1"))
	for nowMS, included := range map[int64][]int{endMS: {0, 1, 2, 3}, lastMS: {0, 1, 2}, lastMS + 1: {1, 2}, lastMS + 1 + minuteMS: {2}} {
		a := l.s.AccountOf("a", nowMS, time.Hour)
		got := slices.DeleteFunc([]int{0, 1, 2, 3}, func(i int) bool { return !a.Includes(witnessOf(i)) })
		if !slices.Equal(got, included) || a.Witnesses != 1000*uint64(len(included)) {
			t.Errorf("at %d, the account has %d bytes and the witnesses %v, want %v", nowMS, a.Witnesses, got, included)
		}
	}
}

func TestAccountIncludesOnlyTheFilesOfItsOwnJobs(t *testing.T) {
	l := circuitLab()
	l.leaves(t, "a", 0)
	l.accept(t, submit(1, "a", "live"), submit(2, "a", "ended"), cancel("a", "ended"), submit(3, "b", "k"), putCircuit("a", 1), submitAttached(4, "a", 1))
	other := func(f File) File {
		f.Digest[31]++
		return f
	}
	a := l.s.AccountOf("a", l.nowMS, time.Hour)
	for name, c := range map[string]struct {
		File
		want bool
	}{
		"the released proof":                {proofOf(0), true},
		"another proof of that job":         {other(proofOf(0)), false},
		"any proof of a live job":           {other(proofOf(1)), true},
		"a proof of a cancelled job":        {proofOf(2), false},
		"the witness of a live job":         {witnessOf(1), true},
		"another witness for that job":      {other(witnessOf(1)), false},
		"the witness of another tenant":     {witnessOf(3), false},
		"the witness of an attached job":    {witnessOf(4), false},
		"the witness of an unknown job":     {witnessOf(5), false},
		"the proof of another tenant's job": {proofOf(3), false},
	} {
		if a.Includes(c.File) != c.want || a.IncludesForJob(c.File) != c.want {
			t.Errorf("%s: want included: %t", name, c.want)
		}
	}
	if a.Witnesses != 3000 {
		t.Errorf("three stored witnesses and an attached witness take %d bytes", a.Witnesses)
	}
}

func TestDeletedJobsCountUntilTheVotersHaveDeletedTheirFiles(t *testing.T) {
	l := circuitLab()
	l.leaves(t, "a", 0)
	expiresMS := l.nowMS + hourMS + discardDelayMS // of that witness
	l.moveTo(t, expiresMS-minuteMS)
	l.leaves(t, "b", 1)
	l.leaves(t, "a", 2)
	l.accept(t, putCircuit("a", 1), submitAttached(3, "a", 1), fail(3))
	l.accept(t, &DeleteJobs{Tenant: "b", Jobs: []JobID{job(1)}}, &DeleteJobs{Tenant: "a", Jobs: []JobID{job(0), job(0), job(2), job(3)}})
	deletedMS := l.nowMS
	for _, c := range []struct {
		nowMS int64
		want  Space
		files []File
	}{
		{expiresMS - 1, Space{Witnesses: 2000, Proofs: 140_000, Circuits: 300}, []File{witnessOf(0), proofOf(0), witnessOf(2), proofOf(2)}},
		{expiresMS, Space{Witnesses: 1000, Proofs: 140_000, Circuits: 300}, []File{proofOf(0), witnessOf(2), proofOf(2)}},
		{deletedMS + discardDelayMS - 1, Space{Witnesses: 1000, Proofs: 140_000, Circuits: 300}, []File{proofOf(0), witnessOf(2), proofOf(2)}},
		{deletedMS + discardDelayMS, Space{Circuits: 300}, nil},
	} {
		l.wantSpace(t, "after the deletion", "a", c.nowMS, c.want)
		var got []Digest
		l.s.AccountOf("a", c.nowMS, time.Hour).DiscardedFiles(func(d Digest) {
			if d != (Digest{}) {
				got = append(got, d)
			}
		})
		if !slices.EqualFunc(got, c.files, func(d Digest, f File) bool { return d == f.Digest }) {
			t.Errorf("%d ms after the deletion, the account has the files %v", c.nowMS-deletedMS, got)
		}
	}
	l.leaves(t, "b", 4)
	l.moveTo(t, deletedMS+discardDelayMS-1)
	if got := len(l.s.Discarded()); got != 3 {
		t.Errorf("%d jobs are listed as discarded, want 3", got)
	}
	l.accept(t, &DeleteJobs{Tenant: "b", Jobs: []JobID{job(4)}})
	if len(l.s.discarded) != 1 {
		t.Errorf("the state keeps %d discarded jobs, want 1", len(l.s.discarded))
	}
}

func TestTenantThatHasCancelledPaysNoPartOfASharedJob(t *testing.T) {
	l := newLab()
	l.accept(t, submit(0, "a", "k"), submit(0, "b", "k"), submit(0, "c", "k"), cancel("b", "k"))
	l.wantSpace(t, "live", "a", l.nowMS, Space{Witnesses: 500, Reserved: familyProofBytes / 2})
	l.wantSpace(t, "live", "b", l.nowMS, Space{})
	l.accept(t, cancel("c", "k"), &DeleteJobs{Tenant: "c", Jobs: []JobID{job(0)}}, releaseOf(job(0)))
	l.wantSpace(t, "released", "a", l.nowMS, Space{Witnesses: 500, Proofs: 70_000})
	l.wantSpace(t, "released", "b", l.nowMS, Space{Witnesses: 500})
	if r := l.must(t, &DeleteJobs{Tenant: "b", Jobs: []JobID{job(0), job(0)}}); r.Count != 1 || len(r.Events) != 1 {
		t.Errorf("deleting a shared job gives %+v", r)
	}
	l.wantJobs(t, Released, job(0))
}

func TestSoleTenant(t *testing.T) {
	user := func(tenant string) Command {
		return &PutMember{NodeID: n(3), Name: "user", Role: RoleValidator, Tenant: tenant, PublicKey: nodes[3].spki}
	}
	for name, c := range map[string]struct {
		given []Command
		sole  bool
	}{
		"no tenant":               {nil, true},
		"its own user and job":    {[]Command{user("a"), submit(0, "a", "k")}, true},
		"another tenant's user":   {[]Command{user("b")}, false},
		"another tenant's job":    {[]Command{submit(0, "b", "k")}, false},
		"the jobs of two tenants": {[]Command{submit(0, "a", "k"), submit(1, "b", "k")}, false},
	} {
		l := newLab()
		l.accept(t, c.given...)
		if l.s.IsSoleTenant("a") != c.sole {
			t.Errorf("%s: want sole: %t", name, c.sole)
		}
	}
	l := circuitLab()
	l.accept(t, user("d"), &SuspendTenant{Name: "c"}, submit(0, "b", "k"), putCircuit("b", 1), putCircuit("a", 1))
	l.accept(t, &SetTenant{Name: DefaultTenant, TenantLimits: TenantLimits{Jobs: 1}})
	if got := l.s.TenantNames(); !slices.Equal(got, []string{"a", "b", "c", "d"}) {
		t.Errorf("the tenants are %q", got)
	}
}

func TestLimitsOfATenantAtTheirBounds(t *testing.T) {
	l := newLab()
	l.must(t, &SetTenant{Name: "a", TenantLimits: TenantLimits{Weight: MaxWeight, Jobs: maxLiveJobs}})
	l.refuses(t, &SetTenant{Name: "a", TenantLimits: TenantLimits{Jobs: maxLiveJobs + 1}}, fault.CodeField)
	l.refuses(t, &SetTenant{TenantLimits: TenantLimits{Jobs: 1}}, fault.CodeField)
	l.refuses(t, &RecordUsage{Batch: 1, Times: []DeviceTime{{"a", 1}, {"", 1}}}, fault.CodeField)
	for i := range maxTenantSettings - 1 {
		l.must(t, &SetTenant{Name: numbered[Digest](i).String(), TenantLimits: TenantLimits{Jobs: 1}})
	}
	l.refuses(t, &SuspendTenant{Name: "b"}, fault.CodeTooBig)
	l.accept(t, &SuspendTenant{Name: "a", Reason: "first"}, &SuspendTenant{Name: "a", Reason: "second"})
	if got := l.s.Tenant("a"); got.Reason != "second" || got.AtMS != l.nowMS-1 {
		t.Errorf("after a second suspension, the tenant is %+v", got)
	}
}

func TestUsageIsMergedWhenItsWholeDayIsOld(t *testing.T) {
	const day = 100 * dayMS
	l := newLab()
	for batch, atMS := range []int64{day + hourMS, day + 23*hourMS} {
		l.moveTo(t, atMS)
		l.must(t, &RecordUsage{Batch: uint64(1 + batch), Times: []DeviceTime{{"a", 500}}})
	}
	hourly, daily := day+dayMS+HourlyUsage.Milliseconds(), day+dayMS+DailyUsage.Milliseconds()
	for _, c := range []struct {
		nowMS  int64
		starts []int64
	}{{hourly - 1, []int64{day + hourMS, day + 23*hourMS}}, {hourly, []int64{day}}, {daily - 1, []int64{day}}, {daily, []int64{0}}} {
		l.moveTo(t, c.nowMS)
		got := l.s.Usage("a")
		if !slices.EqualFunc(got, c.starts, func(u Usage, start int64) bool { return u.StartMS == start }) || l.s.UsageTotals()["a"].DeviceMS != 1000 {
			t.Errorf("at %d, the usage is %+v, want the periods %d", c.nowMS, got, c.starts)
		}
	}
}
