package scheduler

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// Each job takes one second on one device. The waiting work falls with every worker that joins.
func TestWaitingWorkFallsWhenWorkersJoin(t *testing.T) {
	c := DefaultConfig()
	c.HoldOff = 0
	s := New(c, 1, start)
	for i := range 60 {
		s.Step(start, JobAccepted{Job: jobNumber(i)})
	}
	if v := s.View(); v.WaitingWork <= 0 {
		t.Errorf("60 jobs wait without a worker, but the waiting work is %v", v.WaitingWork)
	}
	last := time.Minute
	for i := range 4 {
		s.Step(start, joinOf(WorkerID(fmt.Sprint("w", i)), 2))
		v := s.View()
		want := time.Duration(v.Queued) * time.Second / 2
		if (v.WaitingWork-want).Abs() > time.Millisecond || v.WaitingWork >= last {
			t.Errorf("%d workers with two devices each, %d jobs queued: %v, want %v and less than %v", i+1, v.Queued, v.WaitingWork, want, last)
		}
		last = v.WaitingWork
	}
}

func TestStrandedJobIsShownButIsNoBacklog(t *testing.T) {
	s, now := New(DefaultConfig(), 1, start), start.Add(time.Minute)
	s.Step(start, joinOf("w", 1))
	large := jobNumber(0)
	large.MemoryBytes = 1 << 40
	s.Step(now, JobAccepted{Job: large})
	if v := s.View(); v.Stranded != 1 || !strings.Contains(v.StrandedReason, "1048576 MiB") || v.Backlog != 0 || v.Classes[large.Class].Queued != 1 {
		t.Errorf("the view is %+v", v)
	}
	s.Step(now, JobCancelled{large.ID})
	if checkAll(s); s.View().Stranded != 0 {
		t.Error("the cancelled job is still stranded")
	}
}

func TestStrandedAggregationDoesNotLockItsTenantOut(t *testing.T) {
	s, now := New(DefaultConfig(), 1, start), start.Add(time.Minute)
	s.Step(start, joinOf("w", 1))
	node := jobNumber(0)
	node.RateKey, node.Level = "aggregate/lift", LevelAggregates
	s.Step(now, JobAccepted{Job: node})
	s.Step(now, WorkAhead{Tenant: node.Tenant, RateKey: node.RateKey, Class: node.Class, Cells: 1000 * node.Cells})
	if v := s.Admit(now, AdmissionRequest{Tenant: node.Tenant, RateKey: "k", Class: classCount - 1}); !v.OK {
		t.Errorf("refused: %s", v.Reason)
	}
}

func TestRunningJobIsNoWaitingWork(t *testing.T) {
	c := DefaultConfig()
	c.HoldOff = 0
	s := New(c, 1, start)
	s.Step(start, joinOf("w", 1))
	s.Step(start, joinOf("idle", 1))
	long := jobNumber(0)
	long.Cells *= 600
	s.Step(start, JobAccepted{Job: long})
	if v := s.View(); v.Leased != 1 || v.WaitingWork != 0 || v.BusyWorkers != 1 {
		t.Errorf("%d jobs run on %d workers, and the waiting work is %v", v.Leased, v.BusyWorkers, v.WaitingWork)
	}
}

func TestQueueOfAServedTenantIsNotUnserved(t *testing.T) {
	c := DefaultConfig()
	c.HoldOff = 0
	s := New(c, 1, start)
	s.Step(start, joinOf("w", 1))
	for i, tenant := range []string{"served", "served", "waiting"} {
		j := jobNumber(i)
		j.Tenant, j.RateKey, j.Cells, j.Accepted = tenant, "registered/koalabear/keccak", 600*j.Cells, start.Add(time.Duration(i)*time.Second)
		s.Step(j.Accepted, JobAccepted{Job: j})
	}
	s.Step(start.Add(3*time.Second), Tick{})
	if v := s.View(); v.Leased != 1 || v.OldestUnproven != 3*time.Second || v.OldestUnserved != time.Second {
		t.Errorf("%d jobs run; the oldest job is %s old, and the oldest unserved job %s", v.Leased, v.OldestUnproven, v.OldestUnserved)
	}
}

func TestJobBehindOtherJobsSaysWhenADeviceIsFree(t *testing.T) {
	for workers, want := range map[int]string{
		1: "waiting for a free device: a/0 is busy with other jobs, which should end in about 9 minutes",
		2: "waiting for a free device: all 2 suitable devices are busy, and the first should be free in about 9 minutes",
	} {
		l := newLive(t, workers)
		l.config.QueueDepth = 1
		for i := range workers {
			l.step(whole(byte(1+i), State, time.Duration(1+i)*10*time.Minute))
		}
		l.step(whole(9, State, time.Minute))
		l.pass(time.Minute)
		if v, _ := l.Job(JobID{9}); v.Decision != want {
			t.Errorf("with %d workers, the reason is %q, want %q", workers, v.Decision, want)
		}
	}
}
