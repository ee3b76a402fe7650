package child

import (
	"context"
	"fmt"
	"math"
	"sync/atomic"
	"time"

	"rpp-node/cluster/worker"
)

// taskClock enforces the two time limits of a task: one on its total time, and one on the time without progress (a
// stall). The clock stands still while the device is paused for a pre-empting task.
type taskClock struct {
	pauseClock             *pauseClock   // sums the pauses of the device, including those before this task
	origin                 time.Time     // the task's start minus all earlier pauses, which cancel out in elapsed
	totalLimit, stallLimit time.Duration // the task's TimeLimit and StallLimit; 0 means no limit
	lastProgress           atomic.Int64  // the value of elapsed at the latest progress, in nanoseconds
}

func newTaskClock(p *pauseClock, t *worker.Task) *taskClock {
	return &taskClock{pauseClock: p, origin: time.Now().Add(-p.total()), totalLimit: t.TimeLimit, stallLimit: t.StallLimit}
}

// withTimeout is like context.WithTimeout, but the time during which the device is paused does not count.
func (p *pauseClock) withTimeout(ctx context.Context, timeout time.Duration) (context.Context, context.CancelFunc) {
	return newTaskClock(p, &worker.Task{TimeLimit: timeout}).watch(ctx)
}

// elapsed returns the time since the task's start, without the pauses since then.
func (c *taskClock) elapsed() time.Duration { return time.Since(c.origin) - c.pauseClock.total() }

// recordProgress restarts the stall limit.
func (c *taskClock) recordProgress() { c.lastProgress.Store(int64(c.elapsed())) }

// nextExpiry returns the time until the first limit expires, and the error that names that limit. Without limits, it
// returns the longest duration and nil.
func (c *taskClock) nextExpiry() (left time.Duration, expired error) {
	left = math.MaxInt64
	now := c.elapsed()
	if c.stallLimit > 0 {
		left = c.stallLimit - (now - time.Duration(c.lastProgress.Load()))
		expired = fmt.Errorf("the proof made no progress for %s", c.stallLimit)
	}
	if c.totalLimit > 0 && c.totalLimit-now <= left {
		left = c.totalLimit - now
		expired = fmt.Errorf("the proof did not finish within %s", c.totalLimit)
	}
	return left, expired
}

// watch returns a context that ends when a limit expires. Its cause then names that limit.
func (c *taskClock) watch(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	go func() {
		for ctx.Err() == nil {
			// Progress or a pause during the wait postpones the expiry, so it is computed again after each wait.
			left, expired := c.nextExpiry()
			if left <= 0 {
				cancel(expired)
				return
			}
			select {
			case <-time.After(max(left, time.Millisecond)):
			case <-ctx.Done():
			}
		}
	}()
	return ctx, func() { cancel(nil) }
}
