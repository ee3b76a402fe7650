package jobs

import (
	"context"
	"sync"
	"time"

	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobplan"
)

const (
	// workerCacheMax is the number of jobs in each of the two generations of a workerCache.
	workerCacheMax = 4096
	// workerRetry is how long a job whose workers are unknown stays in the cache. The voter with its timeline may return.
	workerRetry = time.Minute
)

// workersOf returns the workers of a job. After lookUntil, unless that is zero, it no longer searches for the timeline
// of an ended job, because each search may wait for an unreachable voter.
func (js *Service) workersOf(ctx context.Context, j *fsm.Job, lookUntil time.Time) jobplan.Workers {
	if j.IsLive() {
		return jobplan.WorkersIn(js.Leader.Leases(ctx, j.ID), "")
	}
	now := js.Self.Now()
	if cached, ok := js.Timelines.workers.get(j, now); ok {
		return cached
	}
	if !lookUntil.IsZero() && now.After(lookUntil) {
		return jobplan.Workers{Unknown: "the voters have not been asked for the job's timeline yet, because a voter responds slowly"}
	}
	found := jobplan.WorkersIn(js.timelineOf(ctx, j))
	if ctx.Err() == nil {
		js.Timelines.workers.put(j, found, now)
	}
	return found
}

// workerCache remembers the workers of ended jobs. A console lists the same jobs every second, and a timeline
// can have a megabyte and lie on another voter. The zero value is an empty cache.
type workerCache struct {
	mu           sync.Mutex // guards the maps
	newer, older map[jobEnd]cachedWorkers
}

// jobEnd identifies one end of a job. A job that has failed can be submitted again, and then has other workers.
type jobEnd struct {
	id         fsm.JobID
	finishedMS int64
}

type cachedWorkers struct {
	jobplan.Workers
	at time.Time
}

func (c *workerCache) get(j *fsm.Job, now time.Time) (w jobplan.Workers, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	key := jobEnd{j.ID, j.FinishedMS}
	entry, ok := c.newer[key]
	if !ok {
		entry, ok = c.older[key]
	}
	return entry.Workers, ok && (len(entry.Names) > 0 || now.Sub(entry.at) < workerRetry)
}

// put never replaces known workers with none, because a search can miss a timeline that is being stored.
func (c *workerCache) put(j *fsm.Job, w jobplan.Workers, now time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	key := jobEnd{j.ID, j.FinishedMS}
	if len(c.newer[key].Names) > 0 {
		return
	}
	if c.newer == nil || len(c.newer) == workerCacheMax {
		c.older, c.newer = c.newer, map[jobEnd]cachedWorkers{}
	}
	c.newer[key] = cachedWorkers{w, now}
}
