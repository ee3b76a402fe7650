package workerstate

import (
	"slices"
	"time"
)

// Drain closes intake and hands back what waits. A part whose feed has begun stays, because its
// caller would have to send the witness again.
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

// handBack gives a part up and tells the leader.
func (s *State) handBack(p *Part, why string) {
	s.cfg.Log.Info("part returned to the leader", "fence", p.fence, "started", p.phase != waiting, "reason", why)
	s.abandon(p)
	s.send(droppedMessage(p.fence, p.phase != waiting))
	if p.phase != waiting && s.session != nil { // Only a heartbeat that omits a running part ends its lease.
		s.session.handedBack = append(s.session.handedBack, p.fence)
		s.heartbeatNow = true
	}
}

// Drained tells whether the worker can exit: it has no part, and the leader knows that.
func (s *State) Drained() bool {
	return len(s.parts) == 0 && (s.session == nil || len(s.session.handedBack) == 0)
}

// AwaitsLeader tells whether nothing is left to prove, and there is no leader that could take the reports.
func (s *State) AwaitsLeader() bool { return s.session == nil && len(s.parts) == len(s.reports) }

// Reclaim says that the machine will be gone at that time (a spot instance's notice). The
// worker drains; parts that will not be proved in time are handed back at once, others
// when their time comes.
func (s *State) Reclaim(at time.Time) {
	s.reclaimAt = at
	s.Drain()
	for _, d := range s.Devices {
		p := d.running
		if p == nil || p.abandoned {
			continue
		}
		now := s.cfg.Now()
		predictedEnd := now.Add(p.predictedDuration() - p.elapsed(now))
		if predictedEnd.After(at.Add(-ReclaimMargin)) {
			s.handBack(p, "the machine will be reclaimed before the proof can finish")
		}
	}
}

// predictedDuration predicts how long a part runs, or is zero if that is unknown. The worker knows neither the cost of a user's
// circuit nor its own share of a split proof, so the leader's prediction comes first. An older leader sends none.
func (p *Part) predictedDuration() time.Duration {
	if rate := p.Device.currentRates()[p.Spec.Family]; p.predictedTime == 0 && rate > 0 {
		return time.Duration(float64(p.cells) / rate * float64(time.Second))
	}
	return p.predictedTime
}
