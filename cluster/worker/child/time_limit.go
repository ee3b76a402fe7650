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
	pauses       *pauses
	origin       time.Time     // the task's start, less the pauses of earlier tasks
	total, stall time.Duration // the task's TimeLimit and StallLimit
	advancedAt   atomic.Int64  // the elapsed time at the latest progress
}

func newTaskClock(p *pauses, t *worker.Task) *taskClock {
	return &taskClock{pauses: p, origin: time.Now().Add(-p.total()), total: t.TimeLimit, stall: t.StallLimit}
}

// withTimeout is context.WithTimeout for a time that stands still during pauses.
func (p *pauses) withTimeout(ctx context.Context, timeout time.Duration) (context.Context, context.CancelFunc) {
	return newTaskClock(p, &worker.Task{TimeLimit: timeout}).watch(ctx)
}

func (c *taskClock) elapsed() time.Duration { return time.Since(c.origin) - c.pauses.total() }

// advanced starts the limit on the time without progress again.
func (c *taskClock) advanced() { c.advancedAt.Store(int64(c.elapsed())) }

// next returns the time until the first limit expires, and the error that names that limit.
func (c *taskClock) next() (left time.Duration, expired error) {
	left = math.MaxInt64
	now := c.elapsed()
	if c.stall > 0 {
		left = c.stall - (now - time.Duration(c.advancedAt.Load()))
		expired = fmt.Errorf("the proof made no progress for %s", c.stall)
	}
	if c.total > 0 && c.total-now <= left {
		left = c.total - now
		expired = fmt.Errorf("the proof did not finish within %s", c.total)
	}
	return left, expired
}

// watch returns a context that ends when a limit expires. Its cause then names that limit.
func (c *taskClock) watch(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	go func() {
		for ctx.Err() == nil {
			left, expired := c.next()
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
