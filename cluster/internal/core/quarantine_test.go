package core

import (
	"testing"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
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
