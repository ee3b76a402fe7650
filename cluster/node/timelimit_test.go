package node

import (
	"testing"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/cluster/node/internal/policy"
	"rpp-node/prover/engine"
	"rpp-node/prover/usercircuit/registered"
	"rpp-node/scheduler"
)

// grantedTime returns the time limit that a leader gives to a user's job on a device with many threads.
func grantedTime(t *testing.T, c config.Config, cells uint64) time.Duration {
	t.Helper()
	now := time.Unix(1000, 0)
	s := scheduler.New(policy.SchedulerConfig(c, ""), 1, now)
	now = now.Add(time.Hour)
	s.Step(now, scheduler.WorkerJoined{Worker: "w", Devices: []scheduler.Device{{ID: "w/0", Threads: 32, MemoryBytes: 1 << 40}}})
	job := scheduler.Job{ID: scheduler.JobID{1}, Tenant: "t", RateKey: "registered/f/h", Cells: cells, Accepted: now}
	for _, action := range s.Step(now, scheduler.JobAccepted{Job: job}) {
		if grant, ok := action.(scheduler.Grant); ok {
			return grant.TimeLimit
		}
	}
	t.Fatal("the job was not granted")
	return 0
}

// By default, a job must be able to finish even if a single core is left of its group.
func TestTimeLimitFollowsTheWork(t *testing.T) {
	const (
		mispredicted = 2 // the count of work, and the randomness of grinding
		repeated     = 3 // frugal mode, or a job without a valid proof that is checked row by row and proved again
		slowed       = 2 // a core that is slower, or shared
	)
	for _, work := range []time.Duration{time.Second, 215 * time.Second, time.Hour, 100 * time.Hour} {
		limit := grantedTime(t, config.Default(), uint64(work/engine.CellCost))
		if limit < mispredicted*repeated*slowed*work || limit > max(2*time.Minute, 21*work) {
			t.Errorf("%s of work has the time limit %s", work, limit)
		}
	}
	if limit := grantedTime(t, config.Default(), registered.MaxCells); limit < repeated*registered.MaxCells*engine.CellCost {
		t.Errorf("the most work has the time limit %s", limit)
	}
}

func TestOperatorsTimeLimitApplies(t *testing.T) {
	c := config.Default()
	c.Devices.CircuitTimeLimit = config.Duration(time.Hour)
	if limit := grantedTime(t, c, registered.MaxCells); limit != time.Hour {
		t.Errorf("the time limit is %s", limit)
	}
}
