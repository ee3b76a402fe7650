package scheduler

import (
	"slices"
	"time"
)

// The scheduler's picture of a device can be wrong: a grant may not have arrived, or the worker may have dropped a part
// (one device's work on a job) or started another part first. A heartbeat corrects the picture. For each device, it
// lists the running and the waiting parts by their fences, which are the IDs of their leases. The scheduler compares
// that list with the device's queue of leases:
//
//	the heartbeat lists the lease                  what happens to the lease
//	as running                                     it moves to the front of the queue, and is renewed
//	as waiting                                     it is renewed
//	not at all, but the worker has listed it       it is lost, and its job is queued again if necessary
//	not yet, within DeliveryGrace of its grant     nothing, because the grant may still be on its way
//	not yet, after DeliveryGrace                   it is lost
//
// The answer, a Renew action, names the parts that the worker may keep. It leaves out a listed lease that is cancelled
// or being revoked. Such a lease is not renewed, and neither is that of a dismissed helper (see renewListedLeases).

// handleHeartbeat records the state that a worker reports, reconciles the leases of each of its devices, and answers.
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
	w.noteRelayTime(e.RelayTime)
	var renewed []Fence
	for _, d := range w.devices {
		var state DeviceState // A device that the heartbeat omits counts as having no parts.
		if at := slices.IndexFunc(e.Devices, func(x DeviceState) bool { return x.Device == d.id }); at >= 0 {
			state = e.Devices[at]
		}
		renewed = s.handleDeviceState(d, state, renewed)
	}
	s.emit(Renew{Worker: w.id, Fences: renewed, Reason: "heartbeat"})
	s.evictFromLeavingDevices(w) // The worker may have announced that it is draining, or that its machine will be reclaimed.
}

// handleDeviceState applies a heartbeat to the leases of one device. It appends the fences that the worker may keep to
// renewed, and returns the result.
func (s *Scheduler) handleDeviceState(d *device, state DeviceState, renewed []Fence) []Fence {
	s.fairness.meterDevice(d) // Account for the device's time so far, before its leases change.
	s.removeUnlistedLeases(d, state)
	// Time spent waiting for a GPU that another device shares must not count towards the part's time limit.
	if l := d.currentLease(); l != nil && l.fence != state.Running && l.waitsForOtherSlot() {
		l.markBlockedUntil(s.now)
	}
	// Record which parts have received a witness that the job's caller sends directly to the worker.
	s.attachments.updateFeeds(d, state)
	if l := s.leases[state.Running]; l != nil && l.device == d && !l.isCancelled() {
		s.updateRunningPart(l, state)
	}
	// A part that is not listed as running can be delayed too. A helper may hang while it takes over as the coordinator
	// of a split proof, and a job of the most urgent class may be overdue as a preemptor, or wait behind a long part.
	s.groups.detectSuccessorStall(d, state)
	s.preemption.revokeDelayedConsensus(d)
	return s.renewListedLeases(d, state, renewed)
}

// removeUnlistedLeases removes the device's leases that the worker does not have, and marks the others as listed. A
// lease that was never listed gets Config.DeliveryGrace, because its grant may still be on the way.
func (s *Scheduler) removeUnlistedLeases(d *device, state DeviceState) {
	// Go backwards, because removing the first lease starts the clock of the next lease, which may be lost too.
	for i := len(d.queue) - 1; i >= 0; i-- {
		l := d.queue[i]
		if l.fence == state.Running || slices.Contains(state.Waiting, l.fence) {
			l.listed = true
			l.updateLoading(state, s.now)
		} else if l.listed || s.now.Sub(l.grantedAt) > s.config.DeliveryGrace {
			s.loseLease(l, "the worker no longer lists the lease")
		}
	}
}

// updateRunningPart records the progress of the running part, and checks whether it has exceeded its time limit or
// stalled.
func (s *Scheduler) updateRunningPart(l *lease, state DeviceState) {
	s.markRunning(l, state.RunningFor)
	s.abandonRevocation(l, "the job had already started")
	if l.adopted { // The part began under an earlier lease, so record how long it ran before this lease.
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

// renewListedLeases renews the device's listed leases, appends their fences to renewed, and returns the result. It also
// corrects a part that was thought to be running, but is listed as waiting and is not the first in the queue.
func (s *Scheduler) renewListedLeases(d *device, state DeviceState, renewed []Fence) []Fence {
	for i, l := range d.queue {
		if i > 0 && !l.isCancelled() && slices.Contains(state.Waiting, l.fence) {
			l.markWaiting()
		}
		// A lease that is being revoked is not renewed, so it ends even if the worker never answers.
		if l.listed && !l.isCancelled() && !l.isBeingRevoked() {
			// A helper is dismissed when its coordinator has reported. The worker may keep that part, so that the helper
			// can report which results it computed, but the leader waits for that report only until the lease expires.
			if !l.dismissed {
				s.renewLease(l)
			}
			renewed = append(renewed, l.fence)
		}
	}
	return renewed
}

// renewLease extends the lease by Config.Lease from now, and clears the flags that were set while its worker seemed to
// be gone.
func (s *Scheduler) renewLease(l *lease) {
	l.expiresAt, l.unreachable = s.now.Add(s.config.Lease), false
	l.wasPaused, l.wasPreemptor = false, false
	s.expiries.update(l)
}

// markRunning records that the worker has been running the part for runningFor. It corrects the part's presumed start,
// and moves the lease to the front of its device's queue.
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
