package leaderstate

import (
	"io"
	"testing"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

func TestLeaseOpensOnlyItsOwnWitness(t *testing.T) {
	r, _, g := running(t)
	other, job, fence := r.submit("other"), fsm.JobID(g.Job), fenceOf(g.Fence)
	if !r.reads("a", g) {
		t.Error("the holder is refused")
	}
	wantCode(t, "another live job", r.AuthorizeWitnessRead("a", other, fence), fault.CodeNoLease)
	wantCode(t, "another worker", r.AuthorizeWitnessRead("b", job, fence), fault.CodeNoLease)
	wantCode(t, "another fence", r.AuthorizeWitnessRead("a", job, scheduler.Fence{Term: 1, Sequence: 99}), fault.CodeNoLease)
}

func TestWitnessClosesWithTheLease(t *testing.T) {
	quarantine := &fsm.QuarantineNode{Node: idOf("a")}
	for name, end := range map[string]func(*rig, *Session, *internalv1.Grant){
		"expired":     func(r *rig, _ *Session, _ *internalv1.Grant) { r.wait(time.Minute) },
		"cancelled":   func(r *rig, _ *Session, _ *internalv1.Grant) { r.commit(cancellation("job")) },
		"quarantined": func(r *rig, _ *Session, _ *internalv1.Grant) { r.commit(quarantine) },
		"removed":     func(r *rig, _ *Session, _ *internalv1.Grant) { r.commit(&fsm.RemoveMember{NodeID: idOf("a")}) },
		"reported":    func(r *rig, s *Session, g *internalv1.Grant) { r.hand(s, proof(g, "proof")) },
		"given back":  func(r *rig, s *Session, g *internalv1.Grant) { r.say(s, droppedMessage(g.Fence, false)) },
		"withdrawn":   func(r *rig, s *Session, g *internalv1.Grant) { r.WithdrawGrant(s, g, io.EOF) },
		"quarantined while disconnected": func(r *rig, s *Session, _ *internalv1.Grant) {
			r.Leave(s, io.EOF)
			r.commit(quarantine)
		},
	} {
		r, a, g := running(t)
		if end(r, a, g); r.reads("a", g) {
			t.Errorf("%s: the former holder may read the witness", name)
		}
	}
}

func TestRenewedLeaseKeepsItsWitness(t *testing.T) {
	r, _, g := running(t)
	renewed := one(t, r.kept(r.join("a", resident(g))))
	if r.reads("a", g) {
		t.Error("the former fence opens the witness")
	}
	if g.Fence = renewed; !r.reads("a", g) {
		t.Error("the renewed fence does not open the witness")
	}
	if n := len(r.Timeline(fsm.JobID(g.Job)).Spans); n != 2 {
		t.Errorf("%d spans, want the wait and one lease", n)
	}
}

// A new leader has only the worker's word for an adopted part, however often the worker reconnects.
func TestAdoptedPartOpensNoWitness(t *testing.T) {
	r, _, g := running(t)
	r.elect()
	var a *Session
	for range 3 {
		a = r.join("a", resident(g))
		if g.Fence = one(t, r.kept(a)); r.reads("a", g) {
			t.Fatal("an adopted part opens the witness")
		}
	}
	r.release(a, g)
}

func TestWorkerCannotPickJobs(t *testing.T) {
	for name, c := range map[string]struct {
		worker string
		term   uint64
		after  time.Duration
	}{
		"under a fence that this term has not issued": {"b", 2, 0},
		"as a new member": {"new", 1, 0},
		"long after the first worker has reconnected": {"b", 1, time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			job := r.submit("job")
			r.elect()
			r.enrol("new", "new")
			first := hello("c")
			first.Draining = true // The job therefore stays in the queue.
			r.open("c", "c", first)
			r.wait(c.after)
			claim := &internalv1.Resident{Job: job[:], Fence: &internalv1.Fence{Term: c.term, Sequence: 9}, Device: c.worker + "/0", Started: true}
			none(t, r.kept(r.join(c.worker, claim)))
		})
	}
}

// A leader that no worker could reach has had no chance to learn of the running proofs.
func TestFirstWorkerKeepsItsJobLongAfterTheElection(t *testing.T) {
	r, _, g := running(t)
	r.elect()
	r.wait(time.Minute)
	one(t, r.kept(r.join("a", resident(g))))
}

func TestNameOfARemovedWorkerPassesNothingOn(t *testing.T) {
	for _, heard := range []bool{true, false} {
		r, old, g := running(t)
		r.deaf = !heard
		r.commit(&fsm.RemoveMember{NodeID: idOf("a")})
		r.enrol("a", "successor")
		a := r.open("a", "successor", hello("a", resident(g)))
		none(t, r.kept(a))
		if c := one(t, take[CloseSession](r)); c.Session != old || c.Cause != errRemoved || r.reads("a", g) {
			t.Errorf("closed %v; the former lease opens the witness: %v", c, r.reads("a", g))
		}
		r.StateChanged(fsm.Event{Kind: fsm.MembersChanged})
		if back := r.join("a"); one(t, take[CloseSession](r)).Session != back || !r.reads("a", r.granted(a)) {
			t.Error("the removed worker has displaced its successor")
		}
	}
}

func TestOnlyTheOwnerOfANameHasASession(t *testing.T) {
	r := newRig(t)
	r.commit(&fsm.RemoveMember{NodeID: idOf("b")})
	for _, s := range []*Session{r.open("a", "stranger", hello("a")), r.join("b")} {
		one(t, take(r, func(c CloseSession) bool { return c.Session == s }))
	}
	if n := len(r.View().Workers); n != 0 {
		t.Errorf("%d workers are connected", n)
	}
}

func TestJobFailsThatNoWorkerCanTake(t *testing.T) {
	r := newRig(t)
	r.config.DeviceWait = time.Minute
	r.elect()
	r.wait(time.Hour)
	if err := r.Admit(submission("t", "job"), false); err != nil {
		t.Fatal(err)
	}
	r.submit("job")
	if v := r.View(); v.Queued != 1 || v.Classes[0].Queued != 1 || v.Reserved != 0 {
		t.Errorf("the queue: %+v", v)
	}
	r.wait(time.Hour) // The time in which the leader is suspended does not count.
	for range 59 {
		r.wait(time.Second)
	}
	none(t, take[Propose](r))
	r.wait(time.Second)
	if c, _ := proposal[*fsm.FailJob](r); c.Code != fault.CodeNoDevice {
		t.Errorf("fails with %s", c.Code)
	}
}
