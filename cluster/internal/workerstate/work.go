package workerstate

import (
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
)

// work is how far a part's proof has come, in millionths.
type work struct {
	done, begun uint32
	doneAt      time.Time // when done last changed
}

// Advance records a device's report for the heartbeats. Whoever runs the part calls it, at any time.
func (p *Part) Advance(done, begun uint32, now time.Time) {
	next := &work{done, begun, now}
	if last := p.work.Load(); last != nil && last.done == done {
		next.doneAt = last.doneAt
	}
	p.work.Store(next)
}

// message returns nil if w is nil.
func (w *work) message(now time.Time) *internalv1.Work {
	if w == nil {
		return nil
	}
	return &internalv1.Work{Done: w.done, Begun: w.begun, DoneAgoMs: now.Sub(w.doneAt).Milliseconds()}
}
