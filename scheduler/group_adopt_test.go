package scheduler

import (
	"slices"
	"testing"
	"time"
)

// elect replaces the leader by one that has heard of no worker yet.
func (l *live) elect(jobs ...JobAccepted) {
	c := DefaultConfig()
	c.TrustClaims = true
	l.Scheduler = New(c, l.term+1, l.at)
	for _, w := range l.workers {
		w.closed = true
	}
	for _, e := range jobs {
		l.step(e)
	}
}

func TestReturningCoordinatorContinuesAsAHedge(t *testing.T) {
	for _, workers := range []int{2, 3} {
		l := newLive(t, workers)
		l.step(lengthy(1, "t"))
		l.pass(2 * time.Minute)
		l.workers["a"].mute = true
		l.pass(30 * time.Second)
		l.wantMembers(1, workers-1)
		l.rejoin("a")
		l.pass(5 * time.Second)
		if v := l.wantMembers(1, workers); !slices.Equal(v.Devices, []DeviceID{"b/0", "a/0"}) {
			t.Fatalf("%d workers: %+v", workers, v)
		}
		l.report("a", 1, Proved)
		if l.wantMembers(1, 0); l.View().Assembled != 1 {
			t.Errorf("%d workers: the coordinator's proof does not count", workers)
		}
	}
}

// A job has two attempts when the leader changes: a coordinator that continues alone, and the group that has replaced it.
func TestBothAttemptsAreAdoptedWhenAHelperReconnectsFirst(t *testing.T) {
	for _, order := range [][]WorkerID{{"c", "a", "b"}, {"c", "b", "a"}} {
		l := newLive(t, 3)
		l.step(lengthy(1, "t"))
		l.pass(2 * time.Minute)
		l.workers["a"].mute = true
		l.pass(30 * time.Second)
		l.rejoin("a")
		granted := len(l.grants)
		l.elect(lengthy(1, "t"))
		for _, id := range order {
			l.rejoin(id)
			l.pass(time.Second)
		}
		if v := l.wantMembers(1, 3); len(v.Devices) != 2 || len(l.grants) != granted {
			t.Errorf("the workers reconnect in the order %v: %+v", order, v)
		}
	}
}

func TestUnreachedHelperDoesNotTakeOver(t *testing.T) {
	l := newLive(t, 2)
	l.step(lengthy(1, "t"))
	l.workers["a"].unreached = []int{1}
	l.pass(time.Second)
	l.step(WorkerLost{Worker: "a", Dead: true})
	if last := l.grants[len(l.grants)-1]; last.Worker != "b" || last.Resumes {
		t.Errorf("a helper without results takes over: %+v", last)
	}
}

// A helper that was cut off during an outage of the voters says nothing about a coordinator that has yet to reconnect.
func TestOrphanedHelperDoesNotReplaceAReconnectingCoordinator(t *testing.T) {
	for _, returns := range []bool{true, false} {
		l := newLive(t, 2)
		l.step(lengthy(1, "t"))
		l.pass(time.Minute)
		l.elect(lengthy(1, "t"))
		l.rejoin("b")
		l.report("b", 1, Orphaned)
		l.pass(2 * time.Second)
		want := DeviceID("b/0")
		if returns {
			l.rejoin("a")
			want = "a/0"
		}
		l.pass(4 * time.Second)
		if v, _ := l.Job(JobID{1}); !slices.Equal(v.Devices, []DeviceID{want}) {
			t.Errorf("the coordinator returns: %v: %+v", returns, v)
		}
	}
}

func TestNoHelperIsRecalledForAJobThatAwaitsItsWorker(t *testing.T) {
	l, other := newLive(t, 3), whole(1, State, time.Hour)
	l.step(other)
	l.step(lengthy(2, "t"))
	l.pass(time.Minute)
	l.elect(other, lengthy(2, "t"))
	l.rejoin("b")
	l.rejoin("c")
	l.pass(3 * time.Second)
	l.rejoin("a")
	if l.wantMembers(2, 2); l.View().Counters.Recalls != 0 {
		t.Errorf("%+v", l.View().Decisions)
	}
}

// attachedGroup starts an attached proof of a minute on four workers. Such a proof is never hedged.
func attachedGroup(t *testing.T) *live {
	l, job := newLive(t, 4), lengthy(1, "t")
	l.config.JoinGrace, job.Job.Cells, job.Job.AttachedBytes = 15*time.Second, 600e6, 1<<20
	l.step(job)
	l.step(CallerSeen{job.Job.ID})
	l.wantMembers(1, 4)
	return l
}

func TestHelpersTakeOverFromACoordinatorThatNeverBegins(t *testing.T) {
	l := attachedGroup(t)
	first := l.grants[0]
	l.workers["a"].mute = true
	for l.at.Sub(start) < first.TimeLimit/2 && len(l.grants) == 4 {
		l.pass(time.Second)
		l.step(CallerSeen{first.Job})
		l.step(Heartbeat{Worker: "a", Devices: []DeviceState{{Device: first.Device, Running: first.Fence, RunningFor: l.at.Sub(start)}}})
	}
	if waited := l.at.Sub(start); len(l.grants) == 4 || !l.grants[4].Resumes || waited < time.Minute {
		t.Errorf("after %v, the later grants are %+v", waited, l.grants[4:])
	}
}

// A leader that was stopped has seen neither the workers nor the caller.
func TestAttachedGroupOutlastsALongStopOfTheLeader(t *testing.T) {
	l := attachedGroup(t)
	l.pass(time.Second)
	l.at = l.at.Add(2 * l.config.callerWait())
	l.step(Tick{})
	for _, id := range []WorkerID{"a", "b", "c", "d"} {
		l.rejoin(id)
	}
	l.pass(20 * time.Second)
	l.wantMembers(1, 4)
}

func TestHelperThatJoinedJustBeforeAnOutageStaysInItsGroup(t *testing.T) {
	l := newLive(t, 1)
	l.step(lengthy(1, "t"))
	l.pass(2 * time.Second)
	l.join("b", 2<<30)
	l.workers["b"].closed = true
	l.step(WorkerLost{Worker: "b"})
	l.pass(time.Minute)
	l.rejoin("b")
	if l.wantMembers(1, 2); len(l.grants) != 2 {
		t.Errorf("the helper begins again: %+v", l.grants[2])
	}
}

func TestHelpersTakeOverWithoutTheCaller(t *testing.T) {
	for _, helpersSurvive := range []bool{true, false} {
		l := attachedGroup(t)
		l.pass(l.config.callerWait() / 2)
		for _, id := range []WorkerID{"b", "c", "d"} {
			l.workers[id].mute = !helpersSurvive
		}
		l.config.SplitMax = 4
		l.join("e", 2<<30)
		l.pass(6 * time.Second)
		l.step(WorkerLost{Worker: "a", Dead: true})
		delete(l.workers, "a")
		l.pass(l.config.callerWait())
		if v, _ := l.Job(JobID{1}); (v.State == JobLeased) != helpersSurvive || !helpersSurvive && len(l.grants) > 4 {
			t.Errorf("the helpers survive: %v: %+v, %+v", helpersSurvive, v, l.grants[4:])
		}
	}
}

func TestPartThatWasGrantedJustBeforeAnOutageContinues(t *testing.T) {
	l := newLive(t, 4)
	l.step(lengthy(1, "t"))
	l.at = l.at.Add(time.Minute)
	l.step(Tick{})
	for _, id := range []WorkerID{"d", "c", "b", "a"} {
		l.rejoin(id)
	}
	if l.wantMembers(1, 4); len(l.grants) != 4 {
		t.Errorf("the proof begins again: %+v", l.grants[4])
	}
}

func TestNewcomerThatIsNeverCalledDoesNotEndTheGroup(t *testing.T) {
	l := newLive(t, 2)
	l.step(lengthy(1, "t"))
	l.pass(2 * time.Second)
	l.join("c", 2<<30)
	l.report("c", 1, Orphaned)
	l.step(WorkerLost{Worker: "a"})
	if v := l.wantMembers(1, 2); v.Attempts != 1 {
		t.Errorf("%+v", v)
	}
}

func TestHelpersWithoutTracesDoNotTakeOver(t *testing.T) {
	l := attachedGroup(t)
	l.step(WorkerLost{Worker: "a", Dead: true})
	if g := l.grants[len(l.grants)-1]; len(l.grants) == 4 || g.Resumes {
		t.Errorf("%+v", g)
	}
}

func TestCancelledJobWithoutItsCallerIsNotTakenOver(t *testing.T) {
	l := attachedGroup(t)
	l.pass(l.config.callerWait() / 2)
	l.step(JobCancelled{JobID{1}})
	if l.pass(time.Second); len(l.grants) != 4 {
		t.Errorf("%+v", l.grants[4])
	}
}

// An idle newcomer notices the loss of its coordinator first, because the other helpers must end their steps.
func TestNewcomerDoesNotTakeOver(t *testing.T) {
	l := newLive(t, 2)
	l.step(lengthy(1, "t"))
	l.pass(time.Minute)
	l.join("c", 2<<30)
	l.pass(2 * time.Second)
	l.wantMembers(1, 3)
	l.report("c", 1, Orphaned)
	l.report("b", 1, Orphaned)
	l.report("a", 1, Crashed)
	if v := l.wantMembers(1, 2); v.Devices[0] != "b/0" {
		t.Errorf("%+v", v)
	}
}
