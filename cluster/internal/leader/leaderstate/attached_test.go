package leaderstate

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

// attachedJob is a rig with worker a, and an attached job whose caller has not been seen.
func attachedJob(t *testing.T) (*rig, *Session, fsm.JobID) {
	r := newRig(t)
	a := r.join("a")
	r.submitRegistered(4, true)
	return r, a, one(t, r.state.LiveJobs()).ID
}

func TestAttachedJobIsGrantedForItsCaller(t *testing.T) {
	r, a, id := attachedJob(t)
	b := r.join("b")
	none(t, sent(r, a, grants))
	caller, node := idOf("caller"), idOf("a")
	r.CallerPresent(id, caller)
	send := one(t, take(r, func(e Send) bool { return e.Message.GetGrant() != nil }))
	g := send.Message.GetGrant()
	if send.InlineWitness || !g.Attached || g.Crew != nil || g.WitnessBytes != 1 || g.PeakBytes != 1 || !bytes.Equal(one(t, g.Feeders), caller[:]) {
		t.Errorf("grant %v, inline %v", g, send.InlineWitness)
	}
	if f := r.Feed(id); f.GetWorker() != "a" || !bytes.Equal(f.Node, node[:]) || f.Term != g.Fence.Term || f.Sequence != g.Fence.Sequence {
		t.Errorf("feed %v for fence %v", f, g.Fence)
	}
	waiting := []*internalv1.Fence{g.Fence}
	r.say(a, heartbeatMessage(&internalv1.Heartbeat{Devices: []*internalv1.DeviceState{{Name: g.Device, Waiting: waiting, Fed: waiting}}}))
	if f := r.Feed(id); f != nil {
		t.Errorf("the worker has the traces, but the job asks for feed %v", f)
	}

	// A lost worker means a second feed, which only the latest callers may send.
	for i := range feedersMax {
		r.CallerPresent(id, idOf(fmt.Sprint(i)))
	}
	r.commit(&fsm.RemoveMember{NodeID: node})
	if g := r.granted(b); len(g.Feeders) != feedersMax || bytes.Equal(g.Feeders[0], caller[:]) || r.Feed(id).GetWorker() != "b" {
		t.Errorf("second grant %v, feed %v", g, r.Feed(id))
	}
}

func TestNewLeaderKeepsTheFeed(t *testing.T) {
	for _, fed := range []bool{false, true} {
		r, a, id := attachedJob(t)
		r.CallerPresent(id, idOf("caller"))
		g := r.granted(a)
		r.elect()
		fence := one(t, r.kept(r.join("a", &internalv1.Resident{Job: g.Job, Fence: g.Fence, Device: g.Device, Fed: fed})))
		if f := r.Feed(id); fed != (f == nil) || !fed && (f.Term != fence.Term || f.Sequence != fence.Sequence) {
			t.Errorf("fed %v: feed %v for fence %v", fed, f, fence)
		}
	}
}

func TestAttachedJobFailsWithoutItsCallerAndIsRevived(t *testing.T) {
	r, _, id := attachedJob(t)
	job := r.replicatedJob(id)
	r.wait(time.Hour) // The time in which the leader is suspended does not count.
	for range 59 {
		r.wait(time.Second)
	}
	r.wait(time.Second - time.Millisecond)
	none(t, take[Propose](r))
	r.wait(time.Millisecond)
	c, _ := proposal[*fsm.FailJob](r)
	if r.commit(c); c.Code != fault.CodeCallerAbsent {
		t.Errorf("the job fails with %s", c.Code)
	}
	a := r.join("a")
	r.unheard(&fsm.SubmitJob{Tenant: "t", IdempotencyKey: "job", Statement: job.Statement, Demand: job.Demand})
	r.CallerPresent(id, idOf("caller"))
	r.granted(a)
}

func TestBadFeedFailsOnlyItsJob(t *testing.T) {
	r, a, id := attachedJob(t)
	r.CallerPresent(id, idOf("caller"))
	for _, code := range []fault.Code{fault.CodeFeedStalled, fault.CodeBadFeed} {
		none(t, take[Propose](r))
		report := ending(r.granted(a), internalv1.Outcome_OUTCOME_UNAVAILABLE)
		report.Code = string(code)
		r.hand(a, report)
	}
	if c, ok := one(t, take[Propose](r)).Command.(*fsm.FailJob); !ok || c.Code != fault.CodeBadFeed {
		t.Errorf("proposed %+v", c)
	}
	r.submit("next")
	r.granted(a)
}

func TestRefusedLeakIsAnInvalidWitness(t *testing.T) {
	r, a, id := attachedJob(t)
	r.CallerPresent(id, idOf("caller"))
	report := ending(r.granted(a), internalv1.Outcome_OUTCOME_UNAVAILABLE)
	report.Code, report.Reason = string(fault.CodeBadFeed), scheduler.ReasonLeak+"revealed-bus"
	r.hand(a, report)
	c, ok := one(t, take[Propose](r)).Command.(*fsm.FailJob)
	if !ok || c.Code != fault.CodeInvalidWitness || !strings.Contains(c.Reason, "a/0: revealed-bus") {
		t.Errorf("proposed %+v", c)
	}
}
