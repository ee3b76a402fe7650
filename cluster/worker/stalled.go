package worker

import (
	"context"
	"sync/atomic"
	"time"
)

// looksPerTimeout is how often untilStalled reads its counter within the timeout.
const looksPerTimeout = 10

// untilStalled returns a context that also ends once a counter of progress has not changed for the timeout.
func untilStalled(ctx context.Context, progress *atomic.Uint64, timeout time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	seen := progress.Load()
	go func() {
		defer cancel()
		for unchanged := 0; unchanged < looksPerTimeout; {
			select {
			case <-time.After(timeout / looksPerTimeout):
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
