package node

import (
	"context"
	"time"

	"rpp-node/cluster/fsm"
)

// upkeep is the leader's housekeeping, and each voter's.
func (n *Node) upkeep(ctx context.Context) {
	var expired, anchored time.Time
	for {
		now := n.self.Now()
		n.peers.CloseRevoked()
		if n.view.Leading() {
			n.services.members.Reconcile(ctx, now)
			n.configure(ctx)
			if now.Sub(expired) >= expirePause {
				expired = now
				n.expire(ctx)
			}
			if now.Sub(anchored) >= anchorPause && n.anchorAll(ctx, now) {
				anchored = now
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-n.tasks.Next(upkeepPause):
		}
	}
}

// expire forgets what is over.
func (n *Node) expire(ctx context.Context) {
	for r := n.commit.Try(ctx, &fsm.Expire{}); r != nil && r.Expired > 0; {
		r = n.commit.Try(ctx, &fsm.Expire{})
	}
	n.services.keys.FailOverdueJobs(ctx)
}

// anchorAll fixes the heads of the audit chains, and says whether this node has a chain yet.
func (n *Node) anchorAll(ctx context.Context, now time.Time) bool {
	h := n.recorder.VerifiedHead()
	if h.Sequence > 0 {
		n.commit.Try(ctx, &fsm.AuditAnchor{NodeID: n.self.ID, Sequence: h.Sequence, Head: fsm.Digest(h.Digest)})
	}
	for id, r := range n.services.reports.Fresh(now) {
		if r.AuditSequence > 0 {
			n.commit.Try(ctx, &fsm.AuditAnchor{NodeID: id, Sequence: r.AuditSequence, Head: r.AuditHead})
		}
	}
	return n.stores.Audit.Head().Sequence > 0
}

// configure has the cluster agree on the limits of whoever leads: it is the leader's
// scheduler, too, that admits.
func (n *Node) configure(ctx context.Context) {
	var now fsm.Configuration
	n.machine.View(func(s *fsm.State) { now = s.Configuration() })
	want := now
	want.LiveJobsMax = uint32(n.self.Config.Limits.QueueJobs)
	want.JobsPerTenantMax = uint32(n.self.Config.Limits.TenantJobs)
	want.RetentionMS = fsm.RetentionMS(time.Duration(n.self.Config.Store.KeepProofs))
	if want != now {
		n.commit.Try(ctx, &fsm.Configure{Configuration: want})
	}
}
