package scheduler

import (
	"slices"
	"testing"
	"time"
)

// A job needs four small devices, one of which is slow to drop its helper. The other three must wait for it, instead of
// joining their old group again, and no further helper may be recalled.
func TestRecallIsNeitherUndoneNorRepeatedWhileAHelperLeaves(t *testing.T) {
	l := newLive(t, 6)
	l.join("z", 16<<30)
	busy := whole(1, State, time.Hour)
	busy.Job.MemoryBytes = 10 << 30
	l.step(busy)
	l.step(lengthy(2, "t"))
	l.pass(2 * time.Second)
	l.wantMembers(2, 6)

	slow := l.workers["d"]
	slow.clings = true
	l.step(heavy(3, "u"))
	l.pass(8 * time.Second)
	l.wantMembers(3, 0)
	fence := slow.parts[0].Fence
	slow.drop(fence)
	l.step(Dropped{Worker: "d", Fence: fence, Started: true})
	l.wantMembers(3, 4)
	if k := l.View().Counters; k.Recalls != 4 || k.Joins != 0 {
		t.Errorf("%d recalls and %d joins, want 4 and 0", k.Recalls, k.Joins)
	}
}

// A job needs two idle devices and two helpers, which are slow to leave. Their group must not replace them with the idle
// devices, because the job would then recall those, and so on.
func TestIdleDevicesWaitForTheHelpersThatAreRecalledWithThem(t *testing.T) {
	l := newLive(t, 6)
	l.config.SplitMax = 4
	l.join("z", 16<<30)
	busy := whole(1, State, time.Hour)
	busy.Job.MemoryBytes = 10 << 30
	l.step(busy)
	l.step(lengthy(2, "t"))
	l.pass(2 * time.Second)
	l.wantMembers(2, 4)

	for _, w := range l.workers {
		w.clings = true
	}
	l.step(heavy(3, "u"))
	for range 10 {
		l.pass(2 * time.Second)
		for _, h := range slices.Clone(l.jobs[JobID{2}].groupState.helpers) {
			if h.isCancelled() {
				l.workers[h.device.worker.id].drop(h.fence)
				l.step(Dropped{Worker: h.device.worker.id, Fence: h.fence, Started: true})
			}
		}
	}
	if k := l.View().Counters; k.Recalls != 2 || k.Joins != 0 {
		t.Errorf("%d recalls and %d joins, want 2 and 0", k.Recalls, k.Joins)
	}
	l.wantMembers(3, 4)
}
