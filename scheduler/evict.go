package scheduler

import (
	"slices"
)

// This file takes work away from workers and devices that are leaving service: those that are drained, quarantined, or
// about to be reclaimed (shut down at an announced time). A part is one device's work for a job, and a device holds a
// lease for each running or waiting part in its queue.

// handleDrain applies an operator's decision to stop or resume new work for a worker.
func (s *Scheduler) handleDrain(e Drain) {
	w := s.workers[e.Worker]
	if w == nil || w.drainedByOperator == e.On {
		return
	}
	w.drainedByOperator = e.On
	s.groups.scheduleGrowthNow()
	s.rates.capacityStale = true
	s.evictFromLeavingDevices(w)
}

// evictFromLeavingDevices takes work away from those of a worker's devices that are leaving service.
func (s *Scheduler) evictFromLeavingDevices(w *worker) {
	for _, d := range w.devices {
		if d.quarantined {
			s.cancelDeviceLeases(d, "the device is quarantined")
		} else {
			s.revokeUnstartedParts(w, d)
		}
	}
}

// revokeUnstartedParts revokes a device's unstarted parts if it or its worker is drained, or if the part would not finish
// before the worker is reclaimed. Running parts continue.
func (s *Scheduler) revokeUnstartedParts(w *worker, d *device) {
	drainReason := ""
	switch {
	case w.drainedByOperator || w.draining:
		drainReason = "the worker is draining"
	case d.drained:
		drainReason = "the device is drained"
	}
	finishAt := s.now // the predicted end of each part in turn, counting the parts that are revoked
	for _, l := range d.queue {
		if l.isCancelled() {
			continue
		}
		if l.hasBegun() {
			finishAt = finishAt.Add(l.remainingSinceStart(s.now))
		} else {
			finishAt = finishAt.Add(d.predictRunTime(l.job))
		}
		reason := drainReason
		if reason == "" && !d.isBeforeReclaim(finishAt) {
			reason = "the node will be reclaimed before the job would finish"
		}
		// A part also stays if its client's witness is arriving or has arrived, or if the device has paused another
		// part for it. feedAwaited is also the state of a part whose witness does not come from a client.
		mustStay := l.isRunning() || l.feed != feedAwaited || l.isPreemptor()
		if reason == "" || mustStay || l.isBeingRevoked() {
			continue
		}
		s.recordDecision(Decision{Kind: "move", Job: l.job.ID, Device: d.id, Fence: l.fence, Reason: reason})
		s.revokeIfUnstarted(l, nil, reason)
	}
}

// cancelDeviceLeases cancels all leases of a device that is no longer trusted, and queues their jobs again at once. It
// also ends the steals for the device (pending moves of other devices' unstarted parts to it), and its reservation for a
// job that must run alone.
func (s *Scheduler) cancelDeviceLeases(d *device, reason string) {
	for _, l := range slices.Clone(d.queue) {
		if !l.isCancelled() {
			s.cancelLease(l, reason)
			s.requeueIfNeeded(l.job, reason)
		}
	}
	for len(d.incoming) > 0 {
		d.incoming[0].clearThief()
	}
	if d.reservedFor != nil {
		d.reservedFor.reservedDevice = nil
		d.reservedFor = nil
	}
}
