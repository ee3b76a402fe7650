package scheduler

import (
	"slices"
	"time"
)

// handleHeartbeat renews what the worker lists and queues again what it should list.
func (s *Scheduler) handleHeartbeat(e Heartbeat) {
	w := s.workers[e.Worker]
	if w == nil || !w.connected {
		return
	}
	w.lastSeen = s.now
	if w.draining != e.Draining {
		w.draining = e.Draining
		s.rates.capacityStale = true
	}
	w.reclaimAt, w.outboundOnly = e.ReclaimAt, e.OutboundOnly
	var renewed []Fence
	for _, d := range w.devices {
		var state DeviceState // of a device that is not mentioned: it has nothing
		if at := slices.IndexFunc(e.Devices, func(x DeviceState) bool { return x.Device == d.id }); at >= 0 {
			state = e.Devices[at]
		}
		renewed = s.handleDeviceState(d, state, renewed)
	}
	s.emit(Renew{Worker: w.id, Fences: renewed, Reason: "heartbeat"})
	s.evictUnstarted(w)
}

// handleDeviceState goes through the leases of one device: first what the worker has not, from the back
// so that nothing seems to begin, then what it has.
func (s *Scheduler) handleDeviceState(d *device, state DeviceState, renewed []Fence) []Fence {
	s.fairness.meterDevice(d)
	for i := len(d.queue) - 1; i >= 0; i-- {
		l := d.queue[i]
		if l.fence == state.Running || slices.Contains(state.Waiting, l.fence) {
			l.listed = true
			l.updateLoading(state, s.now)
		} else if l.listed || s.now.Sub(l.grantedAt) > s.config.DeliveryGrace {
			s.loseLease(l, "the worker no longer lists the lease")
		}
	}
	if l := d.currentLease(); l != nil && l.fence != state.Running && l.waitsForOtherSlot() {
		l.markBlockedUntil(s.now)
	}
	s.attachments.updateFeeds(d, state)
	if l := s.leases[state.Running]; l != nil && l.device == d && !l.isCancelled() {
		s.markRunning(l, state.RunningFor)
		s.abandonRevocation(l, "the job had already started")
		if l.adopted {
			l.setRanBeforeStart(min(max(state.RunningFor-s.now.Sub(l.start), 0), l.timeLimit))
		}
		l.updateEstimator(state)
		s.blame.recordProgress(l, state.Work)
		l.extendIfAdvanced(state, s.now)
		if state.RunningFor > l.timeLimit+s.config.Lease {
			s.blame.cancelOverdue(l)
		}
		s.groups.detectStall(l, state)
	}
	s.groups.detectSuccessorStall(d, state)
	s.preemption.revokeDelayedConsensus(d)
	for i, l := range d.queue {
		if i > 0 && !l.isCancelled() && slices.Contains(state.Waiting, l.fence) {
			l.markWaiting()
		}
		// What was revoked and not yet answered is not renewed: it ends in any case.
		if l.listed && !l.isCancelled() && !l.isBeingRevoked() {
			if !l.dismissed {
				s.renewLease(l)
			}
			renewed = append(renewed, l.fence)
		}
	}
	return renewed
}

func (s *Scheduler) renewLease(l *lease) {
	l.expiresAt, l.unreachable = s.now.Add(s.config.Lease), false
	l.wasPaused, l.wasPreemptor = false, false
	s.expiries.update(l)
}

// markRunning corrects when a part began; it moves to the front of its device.
func (s *Scheduler) markRunning(l *lease, runningFor time.Duration) {
	s.fairness.meterDevice(l.device)
	start := s.now.Add(-min(max(runningFor, 0), durationMax))
	if !l.hasBegun() {
		s.markBegun(l, start)
	}
	l.confirmRunning(start)
	d := l.device
	if at := slices.Index(d.queue, l); at > 0 {
		d.queue = slices.Insert(slices.Delete(d.queue, at, at+1), 0, l)
	}
}
