package scheduler

import (
	"math"
	"testing"
	"time"
)

// newKeyGroup has a group of four that has just begun a proof of 20 minutes on one device.
func newKeyGroup(t *testing.T) (l *live, coordinator *liveWorker) {
	l = newLive(t, 4)
	l.step(lengthy(1, "t"))
	return l, l.workers[l.wantMembers(1, 4).Devices[0].worker()]
}

// makeKeys lets all devices work on a key that takes the given time, between two fractions of it.
func (l *live) makeKeys(from, to float64, whole time.Duration) {
	for done := from; done < to; done += 1 / whole.Seconds() {
		for _, w := range l.workers {
			w.key = Work{Stage: StageKey, Done: done, Begun: done}
		}
		l.pass(time.Second)
	}
}

func TestKeyMayOutlastEveryLimitWhileItAdvances(t *testing.T) {
	l := newLive(t, 4)
	job := lengthy(1, "t")
	job.Job.Cells /= 40
	l.step(job)
	limit := l.jobs[JobID{1}].leases[0].stallLimit
	l.makeKeys(0, 1, 3*limit)
	if v := l.wantMembers(1, 4); v.Attempts > 1 || len(l.grants) != 4 {
		t.Errorf("%d grants: %+v", len(l.grants), v)
	}
}

func TestDeviceThatHangsInItsKeyIsReplaced(t *testing.T) {
	l, coordinator := newKeyGroup(t)
	first := l.jobs[JobID{1}].leases[0]
	limit := l.groups.stepLimit(first)
	l.makeKeys(0, 0.5, 3*limit)
	coordinator.stuck = true
	l.pass(limit - l.config.Lease)
	l.wantMembers(1, 4)
	l.pass(2 * l.config.Lease)
	if v := l.wantMembers(1, 3); v.Devices[0] == first.device.id {
		t.Errorf("%+v", v)
	}
}

func TestSuccessorMayFinishItsKey(t *testing.T) {
	l, coordinator := newKeyGroup(t)
	l.makeKeys(0, 0.1, time.Minute)
	l.report(coordinator.hello.Worker, 1, Crashed)
	for _, w := range l.workers {
		w.ending = true
	}
	successor := l.jobs[JobID{1}].leases[0]
	l.makeKeys(0.1, 0.9, 2*time.Hour)
	if v := l.wantMembers(1, 3); successor.isCancelled() || v.Progress.Stage != StageKey {
		t.Errorf("%+v", v)
	}
}

// A coordinator without the memory for other shards must wait for a helper that is still loading.
func TestHelperStaysInItsGroupWhileItLoads(t *testing.T) {
	for stage, set := range map[string]func(w *liveWorker, done float64){
		StageReceive: func(w *liveWorker, done float64) { w.received = done },
		StageKey: func(w *liveWorker, done float64) {
			w.key, w.stuck = Work{Stage: StageKey, Done: done, Begun: done}, true
		},
	} {
		l, coordinator := newKeyGroup(t)
		first := l.jobs[JobID{1}].leases[0]
		helper, limit := l.workers[first.groupLeases()[1].device.worker.id], l.groups.stepLimit(first)
		coordinator.stuck, coordinator.awaited = true, 1
		for second := range 3 * limit / time.Second {
			set(helper, float64(second+1)/(4*limit.Seconds()))
			l.pass(time.Second)
		}
		l.wantMembers(1, 4)
		l.pass(limit + 2*l.config.Lease)
		if len(helper.parts) != 0 {
			t.Errorf("stage %s: a helper that has stopped advancing stays in the group", stage)
		}
	}
}

func TestProgressShowsTheTracesAndTheKey(t *testing.T) {
	l, coordinator := newKeyGroup(t)
	proof := l.wantMembers(1, 4).Progress.Left
	want := func(stage string, done float64, left time.Duration) {
		t.Helper()
		p := l.wantMembers(1, 4).Progress
		if p.Stage != stage || math.Abs(p.StageDone-done) > 0.01 || p.Done != 0 || p.Late || (p.Left-proof-left).Abs() > 5*time.Second {
			t.Errorf("%+v, want stage %s at %.2f with %v left", p, stage, done, proof+left)
		}
	}
	for second := range 40 {
		coordinator.received = float64(second+1) / 100
		l.pass(time.Second)
	}
	want(StageReceive, 0.4, time.Minute)
	coordinator.received = 0
	l.makeKeys(0, 0.25, 8*time.Minute)
	want(StageKey, 0.25, 6*time.Minute)
	l.makeKeys(0.25, 0.75, time.Hour)
	l.makeKeys(0.75, 0.999, 4*time.Minute)
	want(StageKey, 0.99, 20*time.Second)
	coordinator.key.Done, coordinator.key.Begun = 1, 1
	l.pass(time.Second)
	want(StageLoad, 0, 0)
}
