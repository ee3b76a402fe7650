package workerstate

import (
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
)

// The methods in this file record the progress of a part (a device's work on one job) for the heartbeats. They replace
// immutable values atomically, so they do not need the lock of the State.

// progress is the share of some work, in millionths, that is finished (done), and finished or under way (begun).
type progress struct {
	done, begun uint32
	doneAt      time.Time // when done last changed
}

// SetProgress records the progress of the proof, as the device reports it.
func (p *Part) SetProgress(done, begun uint32, now time.Time) {
	p.proofProgress.Store(p.proofProgress.Load().next(done, begun, now))
}

// SetKeyProgress records the progress of the proving key that the device makes before the proof.
func (p *Part) SetKeyProgress(done, begun uint32, now time.Time) {
	p.keyProgress.Store(p.keyProgress.Load().next(done, begun, now))
}

// next returns a new progress with the given values. It keeps the doneAt of w, which may be nil, if done is unchanged.
func (w *progress) next(done, begun uint32, now time.Time) *progress {
	if w != nil && w.done == done {
		now = w.doneAt
	}
	return &progress{done, begun, now}
}

// message encodes w for a heartbeat. It returns nil if w is nil.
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

// TrackWitness makes the heartbeats report how much of a witness of size bytes has arrived. They call received from any
// goroutine. A size of 0 ends the reports.
func (p *Part) TrackWitness(size int64, received func() int64) {
	if size == 0 {
		p.incoming.Store(nil)
		return
	}
	p.incoming.Store(&incomingWitness{size, received})
}

// describeWitness adds the received share of an incoming witness, in millionths, to a heartbeat.
func (p fencedPart) describeWitness(m *internalv1.DeviceState) {
	if a := p.incoming.Load(); a != nil {
		m.Receiving = append(m.Receiving, &internalv1.Receiving{Fence: p.fence.Message(), Done: uint32(1e6 * a.received() / a.size)})
	}
}
