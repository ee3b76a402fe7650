package scheduler

import (
	"slices"
)

// handleDrain is an operator's word about a worker.
func (s *Scheduler) handleDrain(e Drain) {
	w := s.workers[e.Worker]
	if w == nil || w.drainedByOperator == e.On {
		return
	}
	w.drainedByOperator = e.On
	s.groups.scheduleGrowthNow()
	s.rates.capacityStale = true
	s.evictUnstarted(w)
}

// evictUnstarted moves unstarted parts away from a worker that should not, or will not, come to
// them.
func (s *Scheduler) evictUnstarted(w *worker) {
	for _, d := range w.devices {
		if d.quarantined {
			s.cancelDeviceLeases(d, "the device is quarantined")
			continue
		}
		reason := ""
		switch {
		case w.drainedByOperator || w.draining:
			reason = "the worker is draining"
		case d.drained:
			reason = "the device is drained"
		}
		at := s.now
		for _, l := range d.queue {
			if l.isCancelled() {
				continue
			}
			if l.hasBegun() {
				at = at.Add(l.remainingSinceStart(s.now))
			} else {
				at = at.Add(d.predictRunTime(l.job))
			}
			why := reason
			if why == "" && !d.isBeforeReclaim(at) {
				why = "the node will be reclaimed before the job would finish"
			}
			if why == "" || l.isRunning() || l.isBeingRevoked() || l.feed != feedAwaited || l.isPreemptor() {
				continue
			}
			s.recordDecision(Decision{Kind: "move", Job: l.job.ID, Device: d.id, Fence: l.fence, Reason: why})
			s.revokeIfUnstarted(l, nil, why)
		}
	}
}

// cancelDeviceLeases takes everything from a device that is no longer trusted; the jobs are queued
// again at once.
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
