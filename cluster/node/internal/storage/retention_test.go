package storage

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"testing"
	"time"

	"rpp-node/cluster/state/fsm"
	"rpp-node/store"
	"rpp-node/store/artifact"
)

// voter is a store, a state and a clock.
type voter struct {
	t             *testing.T
	now           time.Time
	store         *artifact.Store
	state         *fsm.State
	collector     Retention
	keepWitnesses time.Duration
}

func newVoter(t *testing.T, keepWitnesses, keepProofs time.Duration) *voter {
	v := &voter{t: t, now: time.Unix(1_800_000_000, 0), state: fsm.New("test"), keepWitnesses: keepWitnesses}
	db, err := store.Open(store.Options{Dir: t.TempDir()})
	v.must(err)
	t.Cleanup(func() { v.must(db.Close()) })
	sealer, err := artifact.NewSealer(make([]byte, artifact.StoreKeyBytes))
	v.must(err)
	v.store, err = artifact.New(db, artifact.Options{QuotaBytes: 1 << 30, Now: func() time.Time { return v.now }, Rand: rand.Reader, Sealer: sealer})
	v.must(err)
	config := v.state.Configuration()
	config.RetentionMS = keepProofs.Milliseconds()
	v.apply(&fsm.Configure{Configuration: config})
	return v
}

func (v *voter) must(err error) {
	v.t.Helper()
	if err != nil {
		v.t.Fatal(err)
	}
}

func (v *voter) apply(c fsm.Command) {
	v.t.Helper()
	c.CommandHeader().NowMS = v.now.UnixMilli()
	v.must(fsm.Apply(v.state, v.state.AppliedIndex()+1, c).Err)
}

func (v *voter) put(kind artifact.Kind, b []byte) artifact.Digest {
	v.t.Helper()
	d, err := v.store.Put(kind, b)
	v.must(err)
	return d
}

func (v *voter) submit(key string) artifact.Digest {
	d := v.put(artifact.Witness, []byte(key))
	v.apply(&fsm.SubmitJob{Tenant: "t", IdempotencyKey: key, Statement: fsm.Statement{
		Spec: []byte(key), VariantID: fsm.VariantID{Family: "f", Variant: "v", Profile: "p", Hash: "h"}, WitnessDigest: fsm.Digest(d), WitnessBytes: uint64(len(key)),
	}})
	return d
}

func (v *voter) collect() int {
	done, err := v.collector.Collect(v.t.Context(), Round{
		Store: v.store, View: func(read func(*fsm.State)) { read(v.state) }, KeepWitnesses: v.keepWitnesses, Now: v.now,
	})
	v.must(err)
	return done.DeletedCount
}

// lifetime runs rounds until an artifact is deleted or the limit is reached, and returns the time
// that has passed.
func (v *voter) lifetime(d artifact.Digest, limit time.Duration) time.Duration {
	for began := v.now; ; {
		v.now = v.now.Add(roundPause(time.Duration(v.state.Configuration().RetentionMS) * time.Millisecond))
		v.apply(&fsm.Expire{})
		v.collect()
		stored, err := v.store.Has(d)
		v.must(err)
		if !stored || v.now.Sub(began) >= limit {
			return v.now.Sub(began)
		}
	}
}

func TestWitnessIsKeptAfterItsJobEnds(t *testing.T) {
	for _, c := range []struct{ keepWitnesses, keepProofs, waits time.Duration }{
		{0, time.Minute, 0},
		{time.Second, 720 * time.Hour, 0},
		{10 * time.Minute, 720 * time.Hour, 2 * time.Hour},
		{3 * time.Hour, time.Minute, 2 * time.Hour}, // the state forgets the job first
	} {
		v := newVoter(t, c.keepWitnesses, c.keepProofs)
		witness := v.submit("job")
		if c.waits > 0 && v.lifetime(witness, c.waits) < c.waits {
			t.Fatalf("%+v: the witness of a live job was deleted", c)
		}
		v.apply(&fsm.CancelJob{Tenant: "t", IdempotencyKey: "job"})
		if got := v.lifetime(witness, 5*time.Hour); got < c.keepWitnesses || got > c.keepWitnesses+settle {
			t.Errorf("%+v: the witness stayed for %s", c, got)
		}
	}
}

func TestWitnessOfADeletedJobIsNotKept(t *testing.T) {
	v := newVoter(t, 3*time.Hour, 720*time.Hour)
	fsm.SetVoters(v.state, v.state.AppliedIndex(), []fsm.NodeID{{1}})
	v.apply(&fsm.Finalise{Version: fsm.TenantsVersion})
	v.apply(&fsm.PutKey{VariantID: fsm.VariantID{Family: "f", Variant: "v", Profile: "p", Hash: "h"}, Build: "build"})
	deleted, kept := v.submit("deleted"), v.submit("kept")
	v.apply(&fsm.CancelTenantJobs{Tenant: "t"})
	v.lifetime(deleted, 10*time.Minute)
	v.apply(&fsm.DeleteJobs{Tenant: "t", Jobs: []fsm.JobID{fsm.JobIDOf([]byte("deleted"))}})
	if got := v.lifetime(deleted, time.Hour); got > settle {
		t.Errorf("the witness stayed for %s", got)
	}
	if got := v.lifetime(kept, time.Hour); got < time.Hour {
		t.Errorf("the other witness stayed for only %s", got)
	}
}

func TestProofOrCircuitWithoutAJobIsKeptForAnHour(t *testing.T) {
	for kind, keepWitnesses := range map[artifact.Kind]time.Duration{artifact.Witness: 0, artifact.Proof: 240 * time.Hour} {
		v := newVoter(t, keepWitnesses, time.Hour)
		d := v.put(kind, []byte("bytes"))
		if kind == artifact.Witness { // The pieces of a circuit are stored like this.
			v.must(v.store.SetCharge(artifact.Charge{Digest: d, Owner: "t", Purpose: uint8(fsm.CircuitArtifact)}))
		}
		if got := v.lifetime(d, 2*time.Hour); got < time.Hour || got > time.Hour+pauseMax {
			t.Errorf("a %s stayed for %s", kind, got)
		}
	}
}

func TestOneRoundDeletesEverythingUnlessHeld(t *testing.T) {
	v := newVoter(t, time.Hour, time.Hour)
	const count = artifact.MaxPlanItems + 100
	for i := range count {
		size := 1
		if i%100 == 0 {
			size = 70 << 10 // large enough for a file of its own
		}
		v.put(artifact.Proof, fmt.Append(bytes.Repeat([]byte{1}, size), i))
	}
	v.now = v.now.Add(2 * time.Hour)
	v.collector.Hold(v.now)
	if n := v.collect(); n != 0 {
		t.Errorf("%d artifacts were deleted during a hold", n)
	}
	v.now = v.now.Add(holdTime)
	if n := v.collect(); n != count {
		t.Errorf("one round deleted %d of %d artifacts", n, count)
	}
}

func TestWitnessFromTheFutureIsDeletedInTime(t *testing.T) {
	v := newVoter(t, 2*time.Hour, 720*time.Hour)
	present := v.now
	v.now = present.Add(400 * 24 * time.Hour)
	v.apply(&fsm.Expire{})
	witness := v.submit("job")
	v.apply(&fsm.CancelJob{Tenant: "t", IdempotencyKey: "job"})
	v.collect()
	v.now = present
	if got := v.lifetime(witness, 5*time.Hour); got < 2*time.Hour || got > 2*time.Hour+2*pauseMax {
		t.Errorf("the witness stayed for %s", got)
	}
}
