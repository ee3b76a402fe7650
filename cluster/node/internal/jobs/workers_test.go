package jobs

import (
	"testing"
	"time"

	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobplan"
)

func TestWorkerCacheIsBoundedAndRetriesUnknownWorkers(t *testing.T) {
	var c workerCache
	now := time.Unix(1, 0)
	ended := func(ms int) *fsm.Job { return &fsm.Job{FinishedMS: int64(ms)} }
	c.put(ended(0), jobplan.Workers{Names: []string{"a"}}, now)
	c.put(ended(0), jobplan.Workers{}, now)
	c.put(ended(1), jobplan.Workers{}, now)
	if _, ok := c.get(ended(1), now); !ok {
		t.Error("a missing timeline is searched for again at once")
	}
	if _, ok := c.get(ended(1), now.Add(workerRetry)); ok {
		t.Error("a missing timeline is never searched for again")
	}
	if w, ok := c.get(ended(0), now.Add(workerRetry)); !ok || len(w.Names) != 1 {
		t.Errorf("the known workers became %q", w.Names)
	}
	for ms := range 2 * workerCacheMax {
		c.put(ended(2+ms), jobplan.Workers{Names: []string{"b"}}, now)
	}
	_, oldest := c.get(ended(0), now)
	_, recent := c.get(ended(workerCacheMax+2), now)
	if oldest || !recent {
		t.Errorf("the oldest job is cached: %t; a recent job is cached: %t", oldest, recent)
	}
}
