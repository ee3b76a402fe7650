package scheduler

import (
	"slices"
	"testing"
	"time"
)

// attachedLengthy starts an attached job whose caller then stays absent.
func attachedLengthy(l *live) {
	e := lengthy(1, "t")
	e.Job.AttachedBytes = 1 << 20
	l.step(e)
	l.step(CallerSeen{Job: e.Job.ID})
}

// A step that began without helpers may take any time. When it is overdue, a helper becomes free for a hedge.
func TestJoinNeverEndsASlowStep(t *testing.T) {
	l := newLive(t, 1)
	e := lengthy(1, "t")
	e.Job.Cells /= 20
	l.workers["a"].stuck = true
	l.step(e)
	l.pass(10 * time.Second)
	l.join("b", 2<<30)
	l.wantMembers(1, 2)
	l.pass(10 * time.Minute)
	if v := l.wantMembers(1, 2); !slices.Equal(v.Devices, []DeviceID{"a/0", "b/0"}) || v.Attempts != 2 {
		t.Errorf("%+v", v)
	}
}

func TestStepLimitFollowsASlowProof(t *testing.T) {
	l := newLive(t, 1)
	attachedLengthy(l)
	l.workers["a"].stuck = true
	l.pass(10 * time.Minute)
	for i := range 15 {
		l.join(WorkerID(rune('b'+i)), 2<<30)
	}
	l.workers["a"].stuck = false
	l.pass(time.Second)
	l.workers["a"].stuck = true
	l.pass(19 * time.Minute)
	if v, _ := l.Job(JobID{1}); v.Attempts != 1 || len(v.Helpers) < 2 {
		t.Errorf("%+v", v)
	}
}

func TestHelpersTakeOverFromASecondHungCoordinator(t *testing.T) {
	l := newLive(t, 4)
	l.step(lengthy(1, "t"))
	for members := 4; members > 2; members-- {
		l.workers[l.wantMembers(1, members).Devices[0].worker()].stopped = true
		l.pass(15 * time.Second)
	}
	l.wantMembers(1, 2)
}

func TestJobOutlivesItsCallerWhileHelpersHaveTheTraces(t *testing.T) {
	l := newLive(t, 4)
	attachedLengthy(l)
	l.pass(2 * time.Minute)
	l.workers["a"].mute = true
	l.pass(time.Minute)
	l.wantMembers(1, 3)
	l.report("b", 1, FeedStalled) // The successor has lost the traces.
	l.pass(time.Minute)
	l.wantMembers(1, 2)
}

func TestTinyJobsKeepNoWorkerOut(t *testing.T) {
	l := newLive(t, 1)
	l.step(lengthy(1, "t"))
	for id := range byte(5) {
		l.step(whole(2+id, Transaction, time.Millisecond))
		if id == 0 {
			l.join("b", 2<<30)
		}
		l.prove(2 + id)
		l.pass(2 * time.Second)
	}
	l.wantMembers(1, 2)
}

func TestHelpersMakeWayForAGroupOfSmallDevices(t *testing.T) {
	l := newLive(t, 0)
	l.join("large", 16<<30)
	l.step(lengthy(1, "t"))
	for _, id := range []WorkerID{"a", "b", "c", "d"} {
		l.join(id, 2<<30)
	}
	l.pass(5 * time.Second)
	l.step(heavy(2, "other"))
	l.pass(2 * time.Second)
	l.wantMembers(2, 4)
}

func TestIrreplaceableDeviceCoordinates(t *testing.T) {
	l := newLive(t, 1)
	l.join("b", 6<<30)
	l.step(heavy(1, "t"))
	if v := l.wantMembers(1, 2); v.Devices[0] != "b/0" {
		t.Errorf("%+v", v)
	}
}

func TestMemberThatMissesItsRenewedFenceStaysInItsGroup(t *testing.T) {
	for _, id := range []WorkerID{"a", "b"} {
		l := newLive(t, 2)
		l.step(lengthy(1, "t"))
		l.pass(time.Minute)
		p := l.workers[id].parts[0]
		old := p.Fence
		l.rejoin(id)
		p.Fence = old
		l.rejoin(id)
		l.wantMembers(1, 2)
		if len(l.grants) != 2 {
			t.Errorf("after %s has reconnected, there are %d grants", id, len(l.grants))
		}
	}
}

func TestFailedJoinableProofIsRetriedAsAPlainProof(t *testing.T) {
	for name, fail := range map[string]func(*live){
		"its device crashes": func(l *live) { l.report("a", 1, Crashed) },
		"two workers vanish": func(l *live) {
			l.workers["a"].mute = true
			l.pass(time.Minute)
			l.join("b", 2<<30)
			l.pass(time.Minute)
			l.workers["b"].mute = true
			l.pass(time.Minute)
		},
	} {
		l := newLive(t, 1)
		l.step(lengthy(1, "t"))
		l.pass(time.Second)
		fail(l)
		l.join("c", 2<<30)
		l.pass(time.Minute)
		if last := l.grants[len(l.grants)-1]; !l.grants[0].Open || last.Open {
			t.Errorf("%s: the last grant is %+v", name, last)
		}
	}
}

// attachedMinute is an attached job that is predicted to take a minute. Its time limit is far away.
func attachedMinute(l *live) JobAccepted {
	l.config.TimeLimitMin = time.Hour
	e := lengthy(1, "t")
	e.Job.Cells /= 20
	e.Job.AttachedBytes = 1 << 20
	l.step(e)
	l.step(CallerSeen{Job: e.Job.ID})
	return e
}

func TestHelperTakesOverFromAHangBeforeTheFirstJoin(t *testing.T) {
	l := newLive(t, 1)
	l.workers["a"].stuck = true
	attachedMinute(l)
	l.pass(10 * time.Second)
	l.join("b", 2<<30)
	l.join("c", 2<<30)
	l.wantMembers(1, 3)
	l.pass(8 * time.Minute)
	if v := l.wantMembers(1, 2); v.Attempts != 1 {
		t.Fatalf("a slow step was ended: %+v", v)
	}
	l.pass(4 * time.Minute)
	if v, _ := l.Job(JobID{1}); !slices.Equal(v.Devices, []DeviceID{"b/0"}) {
		t.Errorf("the helper has not taken over: %+v", v)
	}
}

func TestHangBeforeTheFirstJoinHoldsNoHelperWhileTheCallerIsPresent(t *testing.T) {
	l := newLive(t, 1)
	l.workers["a"].stuck = true
	attachedMinute(l)
	attend := func(d time.Duration) {
		for range d / time.Second {
			l.step(CallerSeen{Job: JobID{1}})
			l.pass(time.Second)
		}
	}
	attend(10 * time.Second)
	l.join("b", 2<<30)
	l.wantMembers(1, 2)
	attend(8 * time.Minute)
	if v := l.wantMembers(1, 1); v.Attempts != 1 {
		t.Fatalf("a slow step was ended: %+v", v)
	}
	attend(4 * time.Minute)
	if v, _ := l.Job(JobID{1}); !slices.Equal(v.Devices, []DeviceID{"b/0"}) {
		t.Errorf("the job has not moved: %+v", v)
	}
}

func TestHelperThatHasLeftDoesNotEndASlowStep(t *testing.T) {
	l := newLive(t, 2)
	attachedMinute(l)
	l.pass(2 * time.Second)
	l.report("b", 1, Crashed)
	l.pass(2 * time.Second)
	l.workers["a"].stuck = true
	l.pass(15 * time.Minute)
	if v := l.wantMembers(1, 1); v.Attempts != 1 {
		t.Errorf("a slow step was ended: %+v", v)
	}
}

func TestHelperThatHoldsAStepUpIsEndedInsteadOfItsCoordinator(t *testing.T) {
	l := newLive(t, 3)
	attachedMinute(l)
	l.pass(2 * time.Second)
	l.workers["a"].stuck = true
	l.workers["a"].awaited = l.workers["c"].parts[0].rank
	l.pass(2 * time.Minute)
	if v := l.wantMembers(1, 2); v.Attempts != 1 || v.Helpers[0] != "b/0" {
		t.Errorf("%+v", v)
	}
}

func TestHungCoordinatorIsEndedIfOnlyAGroupCouldReplaceIt(t *testing.T) {
	l := newLive(t, 0)
	l.join("large", 16<<30)
	l.workers["large"].stuck = true
	l.step(heavy(1, "t"))
	for _, id := range []WorkerID{"a", "b", "c", "d"} {
		l.join(id, 2<<30)
	}
	first := l.grants[0]
	l.pass(10*first.Predicted + 3*time.Minute)
	if l.workers["large"].part(first.Fence).Job == first.Job {
		t.Errorf("the hung part still runs after %v", l.at.Sub(start))
	}
}

func TestUnreliableHelperTakesOverWithTheOnlyTraces(t *testing.T) {
	l := newLive(t, 2)
	attachedLengthy(l)
	l.pass(2 * time.Minute)
	l.groups.excludeFromGroups("b/0")
	l.workers["a"].mute = true
	l.pass(2 * time.Minute)
	if v := l.wantMembers(1, 1); v.Devices[0] != "b/0" {
		t.Errorf("%+v", v)
	}
}

func TestWorkerThatWasOnlyCutOffCanBeJoined(t *testing.T) {
	l := newLive(t, 1)
	l.step(lengthy(1, "t"))
	l.pass(time.Second)
	l.workers["a"].mute = true
	l.pass(time.Minute)
	l.join("b", 2<<30)
	l.pass(time.Minute)
	l.workers["b"].mute = true
	l.join("c", 1<<20) // This small worker keeps the leader's clock running.
	l.pass(20 * time.Second)
	l.rejoin("b")
	l.join("d", 2<<30)
	l.pass(10 * time.Second)
	l.wantMembers(1, 2)
}

func TestJobAvoidsAFaultyWorkerAfterItRanOutOfMemory(t *testing.T) {
	l := newLive(t, 0)
	l.join("busy", 4<<30)
	l.step(whole(2, Transaction, time.Hour))
	l.join("small", 2<<30)
	l.step(whole(1, Transaction, time.Minute))
	l.join("faulty", 4<<30)
	l.report("small", 1, OutOfMemory)
	l.report("faulty", 1, Crashed)
	l.pass(time.Minute)
	l.prove(2)
	if v := l.wantMembers(1, 1); v.Devices[0] != "busy/0" {
		t.Errorf("%+v", v)
	}
}

func TestHelperIsRecalledToHedgeAJoinableProof(t *testing.T) {
	l := newLive(t, 1)
	late := lengthy(1, "t")
	late.Job.Cells /= 40
	l.workers["a"].stuck = true
	l.step(late)
	l.step(lengthy(2, "other"))
	l.join("b", 2<<30)
	l.pass(30 * time.Second) // The first proof now seems too short to join.
	l.join("c", 2<<30)
	l.wantMembers(2, 2)
	l.pass(90 * time.Second)
	if v, _ := l.Job(JobID{1}); !slices.Equal(v.Devices, []DeviceID{"a/0", "c/0"}) {
		t.Errorf("the late proof has no hedge: %+v", v)
	}
}

func TestSuccessorMayEndALongStep(t *testing.T) {
	for name, c := range map[string]struct {
		workers int
		steps   []time.Duration
		want    DeviceID
	}{
		"it has the only traces":         {2, nil, "b/0"},
		"earlier steps were as long":     {3, []time.Duration{time.Minute, 2 * time.Minute, 4 * time.Minute}, "b/0"},
		"it is late and can be replaced": {3, nil, "c/0"},
	} {
		l := newLive(t, c.workers)
		attachedMinute(l)
		l.pass(2 * time.Second)
		for _, step := range c.steps {
			l.workers["a"].stuck = true
			l.pass(step)
			l.workers["a"].stuck = false
			l.pass(time.Second)
		}
		l.workers["a"].mute = true
		l.workers["b"].ending = true
		l.step(WorkerLost{Worker: "a", Dead: true})
		l.pass(6 * time.Minute)
		if v, _ := l.Job(JobID{1}); !slices.Equal(v.Devices, []DeviceID{c.want}) {
			t.Errorf("%s: %+v", name, v)
		}
	}
}

func TestElectionDoesNotShortenASlowStep(t *testing.T) {
	l := newLive(t, 1)
	e := attachedMinute(l)
	l.pass(2 * time.Second)
	l.workers["a"].stuck = true
	l.pass(2 * time.Minute)
	l.join("b", 2<<30)
	l.elect(e)
	l.rejoin("a")
	l.rejoin("b")
	l.pass(4 * time.Minute)
	if v := l.wantMembers(1, 2); v.Devices[0] != "a/0" {
		t.Errorf("%+v", v)
	}
}

func TestElectionDoesNotEndAStepThatBeganWithoutHelpers(t *testing.T) {
	l := newLive(t, 1)
	e := attachedMinute(l)
	l.pass(2 * time.Second)
	l.workers["a"].stuck = true
	l.workers["a"].unaided = true
	l.join("b", 2<<30)
	l.pass(10 * time.Second)
	l.elect(e)
	l.rejoin("a")
	l.rejoin("b")
	l.pass(5 * time.Minute)
	if v := l.wantMembers(1, 2); v.Devices[0] != "a/0" {
		t.Errorf("%+v", v)
	}
}

func TestSuspendedLeaderWaitsForCallersAgain(t *testing.T) {
	l := newLive(t, 0)
	attachedMinute(l)
	l.at = l.at.Add(time.Hour)
	l.step(Resumed{})
	if l.counters.AbsentCallers != 0 {
		t.Fatal("the job has failed before its caller could return")
	}
	l.at = l.at.Add(l.config.callerWait())
	l.step(Tick{})
	if l.counters.AbsentCallers != 1 {
		t.Error("the job still waits for its caller")
	}
}

func TestRuleAgainstTheOnlyLargeWorkerMakesAJobOversized(t *testing.T) {
	original := rules
	t.Cleanup(func() { rules = original })
	rules = append(slices.Clone(rules), rule{
		rejects: func(_ *Scheduler, j *job, d *device) bool { return j.Tenant == "t" && d.worker.id == "large" },
		reason:  reasonWithDevice("is closed to the tenant"),
	})
	l := newLive(t, 4)
	l.join("large", 16<<30)
	l.step(heavy(1, "t"))
	if v := l.wantMembers(1, 4); !l.groups.isOversized(l.jobs[JobID{1}]) {
		t.Errorf("the job is not oversized: %+v", v)
	}
}

func TestTakeoverNeedsNoFeedSlot(t *testing.T) {
	l := newLive(t, 2)
	attachedLengthy(l)
	l.pass(2 * time.Second)
	l.config.SplitMax = 2
	for i := range byte(tenantFeedsMax) {
		l.join(WorkerID(rune('c'+i)), 2<<30)
		l.step(owned("t", attachedJob(whole(2+i, State, time.Minute))))
		l.step(CallerSeen{JobID{2 + i}})
		l.wantMembers(2+i, 1)
	}
	l.step(WorkerLost{Worker: "a", Dead: true})
	if v := l.wantMembers(1, 1); !slices.Equal(v.Devices, []DeviceID{"b/0"}) {
		t.Errorf("%+v", v)
	}
}
