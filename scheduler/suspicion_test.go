package scheduler

import (
	"slices"
	"strings"
	"testing"
	"time"
)

func hiding(e JobAccepted) JobAccepted {
	e.Job.Hides = true
	return e
}

// failCheck lets the coordinator of a group report a failed check, and its helpers send their journals.
func (l *live) failCheck(members []Grant) (grants []Grant) {
	for i, g := range members {
		r := reportOf(g, Helped)
		if i == 0 {
			r.Outcome, r.InvalidProof = Crashed, true
		}
		l.workers[g.Worker].drop(g.Fence)
		grants = append(grants, l.step(r)...)
	}
	return grants
}

func (l *live) wantSuspects(want ...WorkerID) {
	l.t.Helper()
	if got := l.jobs[JobID{1}].Suspects; got == nil || !slices.Equal(got.Workers, want) {
		l.t.Fatalf("the suspects are %v, want %v", got, want)
	}
}

func TestJobFailsIfOnlySuspectsCouldProveIt(t *testing.T) {
	for _, deviceWait := range []time.Duration{0, time.Hour} {
		l := newFleet(t, 2, func(c *Config, _ *WorkerJoined) { c.DeviceWait, c.JoinGrace = deviceWait, 0 })
		l.failCheck(l.step(hiding(cuttable(1, State, 40e6))))
		restarted := helloOf("b", 2<<30)
		restarted.Process = 2
		l.step(restarted)
		l.pass(suspectsWait - time.Second)
		if v, _ := l.Job(JobID{1}); len(l.grants) != 2 || v.State != JobQueued || !strings.Contains(v.Decision, "a, b may be faulty") {
			t.Fatalf("%d grants, and the job is %+v", len(l.grants), v)
		}
		wantGrants(t, l.step(cuttable(2, State, 1e6)), 1, "")
		l.prove(2)
		actions := l.Step(l.at.Add(strandedCheckInterval+time.Second), Tick{})
		if !slices.ContainsFunc(actions, func(a Action) bool { f, ok := a.(Fail); return ok && f.Code == CodeSuspectWorkers }) {
			t.Errorf("the job has not failed: %+v", actions)
		}
	}
}

func TestUninvolvedWorkerProvesAHidingJobAfterAnInvalidProof(t *testing.T) {
	l := newFleet(t, 2, nil)
	l.failCheck(l.step(hiding(cuttable(1, State, 40e6))))
	l.pass(10 * time.Second)
	if grants := l.step(helloOf("c", 2<<30)); len(grants) != 1 || grants[0].Worker != "c" {
		t.Fatalf("the grants are %+v", grants)
	}
	l.workers["c"].stuck = true // No suspect hedges the job or joins it.
	l.pass(90 * time.Second)
	if len(l.grants) != 3 {
		t.Errorf("the grants are %+v", l.grants[3:])
	}
}

func TestAuditClearsTheOtherSuspects(t *testing.T) {
	l := newFleet(t, 2, nil)
	l.failCheck(l.step(hiding(cuttable(1, State, 40e6))))
	l.step(Audited{Participants: []DeviceID{"a/0", "b/0"}})
	l.step(Audited{Participants: []DeviceID{"a/0", "b/0", "x/0"}, Faulty: []DeviceID{"x/0"}})
	l.step(Audited{Job: JobID{2}, Participants: []DeviceID{"a/0", "b/0"}, Faulty: []DeviceID{"b/0"}})
	l.wantSuspects("a", "b")
	grants := l.step(Audited{Job: JobID{1}, Participants: []DeviceID{"a/0", "b/0"}, Faulty: []DeviceID{"b/0"}})
	if l.wantSuspects("b"); len(grants) != 1 || grants[0].Worker != "a" {
		t.Errorf("the grants are %+v", grants)
	}
}

func TestOtherDevicesOfASuspectGetNoPart(t *testing.T) {
	l := newFleet(t, 2, nil)
	members := l.step(hiding(cuttable(1, State, 40e6)))
	l.failCheck(members)
	larger := helloOf("a", 2<<30)
	larger.Devices = append(larger.Devices, Device{ID: "a/1", Threads: 1, MemoryBytes: 2 << 30})
	if grants := l.step(larger); grants != nil {
		t.Errorf("the grants are %+v", grants)
	}
}

// The lease of the coordinator has ended before its report arrives, and its helper has taken over.
func TestLateReportTakesTheJobFromASuspect(t *testing.T) {
	l := newLive(t, 2)
	members := l.step(hiding(lengthy(1, "t")))
	l.pass(5 * time.Second)
	l.step(WorkerLost{Worker: "a", Dead: true})
	l.workers["a"].closed = true
	l.pass(5 * time.Second)
	l.wantMembers(1, 1)
	back := helloOf("a", 2<<30)
	back.Resident = []Resident{{Job: JobID{1}, Fence: members[0].Fence, Device: "a/0", Finished: true, InvalidProof: true, IsCoordinator: true, Open: true, Participants: members[0].Participants}}
	for _, a := range l.Step(l.at, back) {
		if d, ok := a.(Directive); ok && d.Order == KeepComputing {
			r := reportOf(members[0], Crashed)
			r.Fence, r.InvalidProof = d.Renewed, true
			l.step(r)
		}
	}
	l.wantSuspects("a", "b")
	l.wantMembers(1, 0)
}

func TestNewLeaderKeepsAJobFromItsSuspects(t *testing.T) {
	l := newLive(t, 0)
	job := hiding(lengthy(1, "t"))
	job.Job.Suspects = &Suspects{Revision: 3, Workers: []WorkerID{"a"}}
	l.step(job)
	hedging := helloOf("a", 2<<30)
	hedging.Resident = []Resident{{Job: JobID{1}, Fence: Fence{1, 9}, Device: "a/0", Started: true}}
	l.step(hedging)
	l.wantMembers(1, 0)
	l.join("b", 2<<30)
	l.pass(30 * time.Second)
	if v := l.wantMembers(1, 1); v.Devices[0] != "b/0" {
		t.Errorf("the job is %+v", v)
	}
}

func TestLostCoordinatorIsASuspectOfItsSuccessorsCheck(t *testing.T) {
	l := newLive(t, 3)
	l.step(hiding(lengthy(1, "t")))
	l.pass(5 * time.Second)
	l.report("a", 1, Crashed)
	l.pass(time.Second)
	l.failCheck(l.grants[3:])
	l.wantSuspects("a", "b", "c")
}

func TestCoordinatorOfARejectedProofIsASuspect(t *testing.T) {
	l := newFleet(t, 2, nil)
	r := reportOf(l.step(hiding(cuttable(1, State, 40e6)))[0], Proved)
	l.step(r)
	l.step(ProofRejected{Job: r.Job, ProofDigest: r.ProofDigest})
	l.wantSuspects("a")
}
