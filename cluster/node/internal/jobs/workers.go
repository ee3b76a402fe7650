package jobs

import (
	"context"
	"sync"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/recording/timeline"
	"rpp-node/cluster/state/fsm"
)

const (
	// workerCacheMax is the number of jobs in each of the two generations of a workerCache.
	workerCacheMax = 4096
	// workerRetry is how long a job whose workers are unknown stays in the cache. The voter with its timeline may return.
	workerRetry = time.Minute
)

func setWorkers(m *rppv1.Job, names []string) {
	m.Workers, m.WorkerNames = uint32(len(names)), names
}

// workersOf returns the workers of a job, as timeline.Workers does. After lookUntil, unless that is zero, it no longer
// searches for the timeline of an ended job, because each search may wait for an unreachable voter.
func (js *Service) workersOf(ctx context.Context, j *fsm.Job, lookUntil time.Time) []string {
	if j.IsLive() {
		return timeline.Workers(js.Leader.Leases(ctx, j.ID))
	}
	now := js.Self.Now()
	if names, ok := js.Timelines.workers.get(j, now); ok || !lookUntil.IsZero() && now.After(lookUntil) {
		return names
	}
	names := timeline.Workers(js.timelineOf(ctx, j))
	if ctx.Err() == nil {
		js.Timelines.workers.put(j, names, now)
	}
	return names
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
	names []string
	at    time.Time
}

func (c *workerCache) get(j *fsm.Job, now time.Time) (names []string, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	key := jobEnd{j.ID, j.FinishedMS}
	entry, ok := c.newer[key]
	if !ok {
		entry, ok = c.older[key]
	}
	return entry.names, ok && (len(entry.names) > 0 || now.Sub(entry.at) < workerRetry)
}

// put never replaces known workers with none, because a search can miss a timeline that is being stored.
func (c *workerCache) put(j *fsm.Job, names []string, now time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	key := jobEnd{j.ID, j.FinishedMS}
	if len(c.newer[key].names) > 0 {
		return
	}
	if c.newer == nil || len(c.newer) == workerCacheMax {
		c.older, c.newer = c.newer, map[jobEnd]cachedWorkers{}
	}
	c.newer[key] = cachedWorkers{names, now}
}
