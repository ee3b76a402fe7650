package node

import (
	"context"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/membership/gossip"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/state/fsm"
	"rpp-node/store/artifact"
)

// upkeep runs a voter's periodic tasks until ctx is done. Most of them run only on the leader.
func (n *Node) upkeep(ctx context.Context) {
	var expired, anchored time.Time
	dataSeen := time.Now()
	for {
		now := n.self.Now()
		if err := n.stores.CheckPresent(); err == nil {
			dataSeen = time.Now()
		} else if time.Since(dataSeen) >= dataGoneGrace && n.othersAreMajority() {
			n.tasks.Fail(err)
		}
		n.stores.SetQuota(n.policy.Own.Config().Store.Quota)
		if n.view.Leading() {
			n.services.members.UpdateMembers(ctx, now)
			if err := n.policy.Apply(ctx); err != nil {
				n.self.Log.Debug("failed to apply the cluster settings", "error", err)
			}
			n.services.members.UpdateVoters(ctx, now)
			if err := n.commit.Upgraded(ctx); err != nil {
				n.self.Log.Debug("the cluster accepts no changes yet", "error", err)
			}
			if now.Sub(expired).Abs() >= expirePause || n.deadlinePassed(now) {
				expired = now
				n.expire(ctx)
			}
			if now.Sub(anchored).Abs() >= anchorPause && n.anchorAll(ctx, now) {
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

// othersAreMajority reports whether the other voters that run and are not unhealthy form a majority. Only then does a
// voter stop when its data directory is gone. Otherwise it may have the last copy of the state, which a backup can still save.
func (n *Node) othersAreMajority() bool {
	voters, sound := n.commit.Voters(), 0
	for _, id := range voters {
		m, known := n.gossip.Member(gossip.ID(id))
		if known && id != n.self.ID && m.Liveness == gossip.Alive && health.Level(m.Meta.Health) != health.Unhealthy {
			sound++
		}
	}
	return sound > len(voters)/2
}

// expire removes expired entries from the replicated state, and fails the jobs that are overdue or have lost their witness.
func (n *Node) expire(ctx context.Context) {
	n.commit.Expire(ctx)
	n.services.keys.FailOverdueJobs(ctx)
	n.failLostJobs(ctx)
}

// failLostJobs ends the jobs whose witness no voter has, so that their tenants can submit them again.
func (n *Node) failLostJobs(ctx context.Context) {
	for _, id := range n.replica.Inventory.LostJobs(artifact.Witness) {
		var j *fsm.Job
		n.machine.View(func(s *fsm.State) { j, _ = s.Job(id) })
		if j != nil && j.IsLive() && !n.replica.Has(j.WitnessDigest) { // A new submission may have brought the witness back.
			n.commit.Try(ctx, &fsm.FailJob{Job: id, AcceptIndex: j.AcceptIndex, Code: fault.CodeLost, Reason: "no voter has the witness"})
		}
	}
}

func (n *Node) deadlinePassed(now time.Time) (passed bool) {
	n.machine.View(func(s *fsm.State) { passed = s.DeadlinePassed(now.UnixMilli()) })
	return passed
}

// anchorAll records the heads of the nodes' audit logs in the replicated log. It reports whether this node's audit
// log has any records yet.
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
