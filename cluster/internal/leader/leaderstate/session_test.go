package leaderstate

import (
	"io"
	"testing"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/internal/recording/timeline"
	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

func TestWelcomeComesFirst(t *testing.T) {
	r := newRig(t)
	r.submit("job")
	r.join("a")
	m := take[Send](r)
	if len(m) != 2 || m[1].Message.GetGrant() == nil {
		t.Fatalf("%v", m)
	}
	if d := one(t, m[0].Message.GetWelcome().GetDirectives()); d.Order != internalv1.Order_ORDER_IDLE || d.Fence != nil {
		t.Errorf("%v", d)
	}
}

func TestReplacedSessionIsNotHeard(t *testing.T) {
	r, old, g := running(t)
	a := r.join("a", resident(g))
	if d := one(t, one(t, sent(r, a, welcomes)).Directives); fenceOf(d.Fence) != fenceOf(g.Fence) || one(t, take[CloseSession](r)).Session != old {
		t.Errorf("%v", d)
	}
	r.say(old, heartbeatMessage(&internalv1.Heartbeat{}))
	r.Leave(old, io.EOF)
	none(t, told[scheduler.Heartbeat](r))
	none(t, told[scheduler.WorkerLost](r))
	r.Leave(a, io.EOF)
	one(t, told[scheduler.WorkerLost](r))
}

func TestOnlyTheHolderEndsALease(t *testing.T) {
	for name, meddle := range map[string]func(*rig, *internalv1.Grant){
		"drops it":   func(r *rig, g *internalv1.Grant) { r.say(r.join("b"), droppedMessage(g.Fence, false)) },
		"reports it": func(r *rig, g *internalv1.Grant) { r.hand(r.join("b"), proof(g, "garbage")) },
		"claims it": func(r *rig, g *internalv1.Grant) {
			claim := resident(g)
			claim.Device = "b/0"
			none(t, r.kept(r.join("b", claim)))
		},
	} {
		r, a, g := running(t)
		meddle(r, g)
		if _, proofs := r.RetainedCounts(); !r.reads("a", g) || proofs != 0 {
			t.Errorf("another worker %s: the holder reads %v, %d proofs are kept", name, r.reads("a", g), proofs)
		}
		r.release(a, g)
	}
}

func TestDroppedPart(t *testing.T) {
	r, a, g := running(t)
	r.perform(scheduler.Revoke{Worker: "a", Fence: fenceOf(g.Fence), IfUnstarted: true})
	r.say(a, droppedMessage(g.Fence, true))
	r.say(a, droppedMessage(&internalv1.Fence{Term: 1, Sequence: 99}, false))
	if !r.reads("a", g) {
		t.Error("a part that had started is not kept")
	}
	r.say(a, droppedMessage(g.Fence, false))
	if span := r.spans(g, timeline.Lease)[0]; span.Outcome != "given back unstarted" {
		t.Errorf("%v", span)
	}
}

// A lease passes its right to the witness only to the same job.
func TestFenceOfOneJobOpensNoOther(t *testing.T) {
	r, _, first := running(t)
	r.submit("other")
	r.elect()
	a := r.join("a")
	g := r.granted(a)
	other := fsm.JobID(first.Job)
	if other == fsm.JobID(g.Job) {
		other = fsm.JobIDOf([]byte("other"))
	}
	s, err := NewSession(idOf("a"), "a", helloMessage(hello("a", &internalv1.Resident{Job: other[:], Fence: g.Fence, Device: "a/0"})))
	if err != nil {
		t.Fatal(err)
	}
	r.sessions["a"] = s
	renewed := scheduler.Fence{Term: 2, Sequence: 50}
	r.perform(scheduler.Directive{Worker: "a", Fence: fenceOf(g.Fence), Order: scheduler.KeepComputing, Renewed: renewed})
	if r.AuthorizeWitnessRead("a", other, renewed) == nil {
		t.Error("the right has passed to another job")
	}
}

func TestDrainedWorkerGetsNoJob(t *testing.T) {
	r := newRig(t)
	a := r.join("a")
	r.commit(&fsm.Drain{NodeID: idOf("a"), Draining: true})
	r.submit("job")
	one(t, told[scheduler.Drain](r))
	none(t, sent(r, a, grants))

	r.elect()
	a = r.join("a")
	r.say(a, heartbeatMessage(&internalv1.Heartbeat{}))
	leaving := hello("b")
	leaving.Draining = true
	r.open("b", "b", leaving)
	r.wantState("job", scheduler.JobQueued)
	r.commit(&fsm.Drain{NodeID: idOf("a")})
	r.granted(a)
}

// The scheduler may decide about a worker whose session has just ended.
func TestNothingIsSentToAWorkerThatLeft(t *testing.T) {
	r, a, g := running(t)
	r.Leave(a, io.EOF)
	for _, action := range []scheduler.Action{
		scheduler.Grant{Worker: "a", Job: scheduler.JobID(g.Job), Fence: scheduler.Fence{Term: 1, Sequence: 50}},
		scheduler.Renew{Worker: "a"}, scheduler.Directive{Worker: "a"}, scheduler.Revoke{Worker: "a"}, scheduler.Discard{},
	} {
		r.perform(action)
	}
	r.commit(&fsm.RemoveMember{NodeID: idOf("a")})
	none(t, take[Effect](r))
}

func TestAccusedWorkerIsNamedByItsNode(t *testing.T) {
	r := newRig(t)
	r.join("guest") // the state does not have it yet
	for _, name := range []string{"guest", "b"} {
		r.perform(scheduler.QuarantineNode{Worker: scheduler.WorkerID(name)})
		if c, _ := proposal[*fsm.QuarantineNode](r); c.Node != idOf(name) {
			t.Errorf("%s: node %s", name, c.Node)
		}
	}
}

func TestTickIsDueWhenTheSchedulerAsks(t *testing.T) {
	r := newRig(t)
	r.config.HoldOff = 300 * time.Millisecond
	r.elect()
	r.submit("job")
	for _, want := range []time.Duration{200 * time.Millisecond, 100 * time.Millisecond, tickIntervalMax} {
		r.wait(100 * time.Millisecond)
		if _, tick := r.Effects(); tick != want {
			t.Errorf("a tick in %v, want %v", tick, want)
		}
	}
}

func TestCancelledPartOpensNoWitness(t *testing.T) {
	r, a, g := running(t)
	a.resident = map[scheduler.Fence]*part{fenceOf(g.Fence): {job: fsm.JobID(g.Job), worker: "a"}}
	r.perform(scheduler.Directive{Worker: "a", Fence: fenceOf(g.Fence), Order: scheduler.CancelStale})
	if r.reads("a", g) || r.AuthorizeWitnessRead("a", fsm.JobID(g.Job), scheduler.Fence{}) == nil {
		t.Error("the witness can still be read")
	}
}

func TestSchedulerLearnsWhoCanOnlyDialOut(t *testing.T) {
	r := newRig(t)
	r.cfg.OutboundOnly = func(id fsm.NodeID) bool { return id == idOf("a") }
	for _, name := range []string{"a", "b"} {
		r.join(name)
		if e := one(t, told[scheduler.WorkerJoined](r)); e.OutboundOnly != (name == "a") {
			t.Errorf("%+v", e)
		}
	}
}

func TestSchedulerLearnsTheRelayTime(t *testing.T) {
	r, h := newRig(t), hello("a")
	h.RelayNsPerByte = 2
	s := r.open("a", "a", h)
	if e := one(t, told[scheduler.WorkerJoined](r)); e.RelayTime != 2 {
		t.Errorf("%+v", e)
	}
	r.say(s, heartbeatMessage(&internalv1.Heartbeat{RelayNsPerByte: 3}))
	if e := one(t, told[scheduler.Heartbeat](r)); e.RelayTime != 3 {
		t.Errorf("%+v", e)
	}
}

func TestViewShowsSlowRatesOfConnectedWorkers(t *testing.T) {
	r, h := newRig(t), hello("a")
	h.Devices[0].Rates = map[string]float64{"slow": 5, "invalid": -1, "fast": 50e6}
	a := r.open("a", "a", h)
	if slow := a.slowRates["a/0"]; len(slow) != 1 || one(t, r.View().Devices).Rates["slow"] != 5 {
		t.Errorf("slow rates %v, shown %v", slow, r.View().Devices)
	}
	r.submit("job") // its lease keeps the device in the view
	r.Leave(a, io.EOF)
	if rate := one(t, r.View().Devices).Rates["slow"]; rate != claimedRateMin {
		t.Errorf("a rate of %g is shown", rate)
	}
}

// A worker that still hears the leader would obey a revocation, and discard its progress.
func TestExpiryOfALongPartEndsTheSession(t *testing.T) {
	r := newRig(t)
	s, job := r.join("a"), submission("t", "long")
	job.Cells = 1 << 33
	r.commit(job)
	g := r.granted(s)
	r.say(s, heartbeatMessage(&internalv1.Heartbeat{Devices: []*internalv1.DeviceState{{Name: g.Device, Running: g.Fence}}}))
	r.wait(r.config.Lease)
	none(t, sent(r, s, (*internalv1.LeaderMessage).GetRevoke))
	one(t, take[CloseSession](r))
	one(t, r.kept(r.join("a", resident(g))))
}

func TestReplacedLeaderCancelsNothing(t *testing.T) {
	r, _, g := running(t)
	part := resident(g)
	part.Fence = &internalv1.Fence{Term: r.number + 1, Sequence: 1}
	s := r.join("b", part)
	if none(t, sent(r, s, welcomes)); one(t, take[CloseSession](r)).Cause != errSuperseded {
		t.Error("the session ends for another reason")
	}
	r.wait(supersededTimeout) // It still leads, so the cluster was restored.
	none(t, r.kept(r.join("b", part)))
}
