package worker

import (
	"context"
	"errors"
	"time"

	"rpp-node/cluster/internal/workerstate"
)

var errNoLeader = errors.New("no leader has taken the devices' proofs")

// Drain makes the worker decline new work, and hands the work that has not begun back to the leader. It returns when
// the leader has acknowledged the reports of the remaining work, or with ctx's error. If only reports are left and there
// is no leader, Drain gives up after workerstate.ReportWait, however much time ctx allows for long proofs, because the
// whole cluster may be shutting down.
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

// Reclaim announces that the machine will be shut down at the given time (a spot instance's notice). The worker drains,
// and hands back the work that cannot finish in time.
func (w *Worker) Reclaim(at time.Time) { w.update(func() { w.state.Reclaim(at) }) }
