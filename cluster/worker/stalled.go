package worker

import (
	"context"
	"sync/atomic"
	"time"
)

// pollsPerTimeout is how often untilStalled reads its counter within the timeout.
const pollsPerTimeout = 10

// untilStalled returns a context that also ends once a counter of progress has not changed for the timeout.
func untilStalled(ctx context.Context, progress *atomic.Uint64, timeout time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	seen := progress.Load()
	go func() {
		defer cancel()
		for unchanged := 0; unchanged < pollsPerTimeout; {
			select {
			case <-time.After(timeout / pollsPerTimeout):
			case <-ctx.Done():
				return
			}
			unchanged++
			if count := progress.Load(); count != seen {
				seen, unchanged = count, 0
			}
		}
	}()
	return ctx, cancel
}
