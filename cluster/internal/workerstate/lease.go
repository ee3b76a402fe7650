package workerstate

import (
	"slices"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
)

// handleRevoke gives a part up. One that has begun, or whose feed has, goes on if only an unstarted one
// was meant; the report of a finished one stays until it is taken.
func (s *State) handleRevoke(m *internalv1.Revoke) {
	f := FenceOf(m.Fence)
	if m.JobEnded {
		s.emit(JobEnded{f})
	}
	p := s.parts[f]
	if p == nil {
		s.send(droppedMessage(f, false))
		return
	}
	started := p.phase != waiting || (m.IfUnstarted && p.isFedOrFeeding())
	exempt := started && m.IfUnstarted
	if p.phase != finished && !exempt {
		s.cfg.Log.Info("part revoked", "fence", f, "started", started, "reason", m.Reason)
		s.abandon(p)
	}
	s.send(droppedMessage(f, started))
}

func droppedMessage(f Fence, started bool) *internalv1.WorkerMessage {
	return &internalv1.WorkerMessage{Of: &internalv1.WorkerMessage_Dropped{
		Dropped: &internalv1.Dropped{Fence: f.Message(), Started: started},
	}}
}

// handleRenewal prolongs the leases that the answer to a heartbeat lists, from when it was sent.
// Those that it announced and the answer does not list are over; parts granted since are
// not meant.
func (s *State) handleRenewal(m *internalv1.Renewal) {
	sent, ok := s.session.ackHeartbeat(m.Heartbeat)
	if !ok {
		return // from an earlier session, or far too late
	}
	s.session.handedBack = slices.DeleteFunc(s.session.handedBack, func(f Fence) bool { return !slices.Contains(sent.fences, f) })
	lease := leaseOr(m.LeaseMs, s.session.Lease)
	listed := map[Fence]bool{}
	for _, f := range m.Fences {
		listed[FenceOf(f)] = true
	}
	for _, f := range sent.fences {
		p := s.parts[f]
		if p == nil || p.phase == finished {
			continue
		}
		if listed[f] {
			if d := sent.sentAt.Add(lease); d.After(p.deadline) {
				p.deadline = d
			}
			continue
		}
		s.cfg.Log.Info("part abandoned: its lease was not renewed", "fence", f)
		s.abandon(p)
	}
}

// leaseOr is the length of a lease that a message gives, or else the session's.
func leaseOr(ms int64, session time.Duration) time.Duration {
	if d := time.Duration(ms) * time.Millisecond; d > 0 && d <= MaxLease {
		return d
	}
	return session
}

// Lease is the length of a lease in the present session, or 0 without a session.
func (s *State) Lease() time.Duration {
	if s.session == nil {
		return 0
	}
	return s.session.Lease
}

// handleTaken lets a report go.
func (s *State) handleTaken(f Fence) {
	if p := s.parts[f]; p != nil && p.phase == finished {
		s.abandon(p)
	}
}

// NextDeadline is when the next part must be given up: Expire is due then.
func (s *State) NextDeadline() (next time.Time, ok bool) {
	for _, p := range s.parts {
		if at, ends := s.abandonTime(p); ends && (!ok || at.Before(next)) {
			next, ok = at, true
		}
	}
	return next, ok
}

// outlivesLease tells whether a part continues while no leader answers. Its progress or its attached witness would be
// expensive to replace, so the next leader decides about it. Its time limit still applies.
func (p *Part) outlivesLease() bool { return p.phase == running || p.hasWitness() }

// abandonTime is when a part must be given up, for its lease or for a reclaim. ends is false if there is no such time.
func (s *State) abandonTime(p *Part) (at time.Time, ok bool) {
	at = s.reclaimAt.Add(-ReclaimMargin)
	if !p.outlivesLease() && (s.reclaimAt.IsZero() || p.deadline.Before(at)) {
		return p.deadline, p.phase != finished
	}
	return at, p.phase != finished && !s.reclaimAt.IsZero()
}

// Expire gives up every part whose time is over.
func (s *State) Expire() {
	now := s.cfg.Now()
	for _, p := range s.Parts() {
		switch at, ends := s.abandonTime(p); {
		case !ends || now.Before(at):
		case p.outlivesLease() || now.Before(p.deadline):
			s.handBack(p, "the machine is being reclaimed")
		default:
			s.cfg.Log.Warn("part abandoned: its lease has expired", "fence", p.fence)
			s.abandon(p)
		}
	}
}
