package worker

import (
	"context"
	"errors"
	"time"

	"rpp-node/cluster/internal/workerstate"
)

var errNoLeader = errors.New("no leader has taken the devices' proofs")

// Drain has the worker take no more parts. Parts that wait are handed back; Drain returns
// when those that run have been reported and the reports taken, or with ctx's error. ctx may allow an hour for a
// long proof, but the wait for a leader afterwards is short, because the whole cluster may be shutting down.
func (w *Worker) Drain(ctx context.Context) error {
	w.update(w.state.Drain)
	var noLeader <-chan time.Time
	for {
		w.mu.Lock()
		drained, awaitsLeader, changed := w.state.Drained(), w.state.AwaitsLeader(), w.changed
		w.mu.Unlock()
		switch {
		case drained:
			return nil
		case !awaitsLeader:
			noLeader = nil
		case noLeader == nil:
			noLeader = time.After(workerstate.ReportWait)
		}
		select {
		case <-changed:
		case <-noLeader:
			return errNoLeader
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// Reclaim says that the machine will be gone at that time (a spot instance's notice).
func (w *Worker) Reclaim(at time.Time) { w.update(func() { w.state.Reclaim(at) }) }
