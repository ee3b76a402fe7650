package child

import (
	"context"
	"fmt"
	"math"
	"sync/atomic"
	"time"

	"rpp-node/cluster/worker"
)

// taskClock applies the time limits of a task. It stands still while the task is paused.
type taskClock struct {
	pauseClock             *pauseClock
	origin                 time.Time     // the task's start, less the pauses of earlier tasks
	totalLimit, stallLimit time.Duration // the task's TimeLimit and StallLimit
	lastProgress           atomic.Int64  // the elapsed time at the latest progress
}

func newTaskClock(p *pauseClock, t *worker.Task) *taskClock {
	return &taskClock{pauseClock: p, origin: time.Now().Add(-p.total()), totalLimit: t.TimeLimit, stallLimit: t.StallLimit}
}

// withTimeout is context.WithTimeout for a time that stands still during pauses.
func (p *pauseClock) withTimeout(ctx context.Context, timeout time.Duration) (context.Context, context.CancelFunc) {
	return newTaskClock(p, &worker.Task{TimeLimit: timeout}).watch(ctx)
}

func (c *taskClock) elapsed() time.Duration { return time.Since(c.origin) - c.pauseClock.total() }

// recordProgress starts the limit on the time without progress again.
func (c *taskClock) recordProgress() { c.lastProgress.Store(int64(c.elapsed())) }

// nextExpiry returns the time until the first limit expires, and the error that names that limit.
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
