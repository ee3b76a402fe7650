package workerstate

import (
	"slices"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
)

// revoked gives a part up. One that has begun, or whose feed has, goes on if only an unstarted one
// was meant; the report of a finished one stays until it is taken.
func (b *Books) revoked(m *internalv1.Revoke) {
	f := FenceOf(m.Fence)
	p := b.parts[f]
	started := p != nil && (p.state != waiting || m.IfUnstarted && p.holdsWitness())
	if p != nil && p.state != finished && !(started && m.IfUnstarted) {
		b.cfg.Log.Info("part revoked", "fence", f, "started", started, "reason", m.Reason)
		b.giveUp(p)
	}
	b.send(dropped(f, started))
}

func dropped(f Fence, started bool) *internalv1.WorkerMessage {
	return &internalv1.WorkerMessage{Of: &internalv1.WorkerMessage_Dropped{
		Dropped: &internalv1.Dropped{Fence: f.Message(), Started: started},
	}}
}

// renewed prolongs the leases that the answer to a heartbeat lists, from when it was sent.
// Those that it announced and the answer does not list are over; parts granted since are
// not meant.
func (b *Books) renewed(m *internalv1.Renewal) {
	a, ok := b.session.answered(m.Heartbeat)
	if !ok {
		return // from an earlier session, or far too late
	}
	lease := leaseOr(m.LeaseMs, b.session.Lease)
	listed := map[Fence]bool{}
	for _, f := range m.Fences {
		listed[FenceOf(f)] = true
	}
	for _, f := range a.fences {
		p := b.parts[f]
		if p == nil || p.state == finished {
			continue
		}
		if listed[f] {
			if d := a.at.Add(lease); d.After(p.deadline) {
				p.deadline = d
			}
			continue
		}
		b.cfg.Log.Info("part abandoned: its lease was not renewed", "fence", f)
		b.giveUp(p)
	}
}

// leaseOr is the length of a lease that a message gives, or else the session's.
func leaseOr(ms int64, session time.Duration) time.Duration {
	if d := time.Duration(ms) * time.Millisecond; d > 0 && d <= MaxLease {
		return d
	}
	return session
}

// taken lets a report go.
func (b *Books) taken(f Fence) {
	if p := b.parts[f]; p != nil && p.state == finished {
		b.giveUp(p)
	}
}

// Deadline is when the next part must be given up: Expire is due then.
func (b *Books) Deadline() (next time.Time, some bool) {
	for _, p := range b.parts {
		if p.state == finished {
			continue
		}
		if d := b.until(p); !some || d.Before(next) {
			next, some = d, true
		}
	}
	return next, some
}

// until is when a part must be given up, for its lease or for a reclaim.
func (b *Books) until(p *Part) time.Time {
	if b.reclaim.IsZero() || p.deadline.Before(b.reclaim.Add(-ReclaimMargin)) {
		return p.deadline
	}
	return b.reclaim.Add(-ReclaimMargin)
}

// Expire gives up every part whose time is over.
func (b *Books) Expire() {
	now := b.cfg.Now()
	var over []*Part
	for _, p := range b.parts {
		if p.state != finished && !now.Before(b.until(p)) {
			over = append(over, p)
		}
	}
	slices.SortFunc(over, func(p, q *Part) int { return p.fence.Compare(q.fence) })
	for _, p := range over {
		if now.Before(p.deadline) {
			b.handBack(p, "the machine is being reclaimed")
			continue
		}
		b.cfg.Log.Warn("part abandoned: its lease has expired", "fence", p.fence)
		b.giveUp(p)
	}
}
