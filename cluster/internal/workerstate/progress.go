package workerstate

import (
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
)

// progress is how far a part's proof has come, in millionths.
type progress struct {
	done, begun uint32
	doneAt      time.Time // when done last changed
}

// SetProgress records a device's report for the heartbeats. Whoever runs the part calls it, at any time.
func (p *Part) SetProgress(done, begun uint32, now time.Time) {
	p.proofProgress.Store(p.proofProgress.Load().next(done, begun, now))
}

// SetKeyProgress is Advance for the key that the device makes before the proof.
func (p *Part) SetKeyProgress(done, begun uint32, now time.Time) {
	p.keyProgress.Store(p.keyProgress.Load().next(done, begun, now))
}

// next returns the state that follows w, which may be nil.
func (w *progress) next(done, begun uint32, now time.Time) *progress {
	if w != nil && w.done == done {
		now = w.doneAt
	}
	return &progress{done, begun, now}
}

// message returns nil if w is nil.
func (w *progress) message(now time.Time) *internalv1.Work {
	if w == nil {
		return nil
	}
	return &internalv1.Work{Done: w.done, Begun: w.begun, DoneAgoMs: now.Sub(w.doneAt).Milliseconds()}
}

// incomingWitness is a witness that a worker is receiving.
type incomingWitness struct {
	size     int64
	received func() int64
}

// TrackWitness has the heartbeats report how many bytes of a witness have been received. They call that function at
// any time. A size of 0 ends the reports. Whoever fetches the witness calls it, at any time.
func (p *Part) TrackWitness(size int64, received func() int64) {
	if size == 0 {
		p.incoming.Store(nil)
		return
	}
	p.incoming.Store(&incomingWitness{size, received})
}

// describeWitness adds a witness that is on its way to a heartbeat.
func (p fencedPart) describeWitness(m *internalv1.DeviceState) {
	if a := p.incoming.Load(); a != nil {
		m.Receiving = append(m.Receiving, &internalv1.Receiving{Fence: p.fence.Message(), Done: uint32(1e6 * a.received() / a.size)})
	}
}
