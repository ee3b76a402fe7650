package workerstate

import (
	"slices"
	"time"
)

// A worker drains before it exits: it accepts no new parts (work that the leader grants to a device), returns waiting
// parts to the leader, and finishes the running parts.

// Drain makes the worker decline further grants, and hands the waiting parts back. A part stays if its feed (the
// transfer of its witness) has begun, because the submitting program would have to send the witness again.
func (s *State) Drain() {
	s.draining = true
	for _, d := range s.Devices {
		for _, p := range slices.Clone(d.queue) {
			if !p.isFedOrFeeding() {
				s.handBack(p, "the worker is draining")
			}
		}
	}
}

// handBack abandons a part and notifies the leader, so that the leader can grant the job elsewhere.
func (s *State) handBack(p *Part, why string) {
	s.cfg.Log.Info("part returned to the leader", "fence", p.fence, "started", p.phase != waiting, "reason", why)
	s.abandon(p)
	s.send(droppedMessage(p.fence, p.phase != waiting))
	if p.phase != waiting && s.session != nil {
		// The message does not end the lease of a running part. The leader ends it when a heartbeat omits the part's
		// fence (its lease ID), so send a heartbeat at once, and remember the fence until the leader acknowledges it.
		s.session.handedBack = append(s.session.handedBack, p.fence)
		s.heartbeatNow = true
	}
}

// Drained reports whether the worker can exit: it has no parts, and the leader of its session, if there is one, has
// acknowledged the running parts that were handed back.
func (s *State) Drained() bool {
	return len(s.parts) == 0 && (s.session == nil || len(s.session.handedBack) == 0)
}

// AwaitsLeader reports whether nothing is left to prove, and there is no leader that could accept the reports.
// s.reports lists the parts that have finished, and s.session is the connection to the leader.
func (s *State) AwaitsLeader() bool { return s.session == nil && len(s.parts) == len(s.reports) }

// Reclaim records that the machine will be shut down at the given time (a spot instance's notice), and drains the
// worker. A part that is predicted to end too late is handed back at once. Expire repeats that prediction while parts
// wait, and hands back any part that is still unfinished ReclaimMargin before that time.
func (s *State) Reclaim(at time.Time) {
	s.reclaimAt = at
	s.Drain()
	s.handBackLateParts()
}

// handBackLateParts hands back the parts that cannot finish before the reclaim. A waiting part needs the rest of its feed
// and a free device before its proof can begin.
func (s *State) handBackLateParts() {
	now := s.cfg.Now()
	available := s.reclaimAt.Add(-ReclaimMargin).Sub(now)
	s.reviewAt = time.Time{}
	for _, d := range s.Devices {
		var busy time.Duration // until the device has finished the parts that it keeps
		for _, p := range slices.Concat([]*Part{d.preemptor, d.running}, d.queue) {
			if p == nil || p.abandoned {
				continue
			}
			switch needed := p.timeToFinish(busy, now); {
			case p.phase == waiting && p.feed == unfed: // Its feed has broken, and would begin again from the first byte.
				s.handBack(p, "the worker is draining")
			case needed > available:
				s.handBack(p, "the machine will be reclaimed before the proof can finish")
			default:
				busy = needed
			}
		}
		if len(d.queue) > 0 {
			s.reviewAt = now.Add(reclaimReviewInterval)
		}
	}
}

// timeToFinish predicts how long a part still takes, if other parts occupy its device for the time busy.
func (p *Part) timeToFinish(busy time.Duration, now time.Time) time.Duration {
	if p.phase == running {
		return busy + max(p.predictedTime-p.elapsed(now), 0)
	}
	if p.preempts && p.Device.CanPause {
		busy = 0
	}
	return max(busy, p.restOfFeed(now)) + p.predictedTime
}
