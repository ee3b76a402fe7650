package jobs

import (
	"context"
	"sync"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/recording/timeline"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobplan"
)

const (
	// workerCacheMax is the number of jobs in each of the two generations of a workerCache.
	workerCacheMax = 4096
	// workerRetry is how long a job whose workers are unknown stays in the cache. The voter with its timeline may return.
	workerRetry = time.Minute
)

// workers is what is known of the workers of a job.
type workers struct {
	names   []string
	unknown string // why names may be incomplete; empty if it is complete
}

// workersIn reads the results of timelineOf.
func workersIn(line *rppv1.Timeline, unknown string) workers {
	if split := jobplan.SplitOf(line.GetSpans()); split != nil && split.Partial {
		unknown = "the leader has changed, and the work of the job's earlier coordinator is not recorded"
	}
	return workers{timeline.Workers(line), unknown}
}

func (w workers) setIn(m *rppv1.Job) {
	m.Workers, m.WorkerNames = uint32(len(w.names)), w.names
	m.WorkersUnknown = w.unknown
}

// workersOf returns the workers of a job, as timeline.Workers does. After lookUntil, unless that is zero, it no longer
// searches for the timeline of an ended job, because each search may wait for an unreachable voter.
func (js *Service) workersOf(ctx context.Context, j *fsm.Job, lookUntil time.Time) workers {
	if j.IsLive() {
		return workersIn(js.Leader.Leases(ctx, j.ID), "")
	}
	now := js.Self.Now()
	if cached, ok := js.Timelines.workers.get(j, now); ok {
		return cached
	}
	if !lookUntil.IsZero() && now.After(lookUntil) {
		return workers{unknown: "the voters have not been asked for the job's timeline yet, because a voter responds slowly"}
	}
	found := workersIn(js.timelineOf(ctx, j))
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
	workers
	at time.Time
}

func (c *workerCache) get(j *fsm.Job, now time.Time) (w workers, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	key := jobEnd{j.ID, j.FinishedMS}
	entry, ok := c.newer[key]
	if !ok {
		entry, ok = c.older[key]
	}
	return entry.workers, ok && (len(entry.names) > 0 || now.Sub(entry.at) < workerRetry)
}

// put never replaces known workers with none, because a search can miss a timeline that is being stored.
func (c *workerCache) put(j *fsm.Job, w workers, now time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	key := jobEnd{j.ID, j.FinishedMS}
	if len(c.newer[key].names) > 0 {
		return
	}
	if c.newer == nil || len(c.newer) == workerCacheMax {
		c.older, c.newer = c.newer, map[jobEnd]cachedWorkers{}
	}
	c.newer[key] = cachedWorkers{w, now}
}
