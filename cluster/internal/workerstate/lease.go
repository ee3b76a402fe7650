package workerstate

import (
	"slices"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
)

// A lease is a device's right to work on a job until a deadline; that work is a Part, and its fence is the lease's ID.
// The leader renews leases in its answers to heartbeats, and can revoke them. This file handles those messages, and the
// expiry of leases when no answer comes.

// handleRevoke handles the leader's request to give up a part, and always answers with a Dropped message. The part is
// kept in two cases: it has finished and its report is still to be acknowledged, or the request is only for an
// unstarted part (IfUnstarted) and this one has started, or its client has begun to send the witness.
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
	started := p.phase != waiting
	if m.IfUnstarted && p.isFedOrFeeding() { // Its client has begun to send the witness directly to this worker.
		started = true
	}
	keep := p.phase == finished || (m.IfUnstarted && started)
	if !keep {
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

// handleRenewal processes the leader's answer to a heartbeat. It extends the leases that the answer lists, and abandons
// the parts that the heartbeat listed but the answer omits. Parts that have finished, or were granted after the
// heartbeat, are neither extended nor abandoned. A lease counts from when the heartbeat was sent, so a delayed answer
// cannot make it last longer here than on the leader.
func (s *State) handleRenewal(m *internalv1.Renewal) {
	sent, ok := s.session.ackHeartbeat(m.Heartbeat)
	if !ok {
		return // from an earlier session, or far too late
	}
	// The leader has now ended the lease of each handed-back part (see handBack) that this heartbeat omitted.
	omitted := func(f Fence) bool { return !slices.Contains(sent.fences, f) }
	s.session.handedBack = slices.DeleteFunc(s.session.handedBack, omitted)

	lease := leaseOr(m.LeaseMs, s.session.Lease)
	renewed := map[Fence]bool{}
	for _, f := range m.Fences {
		renewed[FenceOf(f)] = true
	}
	for _, f := range sent.fences {
		p := s.parts[f]
		if p == nil || p.phase == finished {
			continue
		}
		if renewed[f] {
			if d := sent.sentAt.Add(lease); d.After(p.deadline) {
				p.deadline = d
			}
			continue
		}
		s.cfg.Log.Info("part abandoned: its lease was not renewed", "fence", f)
		s.abandon(p)
	}
}

// leaseOr returns the lease duration that a message gives in milliseconds, or the session's if that is out of range.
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

// handleReportAck discards a finished part, because the leader has acknowledged its report. This is a part's normal
// end, for which abandon merely cleans up.
func (s *State) handleReportAck(f Fence) {
	if p := s.parts[f]; p != nil && p.phase == finished {
		s.abandon(p)
	}
}

// NextDeadline returns when the owner of the State must next call Expire. ok is false if no part has a deadline.
func (s *State) NextDeadline() (next time.Time, ok bool) {
	next, ok = s.reviewAt, !s.reviewAt.IsZero()
	for _, p := range s.parts {
		at, hasDeadline := s.abandonTime(p)
		if !hasDeadline {
			continue
		}
		if isFirst := !ok; isFirst || at.Before(next) {
			next, ok = at, true
		}
	}
	return next, ok
}

// outlivesLease reports whether a part continues after its lease has expired, until a leader decides about it. That
// holds if it runs or has the client's witness (see hasWitness), because either would be expensive to replace. Its time
// limit still applies.
func (p *Part) outlivesLease() bool { return p.phase == running || p.hasWitness() }

// abandonTime returns when a part must be abandoned, because its lease expires or a spot instance is about to be
// reclaimed (see Reclaim), whichever comes first. ok is false if there is no such time.
func (s *State) abandonTime(p *Part) (at time.Time, ok bool) {
	if p.phase == finished {
		return time.Time{}, false
	}
	endsWithLease := !p.outlivesLease()
	if s.reclaimAt.IsZero() { // No reclaim has been announced.
		return p.deadline, endsWithLease
	}
	handBackAt := s.reclaimAt.Add(-ReclaimMargin)
	if endsWithLease && p.deadline.Before(handBackAt) {
		return p.deadline, true
	}
	return handBackAt, true
}

// Expire abandons every part whose abandonTime has passed. If the cause is a reclaim, it also notifies the leader.
func (s *State) Expire() {
	now := s.cfg.Now()
	for _, p := range s.Parts() {
		at, hasDeadline := s.abandonTime(p)
		if !hasDeadline || now.Before(at) {
			continue
		}
		endsWithLease := !p.outlivesLease()
		leaseExpired := !now.Before(p.deadline)
		if endsWithLease && leaseExpired {
			s.cfg.Log.Warn("part abandoned: its lease has expired", "fence", p.fence)
			s.abandon(p)
		} else {
			s.handBack(p, "the machine is being reclaimed")
		}
	}
	if !s.reviewAt.IsZero() && !now.Before(s.reviewAt) {
		s.handBackLateParts()
	}
}
