package leaderstate

import (
	"testing"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

// Quarantine holds for the leader that hears of it and for every later one, until it is lifted.
func TestQuarantinedWorkerGetsNoJob(t *testing.T) {
	for name, c := range map[string]struct {
		ban  fsm.Command
		lift *fsm.LiftQuarantine
	}{
		"device": {&fsm.QuarantineDevice{Device: "a/0", Node: idOf("a")}, &fsm.LiftQuarantine{Kind: fsm.QuarantinedDevice, Subject: "a/0"}},
		"node":   {&fsm.QuarantineNode{Node: idOf("a")}, &fsm.LiftQuarantine{Kind: fsm.QuarantinedNode, Subject: idOf("a").String()}},
	} {
		t.Run(name, func(t *testing.T) {
			r, a, _ := running(t)
			r.commit(c.ban)
			one(t, sent(r, a, revokes))
			r.wantState("job", scheduler.JobQueued)
			r.elect()
			a = r.join("a")
			r.commit(&fsm.QuarantineDevice{Device: "c/0", Node: idOf("c")}) // another entry comes and goes
			r.commit(&fsm.LiftQuarantine{Kind: fsm.QuarantinedDevice, Subject: "c/0"})
			none(t, sent(r, a, grants))
			r.commit(c.lift)
			r.granted(a)
		})
	}
}

func TestNodeQuarantineEndsWithItsNode(t *testing.T) {
	r := newRig(t)
	r.commit(&fsm.QuarantineNode{Node: idOf("a")})
	r.commit(&fsm.RemoveMember{NodeID: idOf("a")})
	r.enrol("a", "successor")
	r.submit("job")
	r.granted(r.open("a", "successor", hello("a")))
}

func TestQuarantineRefusesSubmissions(t *testing.T) {
	job := fsm.JobIDOf([]byte("job"))
	for code, c := range map[fault.Code]struct {
		ban  fsm.Command
		lift *fsm.LiftQuarantine
	}{
		fault.CodeQuarantined:  {&fsm.QuarantineSpec{Tenant: "t", Spec: fsm.Digest(job)}, &fsm.LiftQuarantine{Kind: fsm.QuarantinedSpec, Subject: job.String(), Tenant: "t"}},
		fault.CodeIntakeClosed: {&fsm.CloseIntake{Tenant: "t", UntilMS: 1_700_000_060_000}, &fsm.LiftQuarantine{Kind: fsm.ClosedTenant, Subject: "t"}},
	} {
		r := newRig(t)
		r.commit(c.ban)
		wantCode(t, "this leader", r.Admit(submission("t", "job"), false), code)
		r.elect()
		wantCode(t, "the next leader", r.Admit(submission("t", "job"), false), code)
		if err := r.Admit(submission("other", "job"), false); err != nil {
			t.Errorf("another tenant: %v", err)
		}
		r.commit(c.lift)
		if err := r.Admit(submission("t", "job"), false); err != nil {
			t.Errorf("lifted: %v", err)
		}
	}
}

func TestWrongResultQuarantinesTheDevice(t *testing.T) {
	for _, code := range []fault.Code{fault.CodeWrongResult, fault.CodeInternal} {
		r, a, g := running(t)
		report := ending(g, internalv1.Outcome_OUTCOME_UNAVAILABLE)
		report.Code = string(code)
		r.hand(a, report)
		if code != fault.CodeWrongResult {
			none(t, take[Propose](r))
		} else if c, _ := proposal[*fsm.QuarantineDevice](r); c.Device != "a/0" || c.Node != idOf("a") {
			t.Errorf("quarantines %+v", c)
		}
	}
}

// The scheduler hears of each entry once, and of its end once, also among entries that are alike.
func TestQuarantineListIsFollowed(t *testing.T) {
	r := newRig(t)
	spec := fsm.Digest{1}
	r.commit(&fsm.QuarantineSpec{Tenant: "t", Spec: spec})
	r.commit(&fsm.QuarantineSpec{Tenant: "other", Spec: spec})
	r.commit(&fsm.QuarantineSpec{Tenant: "t", Spec: fsm.Digest{2}})
	r.commit(&fsm.QuarantineNode{Node: idOf("b")})
	r.commit(&fsm.QuarantineDevice{Device: "a/0", Node: idOf("a")})
	r.commit(&fsm.CloseIntake{Tenant: "a/0", UntilMS: r.clock.UnixMilli() + 1000})
	r.commit(&fsm.CloseIntake{Tenant: "a/0", UntilMS: r.clock.UnixMilli() + 2000}) // replaces the entry
	if specs, closed := told[scheduler.SpecQuarantined](r), told[scheduler.IntakeClosed](r); len(specs) != 3 || len(closed) != 2 {
		t.Errorf("specs %v, intakes %v", specs, closed)
	}
	if e := one(t, told[scheduler.WorkerQuarantined](r)); e.Worker != "b" {
		t.Errorf("%+v", e)
	}
	r.commit(&fsm.LiftQuarantine{Kind: fsm.QuarantinedSpec, Subject: spec.String(), Tenant: "t"})
	one(t, told[scheduler.SpecLifted](r))
	r.commit(&fsm.LiftQuarantine{Kind: fsm.QuarantinedDevice, Subject: "a/0"})
	one(t, told[scheduler.DeviceLifted](r))

	invalid := fsm.Quarantine{Kind: fsm.QuarantinedSpec, Subject: spec.String() + "x"}
	r.steps = nil
	r.applyQuarantine(invalid)
	r.liftQuarantine(invalid)
	none(t, r.steps)
}

// Only a witness that comes or goes makes the leader read all jobs again.
func TestQuarantinedWitnessRereadsTheJobs(t *testing.T) {
	r := newRig(t)
	for i, c := range []struct {
		change  fsm.Command
		rereads bool
	}{
		{&fsm.QuarantineWitness{Witness: fsm.Digest{2}}, true},
		{&fsm.QuarantineWitness{Witness: fsm.Digest{3}}, true},
		{&fsm.QuarantineWitness{Witness: fsm.Digest{1}}, true},
		{&fsm.QuarantineDevice{Device: "a/0"}, false},
		{&fsm.LiftQuarantine{Kind: fsm.QuarantinedDevice, Subject: "a/0"}, false},
		{&fsm.PutKey{VariantID: fsm.VariantID{Family: "state", Variant: "v", Profile: "production", Hash: "poseidon2"}, Build: "build"}, false},
		{&fsm.QuarantineWitness{Witness: fsm.Digest{1}, Lift: true}, true},
	} {
		r.unheard(submission("t", string(rune('a'+i))))
		r.commit(c.change)
		if rereads := told[scheduler.JobAccepted](r) != nil; rereads != c.rereads {
			t.Errorf("%+v: jobs are read again: %v", c.change, rereads)
		}
	}
}

func TestOperatorQuarantinesASpecForOneTenant(t *testing.T) {
	r, a, g := running(t)
	r.commit(submission("other", "job"))
	r.unheard(&fsm.QuarantineSpec{Tenant: "t", Spec: fsm.Digest(g.Job)})
	r.StateChanged(fsm.Event{Kind: fsm.QuarantineChanged})
	none(t, take[Propose](r))
	r.say(a, droppedMessage(g.Fence, true))
	r.granted(a)
	r.elect()
	if e := one(t, told[scheduler.JobAccepted](r)); e.Job.Tenant != "other" {
		t.Errorf("the next leader counts the job for %q", e.Job.Tenant)
	}

	r, _, g = running(t)
	r.commit(&fsm.QuarantineSpec{Tenant: "other", Spec: fsm.Digest(g.Job)})
	if !r.reads("a", g) {
		t.Error("the quarantine for another tenant has ended the lease")
	}
	r.commit(&fsm.QuarantineSpec{Tenant: "t", Spec: fsm.Digest(g.Job)})
	one(t, take[StoreTimeline](r)) // nobody else wants it: it ends as usual
	r.wantState("job", 0)

	r, _, g = running(t)
	r.state = fsm.New("c") // the job is forgotten, and the term has not heard of that yet
	r.commit(&fsm.QuarantineSpec{Tenant: "t", Spec: fsm.Digest(g.Job)})
	r.wantState("job", scheduler.JobEnded)
}

// A wrong GPU is quarantined by its UUID, but only once no leader of an earlier release can follow.
func TestWrongGPUIsQuarantinedByItsUUID(t *testing.T) {
	const uuid = "GPU-0123abcd-0000-1111-2222-333344445555"
	for finalised, subject := range map[bool]string{false: "a/0", true: "a/" + uuid} {
		r, h := newRig(t), hello("a")
		if finalised {
			for _, v := range r.voters {
				r.commit(&fsm.AnnounceVersion{NodeID: v, CommandVersion: fsm.CommandVersion})
			}
			r.commit(&fsm.Finalise{Version: fsm.CommandVersion})
		}
		h.Devices[0].Kind, h.Devices[0].Uuid = "cuda:0", uuid
		a := r.open("a", "a", h)
		r.submit("job")
		report := ending(r.granted(a), internalv1.Outcome_OUTCOME_UNAVAILABLE)
		report.Code = string(fault.CodeWrongResult)
		r.hand(a, report)
		c, _ := proposal[*fsm.QuarantineDevice](r)
		if c.Device != subject {
			t.Fatalf("finalised %v: the subject is %q, want %q", finalised, c.Device, subject)
		}
		r.commit(c)
		a = r.open("a", "a", h)
		r.wait(time.Second)
		none(t, sent(r, a, grants))
		r.commit(&fsm.LiftQuarantine{Kind: fsm.QuarantinedDevice, Subject: subject})
		r.granted(a)

		h.Devices[0].Uuid = "1"
		_, err := NewSession(idOf("a"), "a", helloMessage(h))
		wantCode(t, "a UUID that looks like the number of a device", err, fault.CodeField)
	}
}
