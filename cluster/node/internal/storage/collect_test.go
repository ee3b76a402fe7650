package storage

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/cluster/node/internal/lifecycle"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/state/fsm"
	"rpp-node/store"
	"rpp-node/store/artifact"
	"rpp-node/store/keycache"
)

var variant = fsm.VariantID{Family: "f", Variant: "v", Profile: "p", Hash: "h"}

// finalisedVoter has the newest log version, the key of a variant, and registered circuits.
func finalisedVoter(t *testing.T, keepWitnesses time.Duration) *voter {
	v := newVoter(t, keepWitnesses, 720*time.Hour)
	fsm.SetVoters(v.state, v.state.AppliedIndex(), []fsm.NodeID{{1}})
	v.apply(&fsm.Finalise{Version: fsm.CommandVersion})
	v.apply(&fsm.SetCircuitPolicy{CircuitPolicy: fsm.CircuitPolicy{Enabled: true}})
	v.apply(&fsm.PutKey{
		VariantID: variant, Build: "build", VerifyingBlob: fsm.DigestOf([]byte("verifying")), ProvingBlob: fsm.DigestOf([]byte("proving")),
	})
	return v
}

func (v *voter) has(d artifact.Digest) bool {
	stored, err := v.store.Has(d)
	v.must(err)
	return stored
}

func (v *voter) round() Round {
	return Round{Store: v.store, View: func(read func(*fsm.State)) { read(v.state) }, KeepWitnesses: v.keepWitnesses, Now: v.now}
}

// pass advances the clocks of the voter and of the state.
func (v *voter) pass(d time.Duration) {
	v.now = v.now.Add(d)
	v.apply(&fsm.Expire{})
	v.apply(&fsm.Expire{})
}

func (v *voter) register(body artifact.Digest) {
	v.apply(&fsm.PutCircuit{Tenant: "t", CircuitBlobs: fsm.CircuitBlobs{Fingerprint: fsm.Digest(body), BodyBytes: 1}})
}

// wantDeletedAfter checks that an artifact stays for exactly so long.
func (v *voter) wantDeletedAfter(name string, d artifact.Digest, left time.Duration) {
	v.t.Helper()
	v.pass(left - time.Millisecond)
	v.collect()
	if !v.has(d) {
		v.t.Errorf("%s is deleted too early", name)
	}
	v.pass(time.Millisecond)
	v.collect()
	if v.has(d) {
		v.t.Errorf("%s is kept too long", name)
	}
}

func TestNothingThatIsNeededIsDeleted(t *testing.T) {
	v := finalisedVoter(t, 0)
	needed := map[string]artifact.Digest{
		"the witness of a live job": v.submit("job"),
		"a verifying key":           v.put(artifact.Key, []byte("verifying")),
		"a proving key":             v.put(artifact.Key, []byte("proving")),
		"a cached key":              v.put(artifact.Key, []byte("cached")),
		"a circuit":                 v.put(artifact.Witness, []byte("circuit")),
	}
	v.register(needed["a circuit"])
	orphan := v.put(artifact.Key, []byte("orphan"))
	v.pass(72 * time.Hour)
	r := v.round()
	r.Cached = map[artifact.Digest]bool{needed["a cached key"]: true}
	done, err := v.collector.Collect(t.Context(), r)
	if want := (artifact.Collected{DeletedCount: 1, DeletedBytes: int64(len("orphan"))}); err != nil || done != want || v.has(orphan) {
		t.Errorf("the round gives %+v, want %+v: %v", done, want, err)
	}
	for name, d := range needed {
		if !v.has(d) {
			t.Errorf("%s is deleted", name)
		}
	}
}

// interrupt leaves a plan that has still to delete all unpinned artifacts.
func (v *voter) interrupt() {
	plan, err := v.store.Plan(v.now, func(artifact.Digest) bool { return false })
	v.must(err)
	plan.Items = append(plan.Items, plan.Items[0])
	ctx, cancel := context.WithCancel(v.t.Context())
	defer cancel()
	_, err = v.store.Execute(ctx, plan, func(artifact.Digest) bool {
		cancel()
		return true
	})
	if !errors.Is(err, context.Canceled) {
		v.t.Fatalf("the plan is not interrupted: %v", err)
	}
}

// The round has two plans. Something happens after it has made both, and has executed the first.
func TestLongRoundSparesAFileThatIsNeededMeanwhile(t *testing.T) {
	for name, meanwhile := range map[string]func(*voter, artifact.Digest){
		"a registration": (*voter).register,
		"a restore":      func(v *voter, _ artifact.Digest) { v.collector.Hold(v.now) },
	} {
		v := finalisedVoter(t, 0)
		first := v.put(artifact.Proof, []byte("first"))
		v.pass(48 * time.Hour)
		v.interrupt()
		second := v.put(artifact.Proof, []byte("second"))
		v.pass(2 * time.Hour)
		r := v.round()
		r.View = func(read func(*fsm.State)) {
			if !v.has(first) {
				meanwhile(v, second)
			}
			read(v.state)
		}
		done, err := v.collector.Collect(t.Context(), r)
		if want := (artifact.Collected{DeletedCount: 1, DeletedBytes: 5, SkippedCount: 2 + 1}); err != nil || done != want || !v.has(second) {
			t.Errorf("after %s, the round gives %+v, want %+v: %v", name, done, want, err)
		}
	}
}

func TestSharedWitnessIsKeptAfterItsLastJob(t *testing.T) {
	for _, order := range [][2]string{{"a", "b"}, {"b", "a"}} {
		v := finalisedVoter(t, 5*time.Hour)
		witness := v.submit("a")
		v.apply(&fsm.SubmitJob{Tenant: "t", IdempotencyKey: "b", Statement: fsm.Statement{
			Spec: []byte("b"), VariantID: variant, WitnessDigest: fsm.Digest(witness), WitnessBytes: 1,
		}})
		for _, key := range order {
			v.pass(30 * time.Minute)
			v.apply(&fsm.CancelJob{Tenant: "t", IdempotencyKey: key})
			v.collect()
		}
		v.wantDeletedAfter("the witness", witness, 5*time.Hour)
	}
}

func TestDeletedJobLeavesAWitnessThatIsUsedAgain(t *testing.T) {
	const keep = 5 * time.Hour
	for name, again := range map[string]func(*voter, artifact.Digest){
		"another upload": func(v *voter, _ artifact.Digest) { v.put(artifact.Witness, []byte("job")) },
		"another job": func(v *voter, witness artifact.Digest) {
			v.apply(&fsm.SubmitJob{Tenant: "u", IdempotencyKey: "b", Statement: fsm.Statement{
				Spec: []byte("b"), VariantID: variant, WitnessDigest: fsm.Digest(witness), WitnessBytes: 1,
			}})
			v.apply(&fsm.CancelJob{Tenant: "u", IdempotencyKey: "b"})
		},
	} {
		v := finalisedVoter(t, keep)
		witness := v.submit("job")
		v.pass(10 * time.Minute)
		v.apply(&fsm.CancelJob{Tenant: "t", IdempotencyKey: "job"})
		v.apply(&fsm.DeleteJobs{Tenant: "t", Jobs: []fsm.JobID{fsm.JobIDOf([]byte("job"))}})
		v.pass(time.Second)
		again(v, witness)
		v.collect()
		v.wantDeletedAfter("the witness of "+name, witness, map[string]time.Duration{"another upload": jobWait, "another job": keep}[name])
	}
}

// A voter that gets its state from a snapshot has no record of the deletion.
func TestVoterThatMissedADeletionDeletesTheWitness(t *testing.T) {
	v := finalisedVoter(t, 5*time.Hour)
	deleted, kept := v.submit("deleted"), v.submit("kept")
	v.apply(&fsm.CancelTenantJobs{Tenant: "t"})
	v.apply(&fsm.DeleteJobs{Tenant: "t", Jobs: []fsm.JobID{fsm.JobIDOf([]byte("deleted"))}})
	var snapshot bytes.Buffer
	_, err := v.state.Snapshot().WriteTo(&snapshot)
	v.must(err)
	v.state, err = fsm.ReadSnapshot(&snapshot)
	v.must(err)
	v.pass(jobWait - pauseMax)
	if v.collect(); !v.collector.dueSoon.Load() {
		t.Error("the next round may come more than three minutes after the deletion")
	}
	v.wantDeletedAfter("the witness", deleted, pauseMax)
	if !v.has(kept) || v.collector.dueSoon.Load() {
		t.Error("the other witness is deleted, or the rounds stay frequent")
	}
}

func TestRestoreDoesNotDelayTheDeletionOfAWitness(t *testing.T) {
	v := finalisedVoter(t, 5*time.Hour)
	witness := v.submit("job")
	v.apply(&fsm.CancelTenantJobs{Tenant: "t"})
	v.collector.Hold(v.now)
	v.apply(&fsm.DeleteJobs{Tenant: "t", Jobs: []fsm.JobID{fsm.JobIDOf([]byte("job"))}})
	v.wantDeletedAfter("the witness", witness, settle)
}

// No round sees the end of this job, because the state forgets it at once.
func TestWitnessIsKeptAfterTheLastRoundThatSawItsLiveJob(t *testing.T) {
	v := newVoter(t, 5*time.Hour, time.Millisecond)
	witness := v.submit("job")
	v.pass(10 * time.Hour)
	v.collect()
	v.apply(&fsm.CancelJob{Tenant: "t", IdempotencyKey: "job"})
	v.wantDeletedAfter("the witness", witness, 5*time.Hour)
}

func TestClockThatWasAheadDelaysNoDeletion(t *testing.T) {
	v := newVoter(t, 2*time.Hour, 720*time.Hour)
	present := v.now
	witness := v.submit("job")
	v.pass(400 * 24 * time.Hour)
	v.apply(&fsm.CancelJob{Tenant: "t", IdempotencyKey: "job"})
	v.collect()
	v.collector.Hold(v.now)
	v.now = present.Add(time.Hour)
	v.collect()
	v.wantDeletedAfter("the witness", witness, 2*time.Hour)
}

func TestDue(t *testing.T) {
	const keep, ms = 3 * time.Hour, time.Millisecond
	r := Round{Now: time.Unix(1_800_000_000, 0), KeepWitnesses: keep}
	ago := func(d time.Duration) int64 { return r.Now.Add(-d).UnixMilli() }
	for _, c := range []struct {
		name   string
		kind   artifact.Kind
		age    time.Duration // of the last put
		pinned bool
		use    use
		want   bool
	}{
		{"a proof whose job may be on its way", artifact.Proof, settle - ms, true, use{seenMS: ago(0)}, false},
		{"a proof of a forgotten job", artifact.Proof, settle, true, use{seenMS: ago(0)}, true},
		{"a proof that was put with its job", artifact.Proof, settle, true, use{seenMS: ago(settle)}, true},
		{"a proof that was put again after its job", artifact.Proof, settle, true, use{seenMS: ago(settle + ms)}, false},
		{"a proof without a job or a pin", artifact.Proof, time.Hour, false, use{}, true},
		{"a young witness without a job", artifact.Witness, keep - ms, false, use{}, false},
		{"an old witness without a job", artifact.Witness, keep, false, use{}, true},
		{"the witness of a recent job", artifact.Witness, 2 * keep, false, use{endedMS: ago(keep - ms), seenMS: ago(0)}, false},
		{"the witness of an old job", artifact.Witness, 2 * keep, false, use{endedMS: ago(keep), seenMS: ago(0)}, true},
		{"the witness of a deleted job", artifact.Witness, time.Hour, false, use{seenMS: ago(time.Hour), discarded: true}, true},
		{"that witness, if it was put again", artifact.Witness, time.Hour, false, use{seenMS: ago(time.Hour + ms), discarded: true}, false},
	} {
		if got := due(r, c.kind, r.Now.Add(-c.age), c.pinned, c.use); got != c.want {
			t.Errorf("%s: due is %t", c.name, got)
		}
	}
}

// follower counts the rounds of an Expiry, and the calls that delete other records.
type follower struct {
	behind           error
	rounds, expiries int
	expiredAt        time.Time // of the last call, which is that for the load records
}

func (f *follower) CatchUp(context.Context) error {
	f.rounds++
	return f.behind
}

func (f *follower) Expire(now time.Time) error {
	f.expiries++
	f.expiredAt = now
	return nil
}

func (v *voter) expiry(f *follower) *Expiry {
	db, err := store.Open(store.Options{Dir: v.t.TempDir()})
	v.must(err)
	v.t.Cleanup(func() { v.must(db.Close()) })
	keys, err := keycache.New(db, v.store)
	v.must(err)
	machine := fsm.NewMachine("test", v.must)
	command, err := fsm.Encode(&fsm.Configure{Configuration: v.state.Configuration()})
	v.must(err)
	v.must(machine.Apply(1, command).(fsm.Result).Err)
	return &Expiry{
		Self: &self.Self{Log: slog.New(slog.DiscardHandler), Now: time.Now}, Tasks: lifecycle.NewGroup(v.t.Context()), Machine: machine,
		Retention: &v.collector, Stores: &Stores{Data: db, Artifacts: v.store, KeyIndex: keys}, Commit: f, Load: f, Timelines: f,
		Config: func() config.Config { return config.Config{} },
	}
}

func TestVoterThatIsBehindDeletesNothing(t *testing.T) {
	v, f := newVoter(t, 0, time.Hour), &follower{behind: errors.New("no leader")}
	ex := v.expiry(f)
	proof := v.put(artifact.Proof, []byte("proof"))
	v.now = v.now.Add(2 * time.Hour)
	v.must(ex.Collect(t.Context(), v.now))
	if !v.has(proof) || f.expiries > 0 {
		t.Error("the voter has deleted data by an old state")
	}
	f.behind = nil
	v.must(ex.Collect(t.Context(), v.now))
	if v.has(proof) || f.expiries != 2 {
		t.Error("the voter keeps expired data after it has caught up")
	}
}

func TestJumpOfTheClockDeletesNoRecentData(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v, f := newVoter(t, 0, time.Hour), &follower{}
		ex := v.expiry(f)
		before := v.now
		witness, proof := v.put(artifact.Witness, []byte("witness")), v.put(artifact.Proof, []byte("proof"))
		began, jump := time.Now(), time.Duration(0)
		ex.Self.Now = func() time.Time {
			v.now = before.Add(time.Since(began) + jump)
			jump = 30 * 24 * time.Hour
			return v.now
		}
		go ex.Run(t.Context())
		synctest.Sleep(2 * time.Minute)
		if !v.has(witness) || !v.has(proof) {
			t.Error("a file is deleted while its job may be on its way")
		}
		if f.expiries == 0 || f.expiredAt.After(before) {
			t.Errorf("the load records expire at %v, a time that only this voter's clock has shown", f.expiredAt)
		}
		synctest.Sleep(time.Minute)
		if v.has(witness) {
			t.Error("a witness without a job stays for more than three minutes")
		}
	})
}

// A round must see each job before the state forgets it.
func TestRoundsFollowTheRetention(t *testing.T) {
	for keepProofs, want := range map[time.Duration]int{time.Second: 8, 2 * time.Minute: 4, 720 * time.Hour: 2} {
		synctest.Test(t, func(t *testing.T) {
			f := &follower{behind: errors.New("no leader")}
			ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute+time.Millisecond)
			defer cancel()
			newVoter(t, 0, keepProofs).expiry(f).Run(ctx)
			if f.rounds != want {
				t.Errorf("a retention of %v gives %d rounds in two minutes, want %d", keepProofs, f.rounds, want)
			}
		})
	}
}
