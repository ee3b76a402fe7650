package scheduler

import (
	"fmt"
	"testing"
	"time"
)

// The job kills every small worker, as it does in a container whose processes are killed together.
func TestJobThatKillsWorkersSeeksMoreMemory(t *testing.T) {
	s, now := New(DefaultConfig(), 1, start), start.Add(time.Minute)
	for i := range 7 {
		e := joinOf(WorkerID(fmt.Sprint("w", i)), 1)
		e.Process = 1
		if i == 6 {
			e.Devices[0].MemoryBytes *= 2
		}
		s.Step(now, e)
	}
	s.Step(now, JobAccepted{Job: jobNumber(0)})
	j := s.jobs[jobNumber(0).ID]
	for round := range uint64(isolateAfter) {
		l := j.leases[0]
		w := l.device.worker.id
		s.Step(now, Heartbeat{Worker: w, Devices: []DeviceState{{Device: l.device.id, Running: l.fence}}})
		s.Step(now, WorkerLost{Worker: w})
		restart := joinOf(w, 1)
		restart.Process = 2 + round
		s.Step(now, restart)
		checkAll(s)
	}
	if len(j.leases) != 1 || j.leases[0].device.worker.id != "w6" {
		t.Errorf("the job is not on the large worker: %s", j.decision)
	}
}
