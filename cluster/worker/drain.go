package worker

import (
	"context"
	"time"
)

// Drain has the worker take no more parts. Parts that wait are handed back; Drain returns
// when those that run have been reported and the reports taken, or with ctx's error.
func (w *Worker) Drain(ctx context.Context) error {
	w.update(w.books.Drain)
	for {
		w.mu.Lock()
		left, changed := len(w.books.Parts()), w.changed
		w.mu.Unlock()
		if left == 0 {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// Reclaim says that the machine will be gone at that time (a spot instance's notice).
func (w *Worker) Reclaim(at time.Time) { w.update(func() { w.books.Reclaim(at) }) }
