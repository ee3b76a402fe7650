package workerstate

import (
	"slices"
	"time"
)

// A part that pre-empts runs as a guest while its device's running part is paused. Heartbeats list the guest as waiting
// and the paused part as running, so that a leader that knows nothing of pauses keeps both.

// admitPreemptor pauses a busy device's part if a part that pre-empts is ready, and the device can hold both.
func (b *State) admitPreemptor(d *Device) {
	host := d.busy
	if !d.Pauses || host.given || host.preempts || host.Alone || host.Group != nil && !b.cfg.Grows {
		return
	}
	taken := max(host.peakBytes, d.ResidentBytes.Load())
	at := slices.IndexFunc(d.queue, func(p *Part) bool {
		return p.preempts && p.fetched && (d.MemoryBytes == 0 || p.peakBytes <= d.MemoryBytes-taken)
	})
	if at < 0 {
		return
	}
	p := d.queue[at]
	d.queue = slices.Delete(d.queue, at, at+1)
	d.preemptor, p.state, p.began = p, running, b.cfg.Now()
	p.noteWaits()
	host.pausedAt = p.began
	b.cfg.Log.Info("part paused for an urgent part", "fence", host.fence, "urgent", p.fence)
	b.do(Run{Part: p, Pauses: host})
}

// leave frees the place of a part that has ended. If that was a guest, the paused part continues.
func (b *State) leave(p *Part) {
	d := p.Device
	if d.preemptor != p {
		d.busy = nil
		return
	}
	if d.preemptor = nil; d.busy != nil {
		d.busy.paused, d.busy.pausedAt = d.busy.paused+b.cfg.Now().Sub(d.busy.pausedAt), time.Time{}
	}
}

// runTime is the clock of a part that has begun. It stands still while the part is paused.
type runTime struct {
	began    time.Time     // zero while the part waits
	paused   time.Duration // in earlier pauses
	pausedAt time.Time     // zero unless the part is paused now
}

func (t runTime) ran(now time.Time) time.Duration {
	if !t.pausedAt.IsZero() {
		now = t.pausedAt
	}
	return now.Sub(t.began) - t.paused
}
