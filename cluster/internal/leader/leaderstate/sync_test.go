package leaderstate

import (
	"log/slog"
	"strings"
	"testing"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/leader/majority"
	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

func freezing() fsm.Command { return &fsm.FreezeFamily{Family: variant.Family, Reason: "in doubt"} }

func TestFrozenFamilyBeginsNothing(t *testing.T) {
	r, a, g := running(t)
	r.submit("waiting")
	r.commit(freezing())
	for _, name := range []string{"job", "waiting"} {
		r.StateChanged(fsm.Event{Kind: fsm.JobChanged, Job: fsm.JobIDOf([]byte(name))})
	}
	if r.wantState("waiting", 0); !r.reads("a", g) {
		t.Error("the job that was under way has lost its lease")
	}
	b := r.join("b")
	r.hand(a, ending(g, internalv1.Outcome_OUTCOME_UNAVAILABLE))
	none(t, sent(r, b, grants))
	none(t, take[StoreTimeline](r))
	r.wantState("job", 0)
	r.commit(&fsm.UnfreezeFamily{Family: variant.Family})
	r.granted(b)
}

func TestFreezeIsNoticedByItself(t *testing.T) {
	r := newRig(t)
	r.submit("job")
	r.commit(freezing())
	r.wantState("job", 0)
}

// A job of a frozen family gets a further lease only while a device still proves it.
func TestFrozenJobIsOnlyHedged(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*part)
		grants int
	}{
		"it runs":            {func(*part) {}, 1},
		"it is reported":     {func(p *part) { p.reported = true }, 0},
		"only a helper":      {func(p *part) { p.group = &internalv1.Crew{Seat: 1} }, 0},
		"another job's part": {func(p *part) { p.job = fsm.JobID{1} }, 0},
	} {
		r, _, g := running(t)
		b := r.join("b")
		r.commit(freezing())
		c.change(r.parts[fenceOf(g.Fence)])
		r.perform(scheduler.Grant{Job: scheduler.JobID(g.Job), Worker: "b", Device: "b/0", Fence: scheduler.Fence{Term: 1, Sequence: 50}})
		if n := len(sent(r, b, grants)); n != c.grants {
			t.Errorf("%s: %d grants", name, n)
		}
	}
}

func TestGrantOfAForgottenJobIsWithdrawn(t *testing.T) {
	r := newRig(t)
	a := r.join("a")
	r.perform(scheduler.Grant{Worker: "a", Device: "a/0", Fence: scheduler.Fence{Term: 1, Sequence: 50}})
	none(t, sent(r, a, grants))
	if e := one(t, told[scheduler.Report](r)); e.Code != string(fault.CodeNoJob) || r.CheckInvariants() != nil {
		t.Errorf("%+v; %v", e, r.CheckInvariants())
	}
}

func TestEndOfAJob(t *testing.T) {
	job := fsm.JobIDOf([]byte("job"))
	for name, c := range map[string]struct {
		end                        func(*rig)
		cancelled, storedTimelines int
	}{
		"cancelled": {func(r *rig) { r.commit(cancellation("job")) }, 1, 1},
		"failed":    {func(r *rig) { r.commit(&fsm.FailJob{Job: job, Code: fault.CodeAttempts}) }, 0, 1},
		"forgotten": {func(r *rig) { r.state = fsm.New("c"); r.StateChanged(fsm.Event{Kind: fsm.JobChanged, Job: job}) }, 0, 0},
		"missed":    {func(r *rig) { r.unheard(cancellation("job")); r.StateChanged(fsm.Event{Kind: fsm.Resync}) }, 1, 1},
	} {
		t.Run(name, func(t *testing.T) {
			r, _, _ := assembling(t)
			c.end(r)
			finished := told[scheduler.JobFinished](r)
			if n := len(told[scheduler.JobCancelled](r)); n != c.cancelled || len(finished) != 1-n || n == 0 && finished[0].Released {
				t.Errorf("%d times cancelled, finished: %v", n, finished)
			}
			if n := len(take[StoreTimeline](r)); n != c.storedTimelines {
				t.Errorf("%d timelines are stored", n)
			}
			r.wantObserved("span release", 0)
			r.wantState("job", 0)
		})
	}
}

func TestEndOfAJobLeavesOthersAlone(t *testing.T) {
	r, a, g := running(t)
	b := r.join("b")
	r.submit("other")
	r.hand(b, proof(r.granted(b), "proof"))
	r.submit("third")
	third := r.granted(b)
	r.commit(cancellation("job"))
	none(t, append(sent(r, a, takens), sent(r, b, takens)...))
	if parts, _ := r.RetainedCounts(); parts != 2 || r.reads("a", g) || !r.reads("b", third) {
		t.Errorf("%d parts are kept", parts)
	}
}

// An earlier leader's proposal may release a job of which this leader has no proof.
func TestReleaseByAnEarlierLeader(t *testing.T) {
	r, _, questions := assembling(t)
	r.sign(questions[0])
	r.sign(questions[1])
	c, _ := proposal[*fsm.ReleaseJob](r)
	r.elect()
	r.commit(c)
	none(t, take[StoreTimeline](r))
	r.wantState("job", 0)
}

func TestRevivedJobBeginsAgain(t *testing.T) {
	r, _, g := running(t)
	r.commit(submission("other", "job"))
	r.StateChanged(fsm.Event{Kind: fsm.Resync})
	if one(t, told[scheduler.JobAccepted](r)); !r.reads("a", g) {
		t.Error("a further subscription has ended the lease")
	}
	r.unheard(&fsm.FailJob{Job: fsm.JobID(g.Job), Code: fault.CodeAttempts})
	r.submit("job")
	if e := one(t, told[scheduler.JobAccepted](r)); e.Job.Revived != 1 || r.reads("a", g) {
		t.Errorf("%+v", e)
	}
}

// The scheduler quarantines a spec for one tenant. Its job goes on for another.
func TestSpecQuarantineSparesOtherTenants(t *testing.T) {
	job := fsm.JobIDOf([]byte("job"))
	for name, c := range map[string]struct {
		before, after func(*rig)
		accepted      int
	}{
		"another tenant wants it": {func(r *rig) { r.commit(submission("other", "job")) }, nil, 1},
		"nobody else wants it":    {nil, nil, 0},
		"its end is not heard of yet": {func(r *rig) { r.commit(submission("other", "job")) }, func(r *rig) {
			r.unheard(&fsm.CancelJob{Tenant: "other", IdempotencyKey: "job"})
		}, 0},
		"it was revived": {func(r *rig) { r.commit(submission("other", "job")) }, func(r *rig) {
			r.unheard(&fsm.CancelJob{Tenant: "other", IdempotencyKey: "job"})
			r.unheard(submission("other", "job"))
		}, 0},
		"it is forgotten": {nil, func(r *rig) { r.state = fsm.New("c") }, 0},
	} {
		r, _, _ := running(t)
		r.scheduler.Step(r.clock, scheduler.SpecQuarantined{Tenant: "t", Spec: job}) // it has ended the job
		p := Propose{Command: &fsm.QuarantineSpec{Tenant: "t", Spec: fsm.Digest(job)}}
		for _, happen := range []func(*rig){c.before, func(r *rig) { r.unheard(p.Command) }, c.after} {
			if happen != nil {
				happen(r)
			}
		}
		told[scheduler.JobAccepted](r)
		r.ProposeDone(p, nil)
		r.ProposeDone(p, nil)
		none(t, take[Propose](r))
		if n := len(told[scheduler.JobAccepted](r)); n != c.accepted {
			t.Errorf("%s: the job begins again %d times", name, n)
		}
	}
}

func TestRefusedCommands(t *testing.T) {
	r, _, questions := assembling(t)
	r.sign(questions[0])
	r.sign(questions[1])
	c, _ := proposal[*fsm.ReleaseJob](r)
	for _, other := range []fsm.Command{&fsm.FailJob{}, &fsm.ReleaseJob{}, &fsm.ReleaseJob{Job: c.Job}} {
		r.ProposeDone(Propose{Command: other}, fault.New(fault.CodeFinal, "refused"))
	}
	r.propose(&fsm.FailJob{Reason: strings.Repeat("too long", 1<<10)})
	r.wait(releaseRetryDelay)
	none(t, take[Propose](r))
	r.ProposeDone(Propose{Command: &fsm.QuarantineSpec{Spec: fsm.Digest(c.Job)}}, fault.New(fault.CodeTooBig, "the list is full"))
	if f, _ := proposal[*fsm.FailJob](r); f.Job != c.Job || f.Code != fault.CodeQuarantined {
		t.Errorf("%+v", f)
	}
}

func TestTermNeedsNoObserverAndNoSeams(t *testing.T) {
	r := newRig(t)
	wrapped := 0
	for _, seams := range []Seams{{}, {Gather: func(g *majority.Gather) Gather { wrapped++; return g }}} {
		r.Term = New(Config{
			Now: func() time.Time { return r.clock }, Log: slog.New(slog.DiscardHandler), State: viewer{r},
			Voters: func() []fsm.NodeID { return r.voters }, Scheduler: r.config, Seams: seams,
		}, r.number+1)
		a := r.join("a")
		r.submit(string(rune(r.number)))
		r.release(a, r.granted(a))
	}
	if wrapped != 1 {
		t.Errorf("the seam was used %d times", wrapped)
	}
}

func TestCheckFindsLeaks(t *testing.T) {
	for name, leak := range map[string]func(*rig){
		"a proof of no job":  func(r *rig) { r.keepProof(fsm.JobID{1}, &receivedProof{}) },
		"too many proofs":    func(r *rig) { r.receivedProofs[r.submit("job")] = make([]*receivedProof, receivedProofsMax+1) },
		"an audit of no job": func(r *rig) { r.audits[fsm.JobID{1}] = &audit{} },
		"a part of no job":   func(r *rig) { r.parts[scheduler.Fence{}] = &part{} },
	} {
		r := newRig(t)
		if leak(r); r.CheckInvariants() == nil {
			t.Errorf("%s is not found", name)
		}
	}
	if r, _, _ := running(t); r.CheckInvariants() != nil {
		t.Error(r.CheckInvariants())
	}
}

// A job may end for the term while the scheduler's decisions about it are still being carried out.
func TestJobThatTheTermHasLetGo(t *testing.T) {
	r, a, g := running(t)
	job := fsm.JobID(g.Job)
	delete(r.acceptIndexes, job)
	delete(r.timelines, job)
	if r.hasStarted(job) {
		t.Error("the job is under way")
	}
	r.perform(scheduler.Grant{Job: scheduler.JobID(job), Worker: "b", Fence: scheduler.Fence{Term: 1, Sequence: 50}, First: true})
	r.hand(a, proof(g, "proof"))
	r.wantProofs(0)
	none(t, take[RequestReceipt](r))
}

func TestFrozenJobStoresNoTimeline(t *testing.T) {
	r, a, g := running(t)
	r.hand(a, ending(g, internalv1.Outcome_OUTCOME_UNAVAILABLE))
	r.commit(freezing())
	r.wantState("job", 0)
	none(t, take[StoreTimeline](r))
}
