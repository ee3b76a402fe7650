package fsm

import (
	"errors"
	"fmt"
	"math"
	"testing"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/prover/platform/testenv"
)

// circuitLab is newLab with registered circuits enabled.
func circuitLab() *lab {
	l := newLab()
	l.do(&SetCircuitPolicy{CircuitPolicy: CircuitPolicy{Enabled: true, ConjecturedBits: 80}})
	return l
}

// circuitID is the fingerprint of a circuit. That of circuit 1 is the one that receipt signs.
func circuitID(circuit int) Digest { return Digest{byte(circuit), byte(circuit >> 8)} }

func putCircuit(tenant string, circuit int) *PutCircuit {
	return &PutCircuit{Tenant: tenant, Name: "fibonacci", CircuitBlobs: CircuitBlobs{circuitID(circuit), 100, Digest{byte(circuit), byte(circuit >> 8), 1}, 200, "", 4, 0x21}}
}

func putSized(tenant string, circuit int, valuesBytes uint64) *PutCircuit {
	c := putCircuit(tenant, circuit)
	c.ValuesBytes = valuesBytes
	return c
}

func submitCircuit(i int, tenant string, circuit int) *SubmitJob {
	c := submit(i, tenant, fmt.Sprint("circuit job ", i))
	c.VariantID = VariantID{RegisteredFamily, RegisteredFamily, RegisteredFamily, "keccak"}
	c.Fingerprint, c.ProvenBits, c.ConjecturedBits = circuitID(circuit), 65.5, 100.25
	return c
}

func fetched(i int) *NoteFetched {
	return &NoteFetched{Jobs: []JobID{JobIDOf(submitCircuit(i, "a", 1).Spec)}}
}

// accept applies commands that have to be accepted, one millisecond apart.
func (l *lab) accept(t *testing.T, list ...Command) {
	t.Helper()
	for _, c := range list {
		l.nowMS++
		if r := l.do(c); r.Err != nil {
			t.Fatalf("%T: %v", c, r.Err)
		}
	}
}

// pass advances the clock and lets everything expire that is due. A leap needs two commands.
func (l *lab) pass(t *testing.T, d time.Duration) {
	t.Helper()
	l.nowMS += d.Milliseconds()
	l.accept(t, &Expire{}, &Expire{}, &Expire{})
}

func (l *lab) has(tenant string, circuit int) bool {
	_, ok := l.s.Circuit(tenant, circuitID(circuit))
	return ok
}

func (l *lab) sound(t *testing.T) {
	t.Helper()
	if err := CheckInvariants(l.s); err != nil {
		t.Fatal(err)
	}
	if s, err := ReadSnapshot(bytesOf(t, l.s)); err != nil || s.Digest() != l.s.Digest() {
		t.Fatalf("the snapshot gives another state: %v", err)
	}
}

func TestCircuitCommands(t *testing.T) {
	before := func() *lab { return labOf(CircuitsVersion - 1) }
	put := func() Command { return putCircuit("a", 1) }
	job := func() Command { return submitCircuit(0, "a", 1) }
	drop := func(tenant string) Command { return &DropCircuit{Tenant: tenant, Fingerprint: circuitID(1)} }
	freeze := func() Command { return &FreezeFamily{Family: RegisteredFamily} }
	again := submitCircuit(0, "a", 1)
	again.IdempotencyKey = "another program"
	rows := []row{
		{name: "register before finalise", lab: before, when: put(), want: fault.CodeNotFinalised},
		{name: "submit before finalise", lab: before, when: job(), want: fault.CodeNotFinalised},
		{name: "off by default", lab: newLab, when: put(), want: fault.CodeCircuitsOff},
		{name: "floor too high", when: &SetCircuitPolicy{CircuitPolicy: CircuitPolicy{ProvenBits: MaxFloorBits + 1}}, want: fault.CodeField},
		{name: "register", when: put(), then: func(t *testing.T, l *lab, r Result) {
			if c, ok := l.s.Circuit("a", circuitID(1)); !ok || r.Existing || *r.Circuit != c || c.Name != "fibonacci" || c.Bytes() != 300 {
				t.Errorf("registered %+v, result %+v", c, r)
			}
			if l.has("b", 1) || len(l.s.Circuits("b")) != 0 || len(l.s.Circuits("")) != 1 {
				t.Error("the circuit is listed for the wrong tenants")
			}
			if !l.do(put()).Existing {
				t.Error("the second registration is not reported as existing")
			}
		}},
		{name: "no tenant", when: putCircuit("", 1), want: fault.CodeField},
		{name: "digest without values", when: putSized("a", 1, 0), want: fault.CodeField},
		{name: "size that overflows", when: putSized("a", 1, math.MaxUint64), want: fault.CodeTooBig},
		{name: "closed intake", given: []Command{&CloseIntake{Tenant: "a", UntilMS: 2_000_000}}, when: put(), want: fault.CodeIntakeClosed},
		{name: "other values replace", given: []Command{put()}, when: putSized("a", 1, 7), then: func(t *testing.T, l *lab, _ Result) {
			if list := l.s.Circuits("a"); len(list) != 1 || list[0].ValuesBytes != 7 {
				t.Errorf("circuits %+v", list)
			}
		}},
		{name: "other values under a live job", given: []Command{put(), job()}, when: putSized("a", 1, 7), want: fault.CodeCircuitInUse},
		{name: "same values under a live job", given: []Command{put(), job()}, when: put()},
		{name: "submit", given: []Command{put()}, when: job(), then: is(0, Accepted, func(j *Job) bool {
			return j.IsRegistered() && j.Epoch == 0 && j.ProvenBits == 65.5 && j.ConjecturedBits == 100.25
		})},
		{name: "submit unregistered", when: job(), want: fault.CodeNoCircuit},
		{name: "submit when off", given: []Command{put(), &SetCircuitPolicy{}}, when: job(), want: fault.CodeCircuitsOff},
		{name: "release when off", given: []Command{put(), job(), &SetCircuitPolicy{}}, when: release(0, d(9), 0, 1), then: is(0, Released)},
		{name: "another tenant's circuit", given: []Command{put()}, when: submitCircuit(0, "b", 1), want: fault.CodeNoCircuit},
		{name: "another tenant's job", given: []Command{put(), putCircuit("b", 1), job()}, when: submitCircuit(0, "b", 1), want: fault.CodeNoCircuit},
		{name: "another tenant's proof", given: []Command{put(), putCircuit("b", 1), job(), release(0, d(9), 0, 1)}, when: submitCircuit(0, "b", 1), want: fault.CodeNoCircuit},
		{name: "another tenant removes", given: []Command{put()}, when: drop("b"), want: fault.CodeNoCircuit},
		{name: "remove under a live job", given: []Command{put(), job()}, when: drop("a"), want: fault.CodeCircuitInUse},
		{name: "remove takes the finished jobs", given: []Command{put(), job(), release(0, d(9), 0, 1), fetched(0)}, when: drop("a"), then: func(t *testing.T, l *lab, _ Result) {
			if len(l.s.jobs) != 0 {
				t.Error("a job outlives its circuit")
			}
		}},
		{name: "remove a proof while frozen", given: []Command{put(), job(), release(0, d(9), 0, 1), freeze()}, when: drop("a"), want: fault.CodeFrozen},
		{name: "fetched", given: []Command{put(), job(), release(0, d(9), 0, 1)}, when: fetched(0), then: is(0, Released, func(j *Job) bool { return j.Fetched })},
		{name: "fetched before the release", given: []Command{put(), job(), fetched(0)}, when: release(0, d(9), 0, 1), then: is(0, Released, (*Job).AwaitsFetch)},
		{name: "wanted again after the fetch", given: []Command{put(), job(), release(0, d(9), 0, 1), fetched(0)}, when: again, then: is(0, Released, (*Job).AwaitsFetch)},
		{name: "repeated after the fetch", given: []Command{put(), job(), release(0, d(9), 0, 1), fetched(0)}, when: job(), then: is(0, Released, (*Job).AwaitsFetch)},
		{name: "revive without the circuit", given: []Command{put(), job(), fail(0), drop("a")}, when: job(), want: fault.CodeNoCircuit},
		{name: "frozen", given: []Command{put(), job(), freeze()}, when: release(0, d(9), 0, 1), want: fault.CodeFrozen},
		{name: "no rotation", given: []Command{freeze()}, when: &RotateKeys{Family: RegisteredFamily, Epoch: 2}, want: fault.CodeNoEntry},
		{name: "no key", when: &PutKey{VariantID: submitCircuit(0, "a", 1).VariantID}, want: fault.CodeField},
	}
	for i := range rows {
		if rows[i].lab == nil {
			rows[i].lab = circuitLab
		}
	}
	run(t, rows)
}

func TestSecurityHasOneEncoding(t *testing.T) {
	for _, bits := range []float64{-1, math.NaN(), math.Inf(1)} {
		c := submitCircuit(0, "a", 1)
		c.ProvenBits = bits
		if _, err := Encode(c); !fault.Is(err, fault.CodeField) {
			t.Errorf("%v bits: %v", bits, err)
		}
	}
	b, err := Encode(submitCircuit(0, "a", 1))
	if err != nil {
		t.Fatal(err)
	}
	clear(b[len(b)-16:])
	if _, err := Decode(b); !errors.Is(err, ErrMalformed) {
		t.Errorf("a job without security in the encoding of version 5: %v", err)
	}
}

func TestEvictionOrder(t *testing.T) {
	l := circuitLab()
	for c := range MaxTenantCircuits {
		l.accept(t, putCircuit("a", c))
	}
	// Circuits 0 and 1 have finished jobs, of which that of 1 is older. Circuits 2 and 3 have none.
	l.accept(t, putCircuit("b", 0), submitCircuit(1, "a", 1), fail(1), submitCircuit(0, "a", 0), fail(0))
	for c := 4; c < MaxTenantCircuits; c++ {
		l.accept(t, submitCircuit(c, "a", c))
	}
	l.pass(t, time.Hour)
	next := 1000
	for _, want := range []int{2, 3, 1, 0, 1000} { // new registrations go last
		if !l.has("a", want) {
			t.Fatalf("circuit %d was evicted too early", want)
		}
		l.accept(t, putCircuit("a", next))
		if next++; l.has("a", want) || len(l.s.Circuits("a")) != MaxTenantCircuits {
			t.Fatalf("circuit %d was not evicted alone", want)
		}
	}
	for c := 1001; c < next; c++ {
		l.accept(t, submitCircuit(c, "a", c))
	}
	if r := l.do(putCircuit("a", next)); !fault.Is(r.Err, fault.CodeCircuitQuota) || !l.has("b", 0) {
		t.Errorf("every circuit has a live job: %v", r.Err)
	}
	l.sound(t)
}

// A proof protects its circuit until it is fetched, however long that takes, and during an incident.
func TestEvictionSparesWantedProofs(t *testing.T) {
	const half = MaxTenantCircuitBytes/2 - 100
	l := circuitLab()
	refused := func(why string) {
		t.Helper()
		if r := l.do(putSized("a", 9, half)); !fault.Is(r.Err, fault.CodeCircuitQuota) {
			t.Fatalf("%s: %v", why, r.Err)
		}
	}
	l.accept(t, putSized("a", 1, half), submitCircuit(1, "a", 1), release(1, d(9), 0, 1), putSized("a", 2, half), submitCircuit(2, "a", 2), fail(2))
	refused("a recent failure")
	l.pass(t, FailureLifetime)
	l.accept(t, putSized("a", 3, half), submitCircuit(3, "a", 3))
	l.pass(t, 23*time.Hour)
	refused("a proof that was not fetched")
	l.accept(t, fetched(1), &FreezeFamily{Family: RegisteredFamily})
	refused("an incident")
	l.sound(t)
	l.accept(t, &UnfreezeFamily{Family: RegisteredFamily}, putSized("a", 9, half))
	if l.has("a", 1) || l.has("a", 2) || len(l.s.jobs) != 1 {
		t.Errorf("%d jobs, and the circuits %+v", len(l.s.jobs), l.s.Circuits("a"))
	}
	l.sound(t)
}

func TestQuotaOfBytes(t *testing.T) {
	const quarter = MaxTenantCircuitBytes/4 - 100
	l := circuitLab()
	for c := range 4 {
		l.accept(t, putSized("a", c, quarter))
	}
	l.accept(t, submitCircuit(0, "a", 0))
	tooLarge := putSized("a", 9, 3*quarter+1000)
	if err := l.s.AdmitCircuit(tooLarge); err == nil || !fault.Is(l.do(tooLarge).Err, err.Code) || len(l.s.Circuits("a")) != 4 {
		t.Fatalf("a refused registration: %v, with %d circuits left", err, len(l.s.Circuits("a")))
	}
	l.accept(t, putSized("a", 9, 2*quarter))
	if !l.has("a", 0) || l.has("a", 1) || l.has("a", 2) || !l.has("a", 3) {
		t.Errorf("circuits %+v", l.s.Circuits("a"))
	}
	l.sound(t)
}

// In a full cluster, a tenant takes slots only from tenants that have more than itself.
func TestQuotaOfTheCluster(t *testing.T) {
	l := circuitLab()
	l.accept(t, putCircuit("small", 0))
	for i := range MaxCircuits - 1 { // 64 tenants with up to 64 circuits
		c := &Circuit{Tenant: fmt.Sprint("tenant-", i%64), CircuitBlobs: putCircuit("", i).CircuitBlobs, RegisteredMS: l.nowMS, LastUsedMS: l.nowMS, Index: l.index}
		l.s.setCircuit(c)
	}
	for c := range 100 {
		l.accept(t, putCircuit("greedy", c))
	}
	if got := len(l.s.Circuits("greedy")); got < 60 || got > 64 || !l.has("greedy", 99) || !l.has("small", 0) || len(l.s.circuits) != MaxCircuits {
		t.Errorf("the new tenant has %d of %d circuits", got, len(l.s.circuits))
	}
	l.sound(t)
}

func TestCircuitsUsedOnceStayBounded(t *testing.T) {
	testenv.Long(t)
	l := circuitLab()
	const count = 10_000
	l.accept(t, putCircuit("a", 1), submitCircuit(1, "a", 1), release(1, d(9), 0, 1))
	for c := 2; c <= count; c++ { // failed jobs need no signatures
		l.nowMS += 3000
		l.accept(t, putCircuit("a", c), submitCircuit(c, "a", c), fail(c))
	}
	blobs := 0
	l.s.References(func(kind ArtifactKind, _ Digest) {
		if kind == CircuitArtifact {
			blobs++
		}
	})
	if len(l.s.circuits) != MaxTenantCircuits || blobs != 2*MaxTenantCircuits || len(l.s.jobs) != MaxTenantCircuits {
		t.Errorf("%d circuits, %d blobs, %+v", len(l.s.circuits), blobs, l.s.Counters())
	}
	is(1, Released)(t, l, Result{})
	l.sound(t)
	l.pass(t, CircuitLifetime)
	l.accept(t, &Expire{})
	if len(l.s.circuits)+len(l.s.jobsByCircuit)+len(l.s.jobs) != 0 {
		t.Errorf("%d circuits, %d counters and %d jobs are left", len(l.s.circuits), len(l.s.jobsByCircuit), len(l.s.jobs))
	}
}

func TestCircuitsExpire(t *testing.T) {
	l := circuitLab()
	config := l.s.Configuration()
	config.RetentionMS = (30 * 24 * time.Hour).Milliseconds()
	l.accept(t, &Configure{Configuration: config}, putCircuit("a", 0), putCircuit("a", 1), putCircuit("a", 2))
	l.accept(t, submitCircuit(1, "a", 1), submitCircuit(2, "a", 2), fail(2))
	if l.pass(t, CircuitLifetime-time.Minute); !l.has("a", 0) {
		t.Error("an unused circuit expired early")
	}
	if l.pass(t, time.Minute); l.has("a", 0) || !l.has("a", 1) || !l.has("a", 2) {
		t.Errorf("after seven days: %+v", l.s.Circuits("a"))
	}
	if l.pass(t, 30*24*time.Hour); !l.has("a", 1) || l.has("a", 2) {
		t.Errorf("after the retention period: %+v", l.s.Circuits("a"))
	}
}

func TestRewindLetsCircuitsExpire(t *testing.T) {
	l := circuitLab()
	right := l.nowMS
	l.pass(t, 365*24*time.Hour)
	l.accept(t, putCircuit("a", 1))
	l.nowMS = right
	l.accept(t, &Rewind{})
	l.sound(t)
	if l.pass(t, CircuitLifetime); l.has("a", 1) {
		t.Error("a circuit that was registered while the clock was ahead does not expire")
	}
}

func TestBackupsKeepStoredCircuits(t *testing.T) {
	l := circuitLab()
	l.accept(t, putCircuit("a", 1), putCircuit("a", 2), submitCircuit(1, "a", 2), submitCircuit(2, "a", 1), submitCircuit(3, "a", 1), release(3, d(9), 0, 1), &Expire{})
	if err := l.s.MergeForRestore(newLab().s); err != nil || l.s.CheckCircuitsEnabled() != nil {
		t.Fatalf("a cluster without a policy does not take the backup's: %v", err)
	}
	stopped := newLab()
	stopped.accept(t, &SetCircuitPolicy{})
	if err := l.s.MergeForRestore(stopped.s); err != nil || l.s.CheckCircuitsEnabled() == nil {
		t.Fatalf("a restore enables what an operator has disabled: %v", err)
	}
	values := putCircuit("a", 1).ValuesDigest
	lost := l.s.FailLost("test", func(_ ArtifactKind, d Digest) bool { return d != values })
	if len(lost.Circuits) != 0 || len(lost.Unfinished) != 1 || len(lost.MissingProof) != 0 || !l.has("a", 1) {
		t.Errorf("a circuit that lacks its values, but has a proof, has lost %+v", lost)
	}
	is(3, Released)(t, l, Result{})
	l.sound(t)
	lost = l.s.FailLost("test", func(kind ArtifactKind, d Digest) bool { return d != values && kind != ProofArtifact })
	if len(lost.Circuits) != 1 || len(lost.Unfinished) != 0 || len(lost.MissingProof) != 1 || l.has("a", 1) || !l.has("a", 2) {
		t.Errorf("lost %+v", lost)
	}
	is(1, Accepted)(t, l, Result{})
	is(2, Failed, func(j *Job) bool { return j.Code == fault.CodeLost })(t, l, Result{})
	l.sound(t)
}

// finishJobs registers a circuit of tenant a, and submits and cancels the jobs with the given numbers.
func (l *lab) finishJobs(t testing.TB, circuit, from, to int) {
	l.must(t, putCircuit("a", circuit))
	for i := from; i < to; i++ {
		c := submitCircuit(i, "a", circuit)
		l.must(t, c)
		l.must(t, cancel(c.Tenant, c.IdempotencyKey))
	}
}

func TestRemovalForgetsABoundedNumberOfJobs(t *testing.T) {
	for _, c := range []Command{&DropCircuit{Tenant: "a", Fingerprint: circuitID(1)}, putSized("a", 3, 200<<20)} {
		l := circuitLab()
		l.finishJobs(t, 2, 0, 1)
		l.finishJobs(t, 1, 1, maxJobsPerCommand+2)
		l.accept(t, putSized("a", 1, 250<<20))
		for i, circuit := range []int{2, 4, 5} { // They fill the quota, and their live jobs protect them.
			l.accept(t, putSized("a", circuit, 250<<20), submitCircuit(2*maxJobsPerCommand+i, "a", circuit))
		}
		l.pass(t, FailureLifetime)
		for _, left := range []int{1, 0} {
			r := l.must(t, c)
			if _, finished := l.s.CircuitJobs("a", circuitID(1)); finished != left || r.Partial != (left > 0) || l.has("a", 1) != r.Partial {
				t.Fatalf("%T leaves %d jobs, want %d; partial: %t", c, finished, left, r.Partial)
			}
			if _, registers := c.(*PutCircuit); l.has("a", 3) != (registers && !r.Partial) {
				t.Errorf("%T, partial: %t, but the new circuit is registered: %t", c, r.Partial, l.has("a", 3))
			}
			l.sound(t)
		}
		if _, finished := l.s.CircuitJobs("a", circuitID(2)); finished != 1 {
			t.Errorf("%T forgets the job of another circuit", c)
		}
	}
}
