package scheduler

import (
	"fmt"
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

func TestRunningJobIsNoWaitingWork(t *testing.T) {
	c := DefaultConfig()
	c.HoldOff = 0
	s := New(c, 1, start)
	s.Step(start, joinOf("w", 1))
	long := jobNumber(0)
	long.Cells *= 600
	s.Step(start, JobAccepted{Job: long})
	if v := s.View(); v.Leased != 1 || v.WaitingWork != 0 {
		t.Errorf("%d jobs run, and the waiting work is %v", v.Leased, v.WaitingWork)
	}
}
