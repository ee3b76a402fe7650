package scheduler

import (
	"testing"
	"time"
)

func TestViewOfAttachedJobs(t *testing.T) {
	s := quiet()
	j := jobNumber(0)
	j.Accepted, j.AttachedBytes = start.Add(-time.Hour), 1
	for _, step := range []struct {
		event         Event
		absent, unfed int
		oldest        time.Duration
	}{
		{JobAccepted{Job: j}, 1, 0, 0},
		{CallerSeen{j.ID}, 0, 0, time.Hour},
		{joinOf("w", 1), 0, 1, 0},
		{Heartbeat{Worker: "w", Devices: []DeviceState{{Device: "w/0", Running: Fence{1, 1}}}}, 0, 0, time.Hour},
	} {
		s.Step(start, step.event)
		if v := s.View(); v.CallerAbsent != step.absent || v.Unfed != step.unfed || v.OldestUnproven != step.oldest {
			t.Errorf("after %T: %d absent, %d unfed, the oldest has %v", step.event, v.CallerAbsent, v.Unfed, v.OldestUnproven)
		}
	}
}
