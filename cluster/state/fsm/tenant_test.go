package fsm

import (
	"slices"
	"testing"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/prover/definition/container"
)

func TestTenantCommands(t *testing.T) {
	before := func() *lab { return labOf(TenantsVersion - 1) }
	limit := func(name string, jobs uint32) Command {
		return &SetTenant{Name: name, TenantLimits: TenantLimits{Jobs: jobs}}
	}
	suspend := func() Command { return &SuspendTenant{Name: "a", Reason: "unpaid"} }
	urgent := submit(0, "a", "k")
	urgent.Priority = 1
	run(t, []row{
		{name: "limits before the upgrade is finalised", lab: before, when: limit("a", 1), want: fault.CodeNotFinalised},
		{name: "a priority before the upgrade is finalised", lab: before, when: urgent, want: fault.CodeNotFinalised},
		{name: "too much weight", when: &SetTenant{Name: "a", TenantLimits: TenantLimits{Weight: MaxWeight + 1}}, want: fault.CodeField},
		{name: "own limit", given: []Command{limit("a", 1), submit(0, "a", "k")}, when: submit(1, "a", "l"), want: fault.CodeTenantQuota},
		{name: "another tenant's limit", given: []Command{limit("b", 1), submit(0, "a", "k")}, when: submit(1, "a", "l")},
		{name: "default limit", given: []Command{limit(DefaultTenant, 1), submit(0, "a", "k")}, when: submit(1, "a", "l"), want: fault.CodeTenantQuota},
		{name: "own limit above the default", given: []Command{limit(DefaultTenant, 1), limit("a", 2), submit(0, "a", "k")}, when: submit(1, "a", "l")},
		{name: "a lower limit keeps the jobs", given: []Command{submit(0, "a", "k"), submit(1, "a", "l")}, when: limit("a", 1), then: is(1, Accepted)},
		{name: "suspended", given: []Command{suspend()}, when: submit(0, "a", "k"), want: fault.CodeSuspended},
		{name: "suspended, with new limits", given: []Command{suspend(), limit("a", 0)}, when: submit(0, "a", "k"), want: fault.CodeSuspended},
		{name: "suspended, but repeating", given: []Command{submit(0, "a", "k"), suspend()}, when: submit(0, "a", "k"), then: is(0, Accepted)},
		{name: "resumed", given: []Command{suspend(), &SuspendTenant{Name: "a", Resume: true}}, when: submit(0, "a", "k")},
		{name: "the default is no tenant", when: &SuspendTenant{Name: DefaultTenant}, want: fault.CodeField},
	})
}

func TestCancellingATenantSparesTheOthers(t *testing.T) {
	l, p := newLab(), plan("a", 3)
	l.leaves(t, "a", 3)
	l.accept(t, submit(0, "a", "own"), submit(1, "a", "shared"), submit(1, "b", "shared"), submit(2, "b", "other"), p.submit())
	l.accept(t, l.node(p, 0))
	if r := l.do(&CancelTenantJobs{Tenant: "a"}); r.Err != nil || r.Count != 3 || r.Partial {
		t.Fatalf("result %+v", r)
	}
	l.wantAggregation(t, p, Cancelled)
	l.wantJobs(t, Cancelled, job(0), p.job(0))
	l.wantJobs(t, Accepted, job(1), job(2))
}

func TestRestoreKeepsASuspensionAndTheUsage(t *testing.T) {
	backup, present := newLab(), newLab()
	backup.accept(t, &SetTenant{Name: "b", TenantLimits: TenantLimits{Weight: 2}}, submit(0, "a", "k"), submit(0, "b", "k"))
	present.accept(t, submit(0, "a", "k"), submit(1, "a", "l"), &SuspendTenant{Name: "a"})
	if err := backup.s.MergeForRestore(present.s); err != nil {
		t.Fatal(err)
	}
	backup.sound(t)
	used := backup.s.UsageTotals()
	if !backup.s.Tenant("a").Suspended || backup.s.LimitsOf("b").Weight != 2 || used["a"].Jobs != 2 || used["b"].Jobs != 1 {
		t.Errorf("settings %+v, usage %+v", backup.s.TenantSettings(), used)
	}
}

func TestDeadlineEndsOnlyItsOwnSubscription(t *testing.T) {
	l := newLab()
	due := func(i int, tenant string, after time.Duration) Command {
		c := submit(i, tenant, tenant+job(i).String())
		c.DeadlineMS = l.nowMS + after.Milliseconds()
		return c
	}
	l.accept(t, due(0, "a", time.Minute), due(1, "a", time.Minute), due(1, "b", time.Hour), due(2, "a", time.Minute), releaseOf(job(2)))
	if l.s.DeadlinePassed(l.nowMS+59_000) || !l.s.DeadlinePassed(l.nowMS+60_000) {
		t.Error("the first deadline is not after one minute")
	}
	l.pass(t, time.Minute)
	l.sound(t)
	for _, c := range []struct {
		job    int
		tenant string
		state  JobState
		code   fault.Code
	}{{0, "a", Failed, fault.CodeDeadline}, {1, "a", Failed, fault.CodeDeadline}, {1, "b", Accepted, ""}, {2, "a", Released, ""}} {
		if j := l.s.jobs[job(c.job)].ViewFor(c.tenant); j.State != c.state || j.Code != c.code || j.IsLive() != (j.FinishedMS == 0) {
			t.Errorf("%+v: got %+v", c, j)
		}
	}
	l.accept(t, submit(0, "a", "a"+job(0).String()))
	if l.pass(t, time.Minute); l.s.DeadlinePassed(l.nowMS) {
		t.Error("a deadline is left")
	}
	l.wantJobs(t, Accepted, job(0), job(1))
}

func TestDeadlineMovesBackWithTheClock(t *testing.T) {
	l, c := newLab(), submit(0, "a", "k")
	right := l.nowMS
	l.pass(t, 48*time.Hour)
	c.DeadlineMS = l.nowMS + 60_000
	l.accept(t, c)
	l.nowMS = right
	l.accept(t, &Rewind{})
	l.pass(t, time.Minute)
	l.wantJobs(t, Failed, job(0))
}

func TestSpaceFollowsAJob(t *testing.T) {
	l, c := newLab(), submit(0, "a", "k")
	want := func(when string, space Space) {
		t.Helper()
		l.sound(t)
		if got := l.s.SpaceOf("a", l.nowMS, time.Hour); got != space || l.s.SpaceOf("b", l.nowMS, time.Hour) != (Space{}) {
			t.Errorf("%s: %+v, want %+v", when, got, space)
		}
	}
	c.ProofBytesMax = 75_000
	l.accept(t, c, submit(1, "a", "l"))
	want("live", Space{Witnesses: 2000, Reserved: 75_000 + 1<<20})
	l.accept(t, releaseOf(job(0)), cancel("a", "l"))
	want("ended", Space{Witnesses: 2000, Proofs: 70_000})
	l.accept(t, &DeleteJobs{Tenant: "a", Jobs: []JobID{job(1)}})
	want("deleted", Space{Witnesses: 2000, Proofs: 70_000})
	l.pass(t, 3*time.Minute)
	want("after the voters have deleted the witness", Space{Witnesses: 1000, Proofs: 70_000})
	l.pass(t, time.Hour)
	want("after the witness has expired", Space{Proofs: 70_000})
	l.pass(t, 24*time.Hour)
	want("after the job has expired", Space{})
	if got := new(Demand).ReservedBytes(VariantID{Family: RegisteredFamily}); got != container.MaxRegisteredBytes {
		t.Errorf("%d bytes are reserved for a proof of unknown size", got)
	}
}

func TestTenantsDivideASharedJob(t *testing.T) {
	l := newLab()
	l.leaves(t, "a", 0)
	l.accept(t, submit(0, "b", "k"), submit(0, "b", "l"))
	l.sound(t)
	if got := l.s.SpaceOf("b", l.nowMS, time.Hour); got != (Space{Witnesses: 500, Proofs: 35_000}) {
		t.Errorf("space %+v", got)
	}
}

func TestProofThatNoTenantWantsStillCounts(t *testing.T) {
	l := newLab()
	l.leaves(t, "a", 1)
	l.accept(t, submit(0, "a", "k"), submit(0, "b", "k"), cancel("b", "k"), releaseOf(job(0)), &DeleteJobs{Tenant: "a", Jobs: []JobID{job(0)}})
	l.sound(t)
	if got := l.s.SpaceOf("b", l.nowMS, time.Hour); got != (Space{Witnesses: 1000, Proofs: 70_000}) {
		t.Errorf("space %+v", got)
	}
}

func TestTenantCannotDisplaceOtherTenantsProofs(t *testing.T) {
	l := newLab()
	l.accept(t, &Configure{Configuration: Configuration{100, 100, 10, 3_600_000}})
	l.leaves(t, "modest", 0, 1)
	l.accept(t, downloaded("modest", job(0)), downloaded("modest", job(1)))
	for i := 2; i < 30; i++ {
		l.leaves(t, "greedy", i)
		l.accept(t, downloaded("greedy", job(i)))
	}
	l.sound(t)
	l.wantJobs(t, Released, job(0), job(1), job(22), job(29))
	l.wantJobs(t, 0, job(21))
}

func TestViolationLastsUntilTheJobIsRevived(t *testing.T) {
	l, want := newLab(), Violation{Table: "cpu", Row: 7, Bus: "memory", Unbalanced: true}
	l.accept(t, submit(0, "a", "k"), &FailInvalid{*fail(0), want})
	s, err := ReadSnapshot(bytesOf(t, l.s))
	if err != nil || *s.jobs[job(0)].Violation != want {
		t.Fatalf("the snapshot has lost the violation: %v", err)
	}
	if l.accept(t, submit(0, "a", "k")); l.s.jobs[job(0)].Violation != nil {
		t.Error("the revived job has a violation")
	}
}

func TestAggregationReservesItsNodes(t *testing.T) {
	l, p := newLab(), plan("a", 0, 1)
	l.leaves(t, "a", 0, 1)
	for _, c := range []struct {
		command func() Command
		want    uint64
	}{
		{func() Command { return p.submit() }, 3 * NodeProofBytes},
		{func() Command { return l.node(p, 0) }, 2*NodeProofBytes + familyProofBytes},
		{func() Command { return p.cancel() }, 0},
	} {
		l.accept(t, c.command())
		l.sound(t)
		if got := l.s.SpaceOf("a", l.nowMS, 0).Reserved; got != c.want || l.s.ReservedBytes() != c.want {
			t.Errorf("%d bytes are reserved for the tenant and %d in all, want %d", got, l.s.ReservedBytes(), c.want)
		}
	}
}

func TestDeleteJobs(t *testing.T) {
	remove := func(tenant string, jobs ...JobID) Command { return &DeleteJobs{Tenant: tenant, Jobs: jobs} }
	l, p := newLab(), planFor("a", "h", JobID{}, 2)
	l.leaves(t, "a", 0, 1, 2)
	l.accept(t, submit(1, "b", "k"), submit(3, "a", "live"), p.submit())
	l.refuse(t, remove("b", job(0)), fault.CodeNoJob, "has no job")
	l.refuse(t, remove("a", job(0), job(3)), fault.CodeFinal, "has not ended")
	l.refuse(t, remove("a", job(2)), fault.CodeFinal, "needs job")
	l.accept(t, &QuarantineWitness{Witness: spec(0).WitnessDigest, Reason: "forged"})
	l.refuse(t, remove("a", job(0)), fault.CodeQuarantined, "forged")
	l.accept(t, &QuarantineWitness{Witness: spec(0).WitnessDigest, Lift: true}, &FreezeFamily{Family: "pruning"})
	l.refuse(t, remove("a", job(0)), fault.CodeFrozen, "pruning")
	l.accept(t, &UnfreezeFamily{Family: "pruning"})
	if r := l.do(remove("a", job(0), job(1), job(0))); r.Err != nil || r.Count != 2 {
		t.Fatalf("result %+v", r)
	}
	l.sound(t)
	l.wantJobs(t, 0, job(0))
	if j := l.s.jobs[job(1)]; j.IsKnownTo("a") || !j.IsWantedBy("b") || len(l.s.Discarded()) != 1 {
		t.Errorf("the shared job is %+v, and %+v are discarded", j, l.s.Discarded())
	}
}

func TestUsageKeepsItsTotals(t *testing.T) {
	l := newLab()
	l.pass(t, 100*24*time.Hour)
	l.leaves(t, "a", 0)
	l.accept(t, submit(0, "a", "another key"), submit(0, "b", "k"))
	l.pass(t, time.Hour)
	for range 2 {
		l.accept(t, &RecordUsage{Batch: 1, Times: []DeviceTime{{"a", 500}}})
	}
	day := l.nowMS - l.nowMS%dayMS
	for _, c := range []struct {
		after  time.Duration
		starts []int64
	}{{0, []int64{day, day + hourMS}}, {HourlyUsage + 24*time.Hour, []int64{day}}, {DailyUsage, []int64{0}}} {
		l.pass(t, c.after)
		l.sound(t)
		var starts []int64
		for _, u := range l.s.Usage("a") {
			starts = append(starts, u.StartMS)
		}
		used := l.s.UsageTotals()
		if !slices.Equal(starts, c.starts) || used["a"] != (Amounts{1, 1, 500, 1000, 70_000}) || used["b"] != (Amounts{1, 1, 0, 1000, 70_000}) {
			t.Errorf("after %s: periods %d, totals %+v", c.after, starts, used)
		}
	}
}
