package scheduler

import (
	"slices"
	"testing"
	"time"
)

func TestLongJobBeginsWithItsShareOfTheDevices(t *testing.T) {
	for _, tenant := range []string{"first", "second"} {
		l := newLive(t, 16)
		l.step(lengthy(1, "first"))
		l.pass(2 * time.Second)
		l.step(lengthy(2, tenant))
		at := slices.IndexFunc(l.grants, func(g Grant) bool { return g.Job == JobID{2} })
		if at < 0 || len(l.grants[at].Participants) != 8 || l.View().Counters.Joins > 0 {
			t.Errorf("tenant %s: the grants are %+v", tenant, l.grants[16:])
		}
	}
}

func TestNewJobTakesNoHelpersThatWouldLoseMoreThanItGains(t *testing.T) {
	l, short := newLive(t, 4), lengthy(2, "t")
	short.Job.Cells /= 20
	short.Job.MemoryBytes = l.workers["b"].hello.Devices[0].MemoryBytes // It cannot be a preemptor.
	l.step(lengthy(1, "t"))
	l.pass(2 * time.Minute)
	l.step(short)
	l.pass(20 * time.Second)
	l.wantMembers(2, 1)
	l.wantMembers(1, 3)
}

// The rates of equal devices differ by chance. Other devices can join the job, so it does not wait for the best of them.
func TestJoinableJobDoesNotWaitForASlightlyFasterDevice(t *testing.T) {
	l := newLive(t, 2)
	l.workers["a"].hello.Devices[0].Rates = map[string]float64{"": 15e6}
	l.rejoin("a")
	l.step(whole(1, State, 10*time.Second))
	l.step(lengthy(2, "t"))
	if v, _ := l.Job(JobID{2}); !slices.Equal(v.Devices, []DeviceID{"b/0"}) {
		t.Errorf("%+v", v)
	}
}

// A more urgent job stays queued although devices are idle, so it has no right to them.
func TestLongJobBeginsWithHelpersBesideAJobThatCannotStart(t *testing.T) {
	l, blocked := newLive(t, 8), heavy(1, "u")
	blocked.Job.Class = Consensus
	l.handleEvent(blocked)
	l.jobs[JobID{1}].groupState.retryAt = l.at.Add(time.Minute)
	l.step(lengthy(2, "t"))
	l.wantMembers(2, 8)
}
