package workerstate

import (
	"slices"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
)

// handleRevoke gives a part up. One that has begun, or whose feed has, goes on if only an unstarted one
// was meant; the report of a finished one stays until it is taken.
func (b *State) handleRevoke(m *internalv1.Revoke) {
	f := FenceOf(m.Fence)
	if m.JobEnded {
		b.emit(JobEnded{f})
	}
	p := b.parts[f]
	started := p != nil && (p.phase != waiting || m.IfUnstarted && p.isFedOrFeeding())
	if p != nil && p.phase != finished && !(started && m.IfUnstarted) {
		b.cfg.Log.Info("part revoked", "fence", f, "started", started, "reason", m.Reason)
		b.abandon(p)
	}
	b.send(droppedMessage(f, started))
}

func droppedMessage(f Fence, started bool) *internalv1.WorkerMessage {
	return &internalv1.WorkerMessage{Of: &internalv1.WorkerMessage_Dropped{
		Dropped: &internalv1.Dropped{Fence: f.Message(), Started: started},
	}}
}

// handleRenewal prolongs the leases that the answer to a heartbeat lists, from when it was sent.
// Those that it announced and the answer does not list are over; parts granted since are
// not meant.
func (b *State) handleRenewal(m *internalv1.Renewal) {
	a, ok := b.session.ackHeartbeat(m.Heartbeat)
	if !ok {
		return // from an earlier session, or far too late
	}
	b.session.handedBack = slices.DeleteFunc(b.session.handedBack, func(f Fence) bool { return !slices.Contains(a.fences, f) })
	lease := leaseOr(m.LeaseMs, b.session.Lease)
	listed := map[Fence]bool{}
	for _, f := range m.Fences {
		listed[FenceOf(f)] = true
	}
	for _, f := range a.fences {
		p := b.parts[f]
		if p == nil || p.phase == finished {
			continue
		}
		if listed[f] {
			if d := a.sentAt.Add(lease); d.After(p.deadline) {
				p.deadline = d
			}
			continue
		}
		b.cfg.Log.Info("part abandoned: its lease was not renewed", "fence", f)
		b.abandon(p)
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
func (b *State) Lease() time.Duration {
	if b.session == nil {
		return 0
	}
	return b.session.Lease
}

// handleTaken lets a report go.
func (b *State) handleTaken(f Fence) {
	if p := b.parts[f]; p != nil && p.phase == finished {
		b.abandon(p)
	}
}

// NextDeadline is when the next part must be given up: Expire is due then.
func (b *State) NextDeadline() (next time.Time, ok bool) {
	for _, p := range b.parts {
		if at, ends := b.abandonTime(p); ends && (!ok || at.Before(next)) {
			next, ok = at, true
		}
	}
	return next, ok
}

// outlivesLease tells whether a part continues while no leader answers. Its progress or its attached witness would be
// expensive to replace, so the next leader decides about it. Its time limit still applies.
func (p *Part) outlivesLease() bool { return p.phase == running || p.hasWitness() }

// abandonTime is when a part must be given up, for its lease or for a reclaim. ends is false if there is no such time.
func (b *State) abandonTime(p *Part) (at time.Time, ok bool) {
	at = b.reclaimAt.Add(-ReclaimMargin)
	if !p.outlivesLease() && (b.reclaimAt.IsZero() || p.deadline.Before(at)) {
		return p.deadline, p.phase != finished
	}
	return at, p.phase != finished && !b.reclaimAt.IsZero()
}

// Expire gives up every part whose time is over.
func (b *State) Expire() {
	now := b.cfg.Now()
	for _, p := range b.Parts() {
		switch at, ends := b.abandonTime(p); {
		case !ends || now.Before(at):
		case p.outlivesLease() || now.Before(p.deadline):
			b.handBack(p, "the machine is being reclaimed")
		default:
			b.cfg.Log.Warn("part abandoned: its lease has expired", "fence", p.fence)
			b.abandon(p)
		}
	}
}
