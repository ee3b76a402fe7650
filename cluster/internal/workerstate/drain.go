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
// worker. A running part that is predicted to end too late is handed back at once. Expire hands back any part that is
// still unfinished ReclaimMargin before that time.
func (s *State) Reclaim(at time.Time) {
	s.reclaimAt = at
	s.Drain()
	for _, d := range s.Devices {
		p := d.running
		if p == nil || p.abandoned {
			continue
		}
		now := s.cfg.Now()
		predictedEnd := now.Add(p.predictedTime - p.elapsed(now))
		if predictedEnd.After(at.Add(-ReclaimMargin)) {
			s.handBack(p, "the machine will be reclaimed before the proof can finish")
		}
	}
}
