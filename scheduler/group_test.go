package scheduler

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"rpp-node/scheduler/costmodel"
)

func cuttable(id byte, c Class, cells uint64) JobAccepted {
	return JobAccepted{Job: Job{ID: JobID{id}, Spec: JobID{id}, Class: c, Cells: cells, MemoryBytes: 1 << 30, SplitProfile: costmodel.AssumedSplitProfile(4, 3<<29, cells), Accepted: start}}
}

func reportOf(g Grant, o Outcome) Report {
	return Report{Worker: g.Worker, Device: g.Device, Job: g.Job, Fence: g.Fence, Outcome: o}
}

func wantGrants(t *testing.T, grants []Grant, count int, reason string) {
	t.Helper()
	if len(grants) != count || !strings.Contains(grants[0].Reason, reason) {
		t.Fatalf("granted %+v, want %d with %q", grants, count, reason)
	}
}

func TestPlan(t *testing.T) {
	for _, c := range []struct {
		workers, participantCount int
		cells                     uint64
		reason                    string
		change                    func(*Config, *WorkerJoined)
	}{
		{2, 2, 40e6, "split over 2 devices: predicted 2.635s instead of 4.1s alone", nil},
		{3, 2, 40e6, "split over 2", nil}, // one of three would have two shards all the same
		{5, 4, 40e6, "split over 4", nil},
		{4, 2, 40e6, "split over 2", func(c *Config, _ *WorkerJoined) { c.SplitMax = 2 }},
		{4, 1, 560e3, "not split: the job has 560000 cells of work, and limits.split_cells is 8388608", nil},
		{1, 1, 40e6, "no idle device", nil},
		{2, 1, 40e6, "no idle device", func(_ *Config, w *WorkerJoined) { w.NoSplits = true }},
		{2, 1, 40e6, "no idle device", func(_ *Config, w *WorkerJoined) { w.Build = "other" }},
		{2, 1, 40e6, "no idle device", func(_ *Config, w *WorkerJoined) { w.Devices[0].MemoryBytes = 1 << 30 }},
		{2, 1, 40e6, "cancel the gain", func(c *Config, _ *WorkerJoined) { c.SplitBandwidth = 12.5e6 }},
		{2, 1, 40e6, "cancel the gain", func(_ *Config, w *WorkerJoined) { w.Devices[0].Rates = map[string]float64{"": 3e6} }},
		{2, 2, 40e6, "split over 2", func(_ *Config, w *WorkerJoined) { w.Devices[0].Rates = map[string]float64{"": 6e6} }}, // a noisy calibration
	} {
		wantGrants(t, newFleet(t, c.workers, c.change).step(cuttable(1, State, c.cells)), c.participantCount, c.reason)
	}
}

func TestNothingIsSplitWhileJobsWait(t *testing.T) {
	for _, more := range []bool{false, true} {
		f, job := newFleet(t, 4, nil), cuttable(1, State, 40e6)
		if r := f.Admit(f.at, AdmissionRequest{MoreComing: more}).Reservation; more {
			job.Reservation = r
		}
		wantGrants(t, f.step(job), 1, "other jobs are waiting")
	}
}

// Late in a proof, only a more urgent job takes a helper away.
func TestHelpersAreRecalled(t *testing.T) {
	for _, c := range []struct {
		after time.Duration
		class Class
		want  int
	}{{0, Pruning, 1}, {2 * time.Second, Pruning, 0}, {2 * time.Second, Consensus, 1}} {
		f := newFleet(t, 2, nil)
		f.step(cuttable(1, State, 40e6))
		f.at = f.at.Add(c.after)
		if got := f.step(cuttable(2, c.class, 1e6)); len(got) != c.want {
			t.Errorf("%+v: granted %+v", c, got)
		}
	}
}

// Helpers take over from any number of lost coordinators, but not from a second coordinator that crashes.
func TestHelpersTakeOver(t *testing.T) {
	f := newFleet(t, 4, nil)
	first := f.step(cuttable(1, State, 40e6))
	f.step(WorkerLost{Worker: first[0].Worker})
	second := f.step(reportOf(first[1], Orphaned))
	wantGrants(t, second, 3, "the helpers continue")
	third := f.step(reportOf(second[0], Crashed))
	wantGrants(t, third, 2, "the helpers continue")
	wantGrants(t, f.step(reportOf(third[0], Crashed)), 1, "an attempt has failed")
	if !second[0].Resumes || f.View().Counters.Suspicions != 0 {
		t.Errorf("%+v, %+v", second[0], f.View().Counters)
	}
}

func TestInvalidSplitProofIsMadeWholeElsewhere(t *testing.T) {
	f := newFleet(t, 3, nil)
	r := reportOf(f.step(cuttable(1, State, 40e6))[0], Crashed)
	r.InvalidProof = true
	again := f.step(r)
	if wantGrants(t, again, 1, "not split"); again[0].Device != "c/0" || again[0].Alone || f.View().Counters.Suspicions != 0 {
		t.Errorf("%+v, %+v", again[0], f.View().Counters)
	}
}

func TestWorkersOutOfReachGetWholeJobs(t *testing.T) {
	f := newFleet(t, 2, nil)
	members := f.step(cuttable(1, State, 40e6))
	r := reportOf(members[0], Proved)
	r.Unreached = []DeviceID{members[1].Device}
	f.step(r)
	wantGrants(t, f.step(cuttable(2, State, 40e6)), 1, "no idle device can help")
}

func TestWholeGrantNamesTheDeviceThatCannotHelp(t *testing.T) {
	for reason, change := range map[string]func(*live){
		"b/0 has recently failed in a group": func(f *live) { f.groups.excludeFromGroups("b/0") },
		"b/0 is pausing after a failure":     func(f *live) { f.backOffDevice(f.deviceByID["b/0"]) },
		"b will soon be reclaimed":           func(f *live) { f.Scheduler.workers["b"].reclaimAt = f.at.Add(time.Minute) },
	} {
		f := newFleet(t, 2, nil)
		change(f)
		wantGrants(t, f.step(cuttable(1, State, 40e6)), 1, "no idle device can help: "+reason)
	}
}

func TestHelperThatDeclinesForADrainIsNotExcluded(t *testing.T) {
	for reason, want := range map[string]int{ReasonDraining: 2, "the device's queue is full": 1} {
		l := newLive(t, 2)
		l.step(lengthy(1, "t"))
		r := reportOf(l.grants[1], Declined)
		r.Reason = reason
		l.workers[r.Worker].drop(r.Fence)
		l.step(r)
		l.pass(10 * time.Second)
		l.wantMembers(1, want)
		if faulted := l.jobs[JobID{1}].groupState.latest.helperDeviceFailed; faulted != (want == 1) {
			t.Errorf("%s: the decline counts against the job: %t", reason, faulted)
		}
	}
}

func TestJobIsSplitAgainAfterItsCoordinatorDeclinesForADrain(t *testing.T) {
	l := newLive(t, 3)
	l.step(lengthy(1, "t"))
	r := reportOf(l.grants[0], Declined)
	r.Reason = ReasonDraining
	l.workers[r.Worker].drop(r.Fence)
	l.step(r)
	l.pass(10 * time.Second)
	if v, _ := l.Job(JobID{1}); len(v.Helpers) == 0 {
		t.Errorf("the job has no helpers: %s", v.Decision)
	}
}

// The helper may be the first to find the new leader.
func TestGroupIsAdopted(t *testing.T) {
	f := emptyLive(t, DefaultConfig())
	f.step(cuttable(1, State, 40e6))
	members := []Participant{{Worker: "a", Device: "a/0", Fence: Fence{1, 2}}, {Worker: "b", Device: "b/0", Fence: Fence{1, 1}}}
	for i, w := range []WorkerID{"b", "a"} {
		d := DeviceID(w + "/0")
		f.step(WorkerJoined{Worker: w, Devices: []Device{{ID: d, MemoryBytes: 2 << 30}}, Resident: []Resident{
			{Job: JobID{1}, Fence: Fence{1, uint64(i + 1)}, Device: d, Started: true, IsHelper: i == 0, IsCoordinator: i == 1, Participants: members, Rank: 1 - i},
		}})
		f.at = f.at.Add(2 * time.Second) // beyond the hold-off
		f.step(Tick{})
	}
	if v, _ := f.Job(JobID{1}); fmt.Sprint(v.Devices, v.Helpers, v.Attempts) != "[a/0] [b/0] 1" {
		t.Errorf("%+v", v)
	}
}

func TestWorkBehindAFinishedParticipantIsAdopted(t *testing.T) {
	f := emptyLive(t, DefaultConfig())
	f.step(cuttable(1, State, 40e6))
	f.step(cuttable(2, State, 40e6))
	f.step(WorkerJoined{Worker: "a", Devices: []Device{{ID: "a/0", MemoryBytes: 2 << 30}}, Resident: []Resident{
		{Job: JobID{1}, Fence: Fence{1, 1}, Device: "a/0", Finished: true, IsCoordinator: true, Participants: []Participant{{Device: "a/0"}, {Device: "b/0"}}},
		{Job: JobID{2}, Fence: Fence{1, 3}, Device: "a/0", Started: true},
	}})
	if n := f.View().Counters.Adoptions; n != 2 {
		t.Errorf("%d parts adopted", n)
	}
}

func TestOutboundOnlyWorkersJoinNoGroup(t *testing.T) {
	f := newFleet(t, 3, func(_ *Config, e *WorkerJoined) { e.OutboundOnly = e.Worker == "b" })
	f.step(Heartbeat{Worker: "c", OutboundOnly: true})
	if grants := f.step(cuttable(1, State, 40e6)); len(grants) != 1 || len(grants[0].Participants) > 1 {
		t.Errorf("grants %v, want one for the whole job", grants)
	}
	f = newFleet(t, 2, func(_ *Config, e *WorkerJoined) { e.OutboundOnly = true })
	f.step(Heartbeat{Worker: "b"})
	if grants := f.step(cuttable(1, State, 40e6)); len(grants) != 2 {
		t.Errorf("grants %v, want a split once the worker can be reached", grants)
	}
}

func TestLargeInputCancelsTheGainOfASplit(t *testing.T) {
	job := cuttable(1, Transaction, 40e6)
	job.Job.InputBytes = 96 << 20
	wantGrants(t, newFleet(t, 2, nil).step(job), 1, "cancel the gain")
}

func TestJobGetsAPlainProofBeforeItsSpecIsQuarantined(t *testing.T) {
	f := newFleet(t, 3, nil)
	job := cuttable(1, State, 1e9)
	short := []Grant{f.step(cuttable(2, State, 1000))[0], f.step(cuttable(3, State, 1000))[0]}
	first := f.step(job)[0]
	for _, g := range short {
		f.step(reportOf(g, Proved))
	}
	second := f.step(reportOf(first, Crashed))[0]
	if !first.Open || !second.Open {
		t.Fatalf("a crash on one worker closes the job to helpers: %+v, then %+v", first, second)
	}
	f.config.SuspicionsMax = 2 // as if the third worker had left
	if third := f.step(reportOf(second, Crashed)); len(third) != 1 || third[0].Open {
		t.Errorf("after two crashes: %+v", third)
	}
}
