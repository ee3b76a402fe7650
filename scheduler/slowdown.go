package scheduler

import (
	"slices"
	"time"
)

// A device that seems slow gets no job while other devices are free, so no later proof would correct its rate. A
// slowdown is often temporary, for example while another program runs on the machine. The scheduler therefore returns a
// slowed device to its normal rate:
//
//   - at once, when one of its proofs has the normal speed again (noteMeasurement);
//   - otherwise after a while without a measurement, which doubles with each slow proof in a row (expireSlowdowns).
//
// For example, a device that has needed 30 s instead of 1 s is tried again after a minute. If it stays slow, it is tried
// after 2, 4 and finally 64 minutes.

const (
	// A slowdown that was measured once lasts for slowdownMin, or for the time of the slow proof if that is longer.
	// Further slow proofs double this up to slowdownDoublingsMax times.
	slowdownMin          = time.Minute
	slowdownDoublingsMax = 6
	// slowdownCheckPause is the time between two searches for expired slowdowns.
	slowdownCheckPause = 5 * time.Second
	// slowedFactor is the factor above the normal cell time from which a device counts as slowed.
	slowedFactor = 1.5
)

// rateHistory is what the scheduler knows about one rate of a device, besides its value.
type rateHistory struct {
	offered   float64   // the cell time that the worker has offered, or that was assumed before the first measurement
	slowCount int       // the slow measurements in a row
	expiresAt time.Time // of the slowdown; zero if there is none
}

// normalCellTime returns the cell time that the device should have when nothing slows it. It is never better than the
// best measured time of the other devices, because a calibration may be too optimistic for all of them. It is zero if no
// other device was measured.
func (s *Scheduler) normalCellTime(d *device, rate int) (ns float64) {
	for _, other := range s.devices {
		if other == d || other.rateHistory[rate] == nil || !other.isInService() {
			continue
		}
		if ns == 0 || other.cellTimes[rate] < ns {
			ns = other.cellTimes[rate]
		}
	}
	if ns == 0 {
		return 0
	}
	return max(ns, d.rateHistory[rate].offered)
}

// noteMeasurement records that a proof has taken the time wall, which is ns for each cell. If that ends a slowdown, it
// restores the normal cell time. The caller then sets the new cell time.
func (s *Scheduler) noteMeasurement(d *device, rate int, ns float64, wall time.Duration) {
	h := d.rateHistory[rate]
	if h == nil {
		h = &rateHistory{offered: d.cellTime(rate)}
		d.rateHistory[rate] = h
	}
	if ns > slowedFactor*h.offered && ns > slowedFactor*s.normalCellTime(d, rate) {
		lasts := min(max(wall, slowdownMin), durationMax>>slowdownDoublingsMax) << min(h.slowCount, slowdownDoublingsMax)
		h.expiresAt = s.now.Add(lasts)
		h.slowCount++
		return
	}
	h.slowCount = 0
	if !h.expiresAt.IsZero() {
		s.endSlowdown(d, rate)
	}
}

// endSlowdown restores the normal cell time. While that is unknown, the slowdown remains to be ended later.
func (s *Scheduler) endSlowdown(d *device, rate int) {
	normal := s.normalCellTime(d, rate)
	if normal == 0 {
		return
	}
	d.rateHistory[rate].expiresAt = time.Time{}
	if d.cellTime(rate) > slowedFactor*normal {
		d.setCellTime(rate, normal)
		s.rates.capacityStale = true
	}
}

// expireSlowdowns ends the slowdowns that no proof has confirmed in time. It skips a device that has a proof of its own,
// because that proof will be measured. Heartbeats cause enough steps, so no Tick is requested.
func (s *Scheduler) expireSlowdowns() {
	if s.now.Before(s.slowdownCheckAt) {
		return
	}
	s.slowdownCheckAt = s.now.Add(slowdownCheckPause)
	for _, d := range s.devices {
		if slices.ContainsFunc(d.queue, func(l *lease) bool { return !l.isHelper() }) {
			continue
		}
		for rate, h := range d.rateHistory { // The rates are independent, so their order does not matter.
			if !h.expiresAt.IsZero() && !s.now.Before(h.expiresAt) {
				s.endSlowdown(d, rate)
			}
		}
	}
}
