package workerstate

import (
	"slices"
	"time"
)

// A preemptor is an urgent part (a device's work on one job) that runs while the device's running part is paused.
// Heartbeats list the preemptor as waiting and the paused part as running, so that a leader that does not support
// pauses keeps both leases.

// admitPreemptor pauses a busy device's part and starts a preemptor, if a preemptor is ready and the device's memory
// can hold both.
func (s *State) admitPreemptor(d *Device) {
	pausedPart := d.running
	if !d.CanPause || pausedPart.abandoned {
		return
	}
	// A part that is itself urgent, or that must have the device to itself, is not paused.
	if pausedPart.preempts || pausedPart.Alone {
		return
	}
	usedBytes := pausedPart.usedBytes()
	at := slices.IndexFunc(d.queue, func(p *Part) bool {
		// A MemoryBytes of 0 means no limit. The paused part keeps its memory.
		fits := d.MemoryBytes == 0 || p.peakBytes <= d.MemoryBytes-usedBytes
		return p.preempts && p.fetched && fits
	})
	if at < 0 {
		return
	}
	p := d.queue[at]
	d.queue = slices.Delete(d.queue, at, at+1)
	d.preemptor = p
	p.phase, p.startedAt = running, s.cfg.Now()
	p.recordWaitSteps()
	pausedPart.pausedAt = p.startedAt
	s.cfg.Log.Info("part paused for an urgent part", "fence", pausedPart.fence, "urgent", p.fence)
	s.emit(Run{Part: p, PausedPart: pausedPart})
}

// freeDevice removes a part whose run has ended from its device. If the part was a preemptor, the clock of the paused
// part continues.
func (s *State) freeDevice(p *Part) {
	d := p.Device
	if d.preemptor != p {
		d.running = nil
		return
	}
	d.preemptor = nil
	if d.running != nil {
		d.running.paused += s.cfg.Now().Sub(d.running.pausedAt)
		d.running.pausedAt = time.Time{}
	}
}

// runClock measures how long a part has run. It stands still while the part is paused.
type runClock struct {
	startedAt time.Time     // zero while the part waits
	paused    time.Duration // the total of the pauses that have ended
	pausedAt  time.Time     // zero unless the part is paused now
}

func (t runClock) elapsed(now time.Time) time.Duration {
	if !t.pausedAt.IsZero() {
		now = t.pausedAt
	}
	return now.Sub(t.startedAt) - t.paused
}
