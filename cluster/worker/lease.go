package worker

import (
	"time"

	"rpp-node/cluster/internal/workerstate"
)

// watchLeases calls State.Expire at each deadline, which abandons the work whose lease has run out. It recomputes the
// next deadline after every change of the state, until the worker stops.
func (w *Worker) watchLeases() {
	for w.ctx.Err() == nil {
		w.mu.Lock()
		next, ok := w.state.NextDeadline()
		changed := w.changed
		w.mu.Unlock()
		wait := workerstate.MaxLease
		if ok {
			wait = next.Sub(w.cfg.Now())
		}
		t := time.NewTimer(wait)
		select {
		case <-t.C:
			w.update(w.state.Expire)
		case <-changed:
		case <-w.ctx.Done():
		}
		t.Stop()
	}
}
