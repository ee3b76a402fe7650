package fsm

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"rpp-node/cluster/fault"
)

func (l *lab) configure(t *testing.T, finishedMax uint32, retentionMS int64) {
	t.Helper()
	l.accept(t, &Configure{Configuration: Configuration{maxLiveJobs, maxLiveJobs, finishedMax, retentionMS}})
}

// failed submits and fails the numbered jobs of a tenant.
func (l *lab) failed(t *testing.T, tenant string, jobs ...int) {
	t.Helper()
	for _, i := range jobs {
		l.accept(t, submit(i, tenant, fmt.Sprint(i)), fail(i))
	}
}

// wantRemembered checks which of the first ten jobs the state has.
func (l *lab) wantRemembered(t *testing.T, when string, want ...int) {
	t.Helper()
	got := slices.DeleteFunc([]int{0, 1, 2, 3, 4, 5, 6, 7, 8, 9}, func(i int) bool { return l.s.jobs[job(i)] == nil })
	if !slices.Equal(got, want) {
		t.Errorf("%s: the state has the jobs %v, want %v", when, got, want)
	}
}

func TestLongestRetentionIsAccepted(t *testing.T) {
	if got := RetentionMS(time.Hour + time.Microsecond); got != hourMS {
		t.Errorf("an hour has %d ms", got)
	}
	l := newLab()
	l.configure(t, 1, RetentionMS(100*MaxRetention))
	if got := l.s.Configuration().RetentionMS; got != MaxRetention.Milliseconds() {
		t.Errorf("the longest retention is %d ms", got)
	}
}

func TestOnlyFinishedJobsWithoutAPinCountAgainstTheirLimit(t *testing.T) {
	l := newLab()
	l.configure(t, 2, dayMS)
	l.leaves(t, "a", 0)
	l.accept(t, downloaded("a", job(0)), plan("a", 0).submit(), submit(1, "a", "live"))
	l.failed(t, "a", 2, 3)
	l.wantRemembered(t, "at the limit", 0, 1, 2, 3)
	l.failed(t, "a", 4)
	l.wantRemembered(t, "beyond the limit", 0, 1, 3, 4)
}

func TestTenantKeepsExactlyItsShareOfTheFinishedJobs(t *testing.T) {
	for version, want := range map[uint32][]int{TenantsVersion - 1: {1, 2, 3, 4}, TenantsVersion: {0, 1, 3, 4}} {
		l := labOf(version)
		l.configure(t, 4, dayMS)
		l.failed(t, "a", 0, 1)
		l.failed(t, "b", 2, 3, 4)
		l.wantRemembered(t, fmt.Sprint("at log version ", version), want...)
	}
	l := newLab()
	l.configure(t, 2, dayMS)
	l.failed(t, "a", 0)
	l.failed(t, "b", 1)
	l.accept(t, submit(2, "b", "k"), submit(2, "a", "k"), &DeleteJobs{Tenant: "b", Jobs: []JobID{job(1)}})
	l.configure(t, 1, dayMS)
	l.accept(t, fail(2))
	l.wantRemembered(t, "with a limit below the number of tenants", 2)
}

func TestFullStateForgetsABatchOnlyBeyondItsLimit(t *testing.T) {
	l := newLab()
	l.configure(t, trimBatches, dayMS)
	for i := range trimBatches + 1 {
		if len(l.s.jobs) != i {
			t.Fatalf("the state has %d of %d jobs", len(l.s.jobs), i)
		}
		l.failed(t, "a", i)
	}
	l.wantRemembered(t, "beyond the limit", 2, 3, 4, 5, 6, 7, 8, 9)
}

func TestStateNamesTheArtifactsOfItsJobs(t *testing.T) {
	l := newLab()
	l.leaves(t, "a", 0)
	releasedMS := l.nowMS
	l.accept(t, submit(1, "a", "live"), submit(2, "a", "lost"), &FailJob{Job: job(2), Code: fault.CodeLost})
	lostMS := l.nowMS
	l.failed(t, "a", 3)
	needed, ended := map[Digest]ArtifactKind{}, map[Digest]int64{}
	l.s.References(func(k ArtifactKind, d Digest) { needed[d] = k })
	l.s.JobArtifacts(func(d Digest, endedMS int64) { ended[d] = endedMS })
	witness := func(i int) Digest { return spec(i).WitnessDigest }
	if want := (map[Digest]ArtifactKind{proofOf(0).Digest: ProofArtifact, witness(1): WitnessArtifact}); !maps.Equal(needed, want) {
		t.Errorf("the state needs %v, want %v", needed, want)
	}
	if want := (map[Digest]int64{proofOf(0).Digest: releasedMS, witness(0): releasedMS, witness(1): 0, witness(2): lostMS, witness(3): l.nowMS}); !maps.Equal(ended, want) {
		t.Errorf("the artifacts have ended at %v, want %v", ended, want)
	}
	if _, found := l.s.JobReference(job(4)); found || l.s.HasWitness(witness(4)) || !l.s.HasWitness(witness(3)) || l.s.LostJobs() != 1 {
		t.Errorf("the state knows a file of an unknown job, lacks a witness, or has %d lost jobs", l.s.LostJobs())
	}
}

func TestOnlyFetchedProofsAreOfferedForDeletion(t *testing.T) {
	l := circuitLab()
	l.accept(t, putCircuit("a", 1), putCircuit("b", 1))
	for i, tenant := range []string{"a", "a", "b", "a"} {
		l.accept(t, submitCircuit(i, tenant, 1), releaseOf(job(i)))
	}
	l.leaves(t, "a", 4)
	l.accept(t, fetched(0), fetched(2), fetched(3), fetched(4))
	if got := l.s.FetchedJobs("a"); !slices.Equal(got, []JobID{job(0), job(3)}) {
		t.Errorf("the tenant may delete %v", got)
	}
	if r := l.must(t, fetched(0)); len(r.Events) > 0 {
		t.Error("a second download changes the job")
	}
}

func TestFrozenLeafProtectsItsAggregate(t *testing.T) {
	l, p := newLab(), plan("a", 0, 1)
	l.leaves(t, "a", 0, 1)
	l.accept(t, p.submit())
	l.prove(t, p, 0, 1, 2)
	l.accept(t, &FreezeFamily{Family: "pruning"})
	l.refuses(t, &DeleteJobs{Tenant: "a", Jobs: []JobID{p.job(0)}}, fault.CodeFrozen)
}

// wantEvicted checks the circuits that a registration removes.
func (l *lab) wantEvicted(t *testing.T, when string, c *PutCircuit, want ...circuitKey) {
	t.Helper()
	before := maps.Clone(l.s.circuits)
	l.must(t, c)
	maps.DeleteFunc(before, func(key circuitKey, _ *Circuit) bool { return l.s.circuits[key] != nil })
	if got := slices.Collect(maps.Keys(before)); !slices.Equal(got, want) {
		t.Errorf("%s: the circuits %v are evicted, want %v", when, got, want)
	}
}

func TestReplacedCircuitFreesItsOwnSpace(t *testing.T) {
	const half = MaxTenantCircuitBytes/2 - 100 // The body has 100 bytes.
	l := circuitLab()
	l.refuses(t, putSized("a", 1, MaxTenantCircuitBytes-99), fault.CodeTooBig)
	l.accept(t, putSized("a", 1, MaxTenantCircuitBytes-100), putSized("a", 1, half-1), putSized("a", 2, half))
	l.wantEvicted(t, "up to the quota", putSized("a", 1, half))
	l.accept(t, submitCircuit(0, "a", 2), fail(0))
	l.moveTo(t, l.nowMS+FailureLifetime.Milliseconds()-1)
	l.refuses(t, putSized("a", 1, half+1), fault.CodeCircuitQuota)
	l.nowMS++
	l.wantEvicted(t, "beyond the quota", putSized("a", 1, half+1), circuitKey{"a", circuitID(2)})
}

func TestCircuitsAreEvictedByRank(t *testing.T) {
	const third = MaxTenantCircuitBytes / 4 // Three such circuits fit.
	key := func(circuit int) circuitKey { return circuitKey{"a", circuitID(circuit)} }
	l := circuitLab()
	l.accept(t, putSized("a", 1, third), submitCircuit(0, "a", 1), releaseOf(job(0)), fetched(0), putSized("a", 2, third))
	unusedMS := l.nowMS
	l.accept(t, putSized("a", 3, third), &FreezeFamily{Family: RegisteredFamily})
	l.moveTo(t, unusedMS+circuitFreshMS)
	frozen := &lab{s: backupOf(t, l), index: l.index, nowMS: l.nowMS}
	frozen.wantEvicted(t, "while the circuits are frozen", putSized("a", 4, third), key(2))
	l.must(t, &UnfreezeFamily{Family: RegisteredFamily})
	l.wantEvicted(t, "a circuit without jobs goes before a circuit with proofs", putSized("a", 4, third), key(2))
	l.wantEvicted(t, "a circuit with fetched proofs goes before a fresh circuit", putSized("a", 5, third), key(1))
}

// fullLab lacks one circuit of the cluster's quota. Sixteen tenants have their full quota, except for tenant 0.
func fullLab() *lab {
	l := circuitLab()
	for i := 1; i < MaxCircuits; i++ {
		c := &Circuit{Tenant: fmt.Sprint(i / MaxTenantCircuits), CircuitBlobs: putCircuit("", i).CircuitBlobs, Index: l.index}
		c.LastUsedMS = int64(i)
		l.s.setCircuit(c)
	}
	return l
}

func TestFullClusterEvictsFromTheTenantWithTheMostCircuits(t *testing.T) {
	key := func(i int) circuitKey { return circuitKey{fmt.Sprint(i / MaxTenantCircuits), circuitID(i)} }
	l := fullLab()
	l.wantEvicted(t, "the last place", putCircuit("new", 1))
	l.wantEvicted(t, "new values for a circuit", putSized("new", 1, 7))
	l.wantEvicted(t, "new values at the tenant's quota", putSized("15", MaxCircuits-1, 7))
	l.wantEvicted(t, "beyond the last place", putCircuit("new", 2), key(MaxTenantCircuits))
	l.wantEvicted(t, "once more", putCircuit("new", 3), key(2*MaxTenantCircuits))
	for i := 3 * MaxTenantCircuits; i < MaxCircuits; i++ { // Only the tenants 0 to 2 have circuits without jobs, and equally many.
		l.s.jobsByCircuit[key(i)] = circuitJobs{live: 1}
	}
	l.wantEvicted(t, "among equals", putCircuit("2", 1), key(2*MaxTenantCircuits+1))
	for i := range MaxTenantCircuits {
		l.s.jobsByCircuit[key(i)] = circuitJobs{live: 1}
	}
	if err := l.do(putCircuit("0", MaxCircuits)).Err; !fault.Is(err, fault.CodeCircuitQuota) {
		t.Errorf("a tenant whose circuits all have jobs takes from an equal tenant: %v", err)
	}
}

func TestRestoreKeepsTheLongerRetentionAndThePresentSettings(t *testing.T) {
	for _, retentions := range [][2]int64{{hourMS, 9 * dayMS}, {9 * dayMS, hourMS}} {
		backup, present := newLab(), newLab()
		backup.configure(t, 10, retentions[0])
		backup.accept(t, &PutSettings{Settings: []Setting{{"a", 1}, {"b", 1}}}, &SetTenant{Name: "a", TenantLimits: TenantLimits{StoredBytes: 1}})
		present.nowMS += minuteMS
		present.configure(t, 20, retentions[1])
		present.accept(t, &PutSettings{Settings: []Setting{{"a", 2}}}, &SetTenant{Name: "a", TenantLimits: TenantLimits{StoredBytes: 2}})
		s := backup.s
		if err := s.MergeForRestore(present.s); err != nil {
			t.Fatal(err)
		}
		if c := s.Configuration(); c.RetentionMS != 9*dayMS || c.FinishedJobsMax != 20 || !slices.Equal(s.Settings(), []Setting{{"a", 2}}) {
			t.Errorf("%d: the restored state has %+v and %v", retentions, c, s.Settings())
		}
		if s.LimitsOf("a").StoredBytes != 2 || s.nowMS != present.nowMS {
			t.Errorf("the restored state has the limits %+v and the time %d", s.LimitsOf("a"), s.nowMS)
		}
	}
}

// The present state may come from a recovery, which knows less than the backup.
func TestRestoreKeepsWhatOnlyTheBackupHasStopped(t *testing.T) {
	operator := func(i int) Command {
		return &PutMember{NodeID: n(i), Name: fmt.Sprint(i), Role: RoleOperator, PublicKey: nodes[i].spki}
	}
	backup, present := newLab(), newLab()
	backup.accept(t, operator(3), operator(4), &RemoveMember{NodeID: n(3)}, &RemoveMember{NodeID: n(4)})
	backup.accept(t, &QuarantineWitness{Witness: d(1), Reason: "backup"}, &QuarantineWitness{Witness: d(2), Reason: "backup"})
	backup.accept(t, &RegisterValidator{ID: ValidatorID{1}, PublicKey: []byte("public key"), VRFRoot: d(30), Epoch: 5})
	present.accept(t, operator(4), &QuarantineWitness{Witness: d(2), Reason: "present"})
	s := backup.s
	if err := s.MergeForRestore(present.s); err != nil {
		t.Fatal(err)
	}
	if !s.IsRevoked(n(3)) || s.IsRevoked(n(4)) || s.validators[ValidatorID{1}] == nil {
		t.Errorf("the removed members are %v, and the validators %v", s.Revocations(), s.Validators())
	}
	if !s.WitnessQuarantined(d(1)) || s.quarantine[witnessKey(d(2))].Reason != "present" {
		t.Errorf("the quarantine has %v", s.Quarantine())
	}
}

func TestRestoreEndsOnlyTheQuarantinedTenantsPartOfAJob(t *testing.T) {
	backup, present := newLab(), newLab()
	backup.accept(t, submit(0, "a", "k"), submit(0, "b", "k"), putKey(1))
	present.accept(t, putKey(1), &QuarantineSpec{Tenant: "a", Spec: Digest(job(0)), Reason: "forged"})
	if err := backup.s.MergeForRestore(present.s); err != nil {
		t.Fatal(err)
	}
	if j := backup.s.jobs[job(0)]; !j.IsLive() || j.IsWantedBy("a") || !j.IsWantedBy("b") {
		t.Errorf("the job is %+v", j)
	}
}

// One command does a bounded amount of work, and the next command does the rest.
func TestManyJobsAreCancelledAndForgottenInBatches(t *testing.T) {
	l := newLab()
	l.configure(t, MaxFinishedJobs, dayMS)
	for i := range maxJobsPerCommand + 3 {
		l.must(t, submit(i, "a", fmt.Sprint(i)))
	}
	l.accept(t, submit(-1, "a", "last"), submit(-1, "b", "last"))
	for _, want := range []int{maxJobsPerCommand, 4} {
		if r := l.must(t, &CancelTenantJobs{Tenant: "a"}); r.Count != want || r.Partial != (want == maxJobsPerCommand) {
			t.Fatalf("%d jobs are cancelled, want %d; partial: %t", r.Count, want, r.Partial)
		}
	}
	l.configure(t, 1, dayMS)
	l.accept(t, fail(-1))
	if got := len(l.s.jobs); got != 4 {
		t.Errorf("%d jobs remain after one batch, want 4", got)
	}
}

func TestStoredSettingsAreLimited(t *testing.T) {
	l, all := newLab(), &PutSettings{}
	for i := range maxSettings {
		all.Settings = append(all.Settings, Setting{Key: fmt.Sprint(i)})
	}
	if first, again := l.must(t, all), l.must(t, all); len(first.Events) != 1 || len(again.Events) != 0 {
		t.Errorf("storing the settings twice gives the events %v and %v", first.Events, again.Events)
	}
	l.refuses(t, &PutSettings{Settings: []Setting{{Key: "another"}}}, fault.CodeTooBig)
}

func TestUnusedCircuitIsKeptForExactlyItsLifetime(t *testing.T) {
	l := circuitLab()
	l.accept(t, putCircuit("a", 1), putCircuit("a", 2))
	l.nowMS += CircuitLifetime.Milliseconds() - 2
	l.moveTo(t, l.nowMS)
	for circuit := 1; circuit <= 2; circuit++ {
		l.nowMS++
		if r := l.must(t, &Expire{}); r.Expired != 1 || len(r.Events) != 1 || l.has("a", circuit) {
			t.Errorf("when circuit %d expires, the result is %+v", circuit, r)
		}
	}
}

func TestEvictionForgetsTheJobsOfEachEvictedCircuit(t *testing.T) {
	l := circuitLab()
	for i := range 3 {
		l.accept(t, putSized("a", i, MaxTenantCircuitBytes/4), submitCircuit(i, "a", i), fail(i))
	}
	l.moveTo(t, l.nowMS+FailureLifetime.Milliseconds())
	l.accept(t, putSized("a", 9, MaxTenantCircuitBytes/2))
	l.wantRemembered(t, "after two evictions", 2)
	l.accept(t, &FreezeFamily{Family: RegisteredFamily}, &DropCircuit{Tenant: "a", Fingerprint: circuitID(9)})
	l.sound(t)
}

func TestCircuitStaysUntilItsLastJobIsForgotten(t *testing.T) {
	l := circuitLab()
	l.accept(t, putSized("a", 1, MaxTenantCircuitBytes/2))
	for i := range maxJobsPerCommand + 1 {
		l.accept(t, submitCircuit(i, "a", 1), fail(i))
	}
	l.moveTo(t, l.nowMS+FailureLifetime.Milliseconds())
	for _, partial := range []bool{true, false} {
		r := l.must(t, putSized("a", 2, MaxTenantCircuitBytes/2))
		if r.Partial != partial || l.has("a", 1) != partial || l.has("a", 2) == partial || (len(l.s.jobs) == 1) != partial {
			t.Fatalf("the result is partial: %t, with %d jobs and %d circuits", r.Partial, len(l.s.jobs), len(l.s.circuits))
		}
	}
}

func TestRecoveryKeepsExactlyWhatItsFilesSupport(t *testing.T) {
	l, p := circuitLab(), plan("a", 1, 2)
	l.accept(t, putCircuit("a", 1), putCircuit("a", 2), token())
	l.accept(t, submitAttached(0, "a", 1), submit(3, "a", "live"), submitAttached(4, "a", 2))
	l.leaves(t, "a", 1, 2)
	l.accept(t, p.submit())
	l.prove(t, p, 0, 1, 2)
	_, err := l.s.Recover(RecoveryOptions{
		Header: Header{NowMS: l.nowMS + minuteMS}, Voter: n(5),
		HasProof:   func(d Digest) bool { return d != proofOf(1).Digest },
		HasCircuit: func(d Digest) bool { return d != circuitID(2) },
	})
	if err != nil {
		t.Fatal(err)
	}
	l.wantJobs(t, Accepted, job(0))
	l.wantJobs(t, Released, job(2))
	l.wantJobs(t, Failed, job(1), job(3), job(4))
	if a, _ := l.s.Aggregation(p.ID()); a.State != Released || !l.has("a", 1) || l.has("a", 2) {
		t.Errorf("the aggregation is %s, and the circuits are %v", a.State, l.s.Circuits(""))
	}
	if len(l.s.tokens) > 0 || !slices.Equal(l.s.Voters(), []NodeID{n(5)}) || l.s.NowMS() != l.nowMS+minuteMS {
		t.Errorf("the state has %d tokens, the voters %v and the time %d", len(l.s.tokens), l.s.Voters(), l.s.NowMS())
	}
}
