package scheduler

import (
	"slices"
	"strings"
	"testing"
	"time"

	"rpp-node/scheduler/costmodel"
)

func TestNewWorkersJoinAProofThatBeganAlone(t *testing.T) {
	l := newLive(t, 1)
	l.step(lengthy(1, "t"))
	l.pass(time.Minute)
	alone := l.View().Devices[0].Left
	for i, id := range []WorkerID{"b", "c", "d"} {
		l.join(id, 2<<30)
		l.wantMembers(1, 2+i)
	}
	if v, last := l.wantMembers(1, 4), l.grants[3]; v.Attempts != 1 || !last.Joins || last.Participants[3].Shards != 8 || len(l.workers["a"].parts[0].Participants) != 4 {
		t.Errorf("%+v, %+v", v, last)
	}
	if left := l.View().Devices[0].Left; left > alone/2 || left < alone/4 {
		t.Errorf("four devices are predicted to need %v instead of %v", left, alone)
	}
}

func TestAvailableWorkerJoinsWithoutAHeartbeat(t *testing.T) {
	for _, after := range []time.Duration{joinDelay * 9 / 10, joinDelay * 11 / 10} {
		l := newLive(t, 2)
		l.step(Drain{Worker: "b", On: true})
		l.step(lengthy(1, "t"))
		began := l.at
		l.at = began.Add(after)
		l.step(Tick{})
		l.step(Drain{Worker: "b"})
		if after < joinDelay {
			l.wantMembers(1, 1)
			l.at = l.wakeAt
			l.step(Tick{})
		}
		l.wantMembers(1, 2)
		if waited := l.at.Sub(began); waited != max(after, joinDelay) {
			t.Errorf("the worker was available after %v, and joined after %v", after, waited)
		}
	}
}

func TestShortProofIsJoinedSoonerUnlessJobsAreComing(t *testing.T) {
	for name, c := range map[string]struct {
		more, other bool
		want        time.Duration
	}{
		"no job is coming":             {want: 400 * time.Millisecond},
		"the job is part of a batch":   {more: true, want: joinDelay},
		"another job is being written": {other: true, want: joinDelay},
	} {
		l, job := newLive(t, 2), lengthy(1, "t")
		job.Job.Cells = 80e6 // eight seconds
		job.Reservation = l.Admit(l.at, AdmissionRequest{Tenant: "t", MoreComing: c.more}).Reservation
		l.step(Drain{Worker: "b", On: true})
		l.step(job)
		if c.other {
			l.Admit(l.at, AdmissionRequest{Tenant: "t"})
		}
		l.step(Drain{Worker: "b"})
		l.wantMembers(1, 1)
		l.at = l.wakeAt
		l.step(Tick{})
		if l.wantMembers(1, 2); l.at.Sub(start) != c.want {
			t.Errorf("%s: the worker joined after %v, want %v", name, l.at.Sub(start), c.want)
		}
	}
}

func TestProofIsJoinableWithoutCapacityForAnOverload(t *testing.T) {
	const memory = 2 << 30
	for shortage, want := range map[uint64]int{0: 2, 1: 1} {
		l, job := newLive(t, 1), lengthy(1, "t")
		job.Job.SplitProfile.BlockBytes = 150 << 20
		job.Job.Plans = costmodel.RecordedPlans(job.Job.MemoryBytes, job.Job.SplitProfile)
		job.Job.Plans.First(costmodel.AsMember).AllBlocksBytes = memory + shortage - job.Job.SplitProfile.BaseBytes
		l.step(job)
		l.pass(2 * time.Second)
		l.join("b", memory)
		if l.wantMembers(1, want); l.grants[0].PeakBytes > memory {
			t.Errorf("the device is to reserve %d bytes", l.grants[0].PeakBytes)
		}
	}
}

func TestNobodyJoinsWhenThatDoesNotPay(t *testing.T) {
	for name, c := range map[string]struct {
		after  time.Duration
		change func(*Job)
	}{
		"the proof is almost finished": {1170 * time.Second, func(*Job) {}},
		"the work is mostly repeated":  {time.Minute, func(j *Job) { j.SplitProfile.Repeated, j.SplitProfile.Extension = 0.9, 0 }},
		"the witness takes too long":   {time.Minute, func(j *Job) { j.InputBytes = 1 << 40 }},
		"one worker may see it":        {time.Minute, func(j *Job) { j.DevicesMax = 1 }},
	} {
		l, job := newLive(t, 1), lengthy(1, "t")
		c.change(&job.Job)
		l.step(job)
		l.pass(c.after)
		if l.join("b", 2<<30); len(l.grants) != 1 {
			t.Errorf("%s: %+v", name, l.grants[1])
		}
	}
}

func TestShortJobsPauseHelpers(t *testing.T) {
	l := newLive(t, 4)
	l.step(lengthy(1, "t"))
	l.pass(3 * time.Second)
	for id := range byte(3) {
		l.step(whole(2+id, Transaction, 5*time.Millisecond))
	}
	l.wantMembers(1, 4)
	for id := range byte(3) {
		l.prove(2 + id)
	}
	if k := l.View().Counters; k.Pauses != 3 || k.Recalls != 0 {
		t.Errorf("%+v", k)
	}
}

func TestConsensusJobPausesAHelperOfAnOversizedJob(t *testing.T) {
	l, job := newLive(t, 4), heavy(1, "t")
	l.step(job)
	l.pass(3 * time.Second)
	l.step(whole(2, Consensus, time.Second))
	if g := l.grants[len(l.grants)-1]; g.Job != (JobID{2}) || !g.Preempts || g.Worker == "a" {
		t.Errorf("%+v", g)
	}
	l.wantMembers(1, 4)
}

func TestRecalledHelperReturns(t *testing.T) {
	l := newLive(t, 4)
	l.step(lengthy(1, "t"))
	l.pass(3 * time.Second)
	l.step(whole(2, State, 5*time.Minute))
	l.wantMembers(1, 3)
	l.pass(30 * time.Second)
	l.prove(2)
	l.pass(time.Second)
	if v := l.wantMembers(1, 4); v.Attempts != 1 {
		t.Errorf("%+v", v)
	}
}

// A position is never used again, so a group stops growing at the limit. Its coordinator finishes the same attempt.
func TestGroupStopsGrowingAtTheLimitOnRanks(t *testing.T) {
	l, job := newLive(t, 2), lengthy(1, "t")
	job.Job.Cells *= 10
	l.step(job)
	for range RanksMax - 1 {
		l.wantMembers(1, 2)
		l.workers["b"].parts = nil
		l.rejoin("b")
		l.pass(2 * time.Second)
	}
	l.pass(time.Minute)
	if v, participantCount := l.wantMembers(1, 1), len(l.workers["a"].parts[0].Participants); v.Attempts != 1 || participantCount != RanksMax {
		t.Errorf("the group has %d participants: %+v", participantCount, v)
	}
	l.prove(1)
}

// A stream of short jobs gets a device of its own, instead of holding a group up for ever.
func TestHelperMakesWayForAStreamOfShortJobs(t *testing.T) {
	l := newLive(t, 4)
	l.step(lengthy(1, "t"))
	for id := range byte(60) {
		l.step(whole(2+id, Transaction, time.Second))
		l.pass(time.Second)
		l.prove(2 + id)
	}
	if k := l.View().Counters; k.Recalls != 1 || k.Joins != 0 {
		t.Errorf("%+v", k)
	}
	l.pass(joinCooldown + time.Second)
	l.wantMembers(1, 4)
}

func TestProofsShareDevicesByWeight(t *testing.T) {
	l := newLive(t, 16)
	l.step(TenantsChanged{Own: map[string]TenantLimits{"heavy": {Weight: 3}}})
	l.step(lengthy(1, "light"))
	l.pass(2 * time.Second)
	l.step(lengthy(2, "heavy"))
	l.pass(20 * time.Second)
	if light, heavy := l.jobs[JobID{1}].tenant, l.jobs[JobID{2}].tenant; len(light.devices) > 5 || len(heavy.devices) < 11 {
		t.Errorf("the tenants have %d and %d devices, want about 4 and 12", len(light.devices), len(heavy.devices))
	}
	recalls := l.View().Counters.Recalls
	if l.pass(30 * time.Second); l.View().Counters.Recalls != recalls {
		t.Error("the helpers keep moving")
	}
	l.step(JobCancelled{JobID{2}})
	l.pass(2 * time.Second)
	l.wantMembers(1, 16)
}

// A recalled helper loses its work, so a proof waits for the devices of a split that is about to end.
func TestHelpersDoNotMoveShortlyBeforeASplitEnds(t *testing.T) {
	recallsBeside := func(left time.Duration) uint64 {
		l := newLive(t, 8)
		l.config.SplitMax = 4
		l.step(lengthy(1, "t"))
		l.step(lengthy(2, "t"))
		l.pass(2 * time.Second)
		l.wantMembers(1, 4)
		l.wantMembers(2, 4)
		l.step(lengthy(3, "t"))
		l.pass(20 * time.Second)
		l.wantMembers(3, 2)
		before := l.View().Counters.Recalls
		first := l.jobs[JobID{1}].leases[0]
		first.predicted = first.runTime(l.at) + left
		lost := l.jobs[JobID{3}].groupState.helpers[0].device.worker.id
		l.step(WorkerLost{Worker: lost, Dead: true})
		delete(l.workers, lost)
		l.pass(6 * time.Second)
		return l.View().Counters.Recalls - before
	}
	if soon, late := recallsBeside(12*time.Second), recallsBeside(time.Hour); soon != 0 || late != 1 {
		t.Errorf("%d recalls if a split ends soon, and %d otherwise; want 0 and 1", soon, late)
	}
}

func TestLimitedTenantDoesNotPreventSplits(t *testing.T) {
	l := newLive(t, 4)
	l.step(TenantsChanged{Own: map[string]TenantLimits{"two": {Devices: 1}}})
	l.step(lengthy(1, "two"))
	l.step(lengthy(2, "two"))
	l.step(lengthy(3, "one"))
	l.wantMembers(3, 3)
	l.step(whole(4, State, time.Minute)) // It must not wait behind the job of the limited tenant.
	l.wantMembers(4, 1)
}

func TestMaxWorkersCountsWorkersThatHaveLeft(t *testing.T) {
	l, job := newLive(t, 5), lengthy(1, "t")
	job.Job.DevicesMax = 3
	l.step(job)
	l.pass(2 * time.Second)
	l.step(WorkerLost{Worker: "c", Dead: true})
	delete(l.workers, "c")
	l.pass(20 * time.Second)
	l.wantMembers(1, 2)
	l.step(WorkerLost{Worker: "a", Dead: true})
	delete(l.workers, "a")
	l.pass(20 * time.Second)
	l.wantMembers(1, 1)
	l.join("c", 2<<30)
	l.wantMembers(1, 2)
}

func TestLostHelperIsReplaced(t *testing.T) {
	l, job := newLive(t, 5), heavy(1, "t")
	job.Job.DevicesMax, job.Job.Cells = 0, 12e9
	l.config.SplitMax = 4
	l.step(job)
	l.pass(2 * time.Second)
	l.step(WorkerLost{Worker: "c", Dead: true})
	delete(l.workers, "c")
	l.pass(time.Second)
	if v := l.wantMembers(1, 4); v.Attempts != 1 || !slices.Contains(v.Helpers, "e/0") || !l.workers["a"].parts[0].Participants[2].Left {
		t.Errorf("%+v", v)
	}
}

func TestNetworkFaultCostsNoAttempt(t *testing.T) {
	l := newLive(t, 4)
	l.step(heavy(1, "t"))
	for range 600 {
		if v, _ := l.Job(JobID{1}); len(v.Devices) > 0 {
			coordinator := v.Devices[0].worker()
			l.workers[coordinator].unreached = []int{1, 2, 3}
			l.pass(time.Second)
			l.report(coordinator, 1, Declined)
		}
		l.pass(time.Second)
	}
	v, _ := l.Job(JobID{1})
	if v.State != JobQueued || v.Attempts > 40 || l.jobs[JobID{1}].blame.attempts != 0 || len(l.View().Unreachable) < 3 {
		t.Fatalf("%+v, %+v", v, l.View().Unreachable)
	}
	if !strings.Contains(v.Decision, "from a to b") {
		t.Errorf("the job waits with the reason %q", v.Decision)
	}
	for range 600 {
		if v, _ := l.Job(JobID{1}); v.State == JobQueued {
			l.pass(time.Second)
		}
	}
	l.pass(2 * time.Second)
	coordinator := l.wantMembers(1, 4).Devices[0].worker()
	if slices.ContainsFunc(l.View().Unreachable, func(u Unreachable) bool { return u.From == coordinator }) {
		t.Errorf("%s has connected, but %+v", coordinator, l.View().Unreachable)
	}
}

func TestGroupOutlastsAnOutageOfTheVoters(t *testing.T) {
	for _, newTerm := range []bool{false, true} {
		for _, order := range [][]WorkerID{{"a", "b", "c"}, {"c", "b", "a"}} {
			l := newLive(t, 1)
			l.step(lengthy(1, "t"))
			l.pass(2 * time.Second)
			l.join("b", 2<<30)
			l.join("c", 2<<30)
			l.pass(2 * time.Second)
			l.config.JoinGrace, l.at = 15*time.Second, l.at.Add(20*time.Second)
			if l.step(Tick{}); newTerm {
				l.Scheduler = New(DefaultConfig(), 3, l.at)
				l.step(lengthy(1, "t"))
			}
			for _, id := range order {
				l.rejoin(id)
				l.pass(time.Second)
			}
			l.pass(time.Minute)
			if l.wantMembers(1, 3); len(l.grants) != 3 {
				t.Errorf("new term %v, order %v: a part was granted again: %+v", newTerm, order, l.grants[3])
			}
			l.join("d", 2<<30)
			l.wantMembers(1, 4)
		}
	}
}

func TestHelpersTakeOverFromAHungCoordinator(t *testing.T) {
	for name, c := range map[string]struct {
		hang   func(*liveWorker)
		within time.Duration
	}{
		"its process is stopped": {func(w *liveWorker) { w.stopped = true }, 12 * time.Second},
		"it makes no step":       {func(w *liveWorker) { w.stuck = true }, 100 * time.Second},
	} {
		l, job := newLive(t, 5), heavy(1, "t")
		l.config.SplitMax, job.Job.AttachedBytes = 4, 1<<20
		l.step(job)
		l.step(CallerSeen{JobID{1}})
		l.pass(time.Second)
		c.hang(l.workers["a"])
		for end := l.at.Add(c.within + 2*time.Second); l.at.Before(end); l.pass(time.Second) {
			l.step(CallerSeen{JobID{1}})
		}
		if v := l.wantMembers(1, 4); v.Devices[0] == "a/0" || slices.Contains(v.Helpers, "a/0") || !l.grants[4].Resumes {
			t.Errorf("%s: %+v", name, v)
		}
	}
}

func TestPausesOfHelpersDoNotHideAHungCoordinator(t *testing.T) {
	l := newLive(t, 4)
	l.step(lengthy(1, "t"))
	l.pass(3 * time.Second)
	coordinator := l.jobs[JobID{1}].leases[0]
	limit := l.groups.stepLimit(coordinator)
	l.workers["a"].stuck = true
	for id := range byte(3) {
		l.pass(limit / 4)
		l.step(whole(2+id, Consensus, time.Second))
		l.pass(time.Second)
		l.prove(2 + id)
	}
	l.pass(limit / 3)
	if pauses := l.View().Counters.Pauses; pauses != 3 || !coordinator.isCancelled() {
		t.Errorf("after %d pauses, the coordinator's lease has ended: %t", pauses, coordinator.isCancelled())
	}
}

func TestOnlyTheLongestPauseOfAHelperDelaysATakeover(t *testing.T) {
	l := newLive(t, 4)
	l.step(lengthy(1, "t"))
	l.pass(3 * time.Second)
	coordinator := l.jobs[JobID{1}].leases[0]
	for _, h := range coordinator.groupLeases()[1:] {
		h.device.queue = append(h.device.queue, &lease{role: role{roleKind: asPreemptor}})
		l.groups.accountStepWait(coordinator, time.Minute)
		h.device.queue = h.device.queue[:1]
		h.markCancelled("")
	}
	if seen := coordinator.stall; seen.sinceLastStep != 3*time.Minute || seen.helperWait != time.Minute {
		t.Errorf("after three helpers were paused and have left, %v of %v are excused", seen.helperWait, seen.sinceLastStep)
	}
}

func TestStepMayTakeLongerAfterTheLossOfAHelper(t *testing.T) {
	for _, joinsDuringStep := range []bool{false, true} {
		l, job := newLive(t, 3), lengthy(1, "t")
		job.Job.AttachedBytes = 1 << 20 // so that it is not hedged
		pass := func(d time.Duration) {
			for end := l.at.Add(d); l.at.Before(end); l.pass(time.Second) {
				l.step(CallerSeen{JobID{1}})
			}
		}
		l.step(job)
		pass(5 * time.Second)
		limit, lost := l.groups.stepLimit(l.jobs[JobID{1}].leases[0]), WorkerID("c")
		l.workers["a"].stuck = true
		pass(limit / 4)
		if joinsDuringStep {
			lost = "d"
			l.join(lost, 2<<30)
		}
		pass(limit / 4)
		l.step(WorkerLost{Worker: lost, Dead: true})
		delete(l.workers, lost)
		pass(l.groups.stepLimit(l.jobs[JobID{1}].leases[0]) - limit/4)
		if v, _ := l.Job(JobID{1}); slices.Contains(v.Devices, "a/0") == joinsDuringStep {
			t.Errorf("the lost helper has joined during the step: %v; the job is on %v", joinsDuringStep, v.Devices)
		}
	}
}

func TestLateGroupKeepsItsHelpersWhileItMakesSteps(t *testing.T) {
	for _, attached := range []uint64{0, 1 << 20} {
		l, job := newLive(t, 4), lengthy(1, "t")
		job.Job.Cells, job.Job.AttachedBytes = 50e6, attached
		l.step(job)
		for range 60 {
			l.step(CallerSeen{JobID{1}})
			l.pass(time.Second)
		}
		if l.wantMembers(1, 4); len(l.grants) != 4 {
			t.Errorf("%+v", l.grants[4])
		}
	}
}

func TestIdleSmallWorkersReplaceABusyLargeWorker(t *testing.T) {
	for wait, want := range map[time.Duration]int{time.Hour: 4, 0: 1} {
		l, job := newLive(t, 4), heavy(2, "t")
		l.join("z", 16<<30)
		if wait == 0 {
			job.Job.SplitProfile.Repeated, job.Job.SplitProfile.Extension = 0.95, 0
		}
		busy := whole(1, State, wait+10*time.Second)
		busy.Job.MemoryBytes = 10 << 30
		l.step(busy)
		l.step(job)
		if wait == 0 {
			l.pass(9 * time.Second)
		}
		l.wantMembers(2, want)
	}
}

func TestHeldDevicesTakeAttachedJobsThatEndInTime(t *testing.T) {
	l := newLive(t, 4)
	l.step(whole(1, State, time.Hour))
	l.step(heavy(2, "t"))
	tiny := whole(3, Transaction, time.Millisecond)
	tiny.Job.AttachedBytes = 1 << 10
	l.step(tiny)
	l.step(CallerSeen{JobID{3}})
	l.wantMembers(3, 1)
}

func TestJobBehindHeldDevicesSaysSo(t *testing.T) {
	l := newLive(t, 4)
	l.step(whole(1, State, time.Minute))
	l.step(heavy(2, "t"))
	l.step(whole(3, Pruning, time.Hour))
	if v, _ := l.Job(JobID{3}); v.State != JobQueued || !strings.Contains(v.Decision, "has reserved 3 idle devices") {
		t.Errorf("%+v", v)
	}
}

func TestOversizedJobRecallsOptionalHelpers(t *testing.T) {
	l := newLive(t, 6)
	l.step(lengthy(1, "t"))
	l.pass(2 * time.Second)
	l.step(heavy(2, "u"))
	l.wantMembers(2, 4)
	l.wantMembers(1, 2)
}
