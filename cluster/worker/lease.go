package worker

import (
	"time"

	"rpp-node/cluster/internal/workerstate"
)

// watchLeases calls State.Expire at each deadline, which abandons the work whose lease has run out. It recomputes the
// next deadline after every change of the state, until the worker stops. A lease is the leader's permission, for a
// limited time, to work on a job.
func (w *Worker) watchLeases() {
	for w.ctx.Err() == nil {
		w.mu.Lock()
		next, ok := w.state.NextDeadline()
		changed := w.changed
		w.mu.Unlock()
		wait := workerstate.MaxLease // Without a deadline, any long wait will do, because a change ends it.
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
