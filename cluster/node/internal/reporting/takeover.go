package reporting

import (
	"context"
	"time"
)

// AwaitAfterElection gives the nodes time to reach a new leader. Reports and sessions are not replicated, so the leader
// knows nothing about running nodes at first. The function returns when arrived is true, at arrivalMax after the
// leader began, or in time for the deadline of ctx. It passes the time at which the leader began to arrived.
func AwaitAfterElection(ctx context.Context, l Leader, now time.Time, arrived func(began time.Time) bool) {
	began, leading := l.Began()
	remaining := min(arrivalMax-now.Sub(began), arrivalMax)
	if deadline, ok := ctx.Deadline(); ok {
		remaining = min(remaining, time.Until(deadline)/2)
	}
	if !leading || remaining <= 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, remaining)
	defer cancel()
	for !arrived(began) {
		select {
		case <-ctx.Done():
			return
		case <-time.After(arrivalPause):
		}
	}
}
