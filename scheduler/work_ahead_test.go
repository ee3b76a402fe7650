package scheduler

import (
	"testing"
	"time"
)

func TestWorkAheadOverloadsOnlyItsTenant(t *testing.T) {
	s := New(DefaultConfig(), 1, start)
	s.Step(start, joinOf("w", 1))
	s.Step(start.Add(time.Second), JobAccepted{Job: jobNumber(0)}) // No device is idle.
	ahead := WorkAhead{ID: [32]byte{1}, Tenant: "t", RateKey: "aggregate/join", Class: classCount - 1}
	for _, ahead.Cells = range []uint64{1 << 36, 1, 1 << 37, 0} {
		s.Step(start, ahead)
		for _, tenant := range []string{"t", "u"} {
			v := s.CheckAdmission(start, AdmissionRequest{Tenant: tenant, RateKey: "k", Class: ahead.Class})
			if v.OK != (tenant == "u" || ahead.Cells <= 1) || !v.OK && v.Code != CodeOverload || v.Reservation != 0 {
				t.Errorf("tenant %s with %d cells ahead: %+v", tenant, ahead.Cells, v)
			}
		}
	}
	s.Step(start, JobFinished{ID: jobNumber(0).ID})
	if len(s.announcedWork) != 0 || s.View().Backlog != 0 {
		t.Errorf("left: %v", s.announcedWork)
	}
}

func TestNodeHasTheAgeOfItsAggregation(t *testing.T) {
	c := DefaultConfig()
	c.HoldOff = 0
	s := New(c, 1, start)
	older, node := jobNumber(0), jobNumber(1)
	older.Accepted = start.Add(-time.Second)
	node.Tenant, node.Class, node.Accepted, node.OrderedAt = older.Tenant, older.Class, start, start.Add(-time.Minute)
	s.Step(start, JobAccepted{Job: older})
	s.Step(start, JobAccepted{Job: node})
	for _, a := range s.Step(start, joinOf("w", 1)) {
		if g, ok := a.(Grant); ok {
			if g.Job != node.ID || g.Waited != 0 {
				t.Errorf("the first grant is %+v", g)
			}
			return
		}
	}
	t.Error("nothing was granted")
}

func TestReaches(t *testing.T) {
	for _, c := range []struct {
		worker, job uint32
		want        bool
	}{
		{5, 5, true}, {4, 5, false}, {6, 5 | LevelAggregates, false},
		{5 | LevelAggregates, 5 | LevelAggregates, true}, {5 | LevelAggregates, 4, true}, {5 | LevelAggregates, 6, false},
	} {
		if got := levelSupports(c.worker, c.job); got != c.want {
			t.Errorf("worker %#x, job %#x: %v", c.worker, c.job, got)
		}
	}
}
