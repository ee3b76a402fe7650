package keyservice

import (
	"context"
	"slices"
	"time"

	"rpp-node/cluster/internal/membership/gossip"
	"rpp-node/cluster/node/internal/reporting"
	"rpp-node/cluster/state/fsm"
)

// awaitFirstReports waits until the running nodes have reported to a new leader, which would otherwise list their
// keys as unknown. It returns an error if this node is no longer the leader after that.
func (ks *Service) awaitFirstReports(ctx context.Context) error {
	reporting.AwaitAfterElection(ctx, ks.Leader, ks.Self.Now(), ks.allReportedSince)
	return ks.Commit.Linearize(ctx)
}

// allReportedSince reports whether every other node that seems to be running has reported since that time.
func (ks *Service) allReportedSince(since time.Time) bool {
	var members []*fsm.Member
	ks.Machine.View(func(s *fsm.State) { members = s.Members() })
	return !slices.ContainsFunc(members, func(m *fsm.Member) bool {
		at, _ := ks.Reports.Last(m.ID)
		return at.Before(since) && m.ID != ks.Self.ID && ks.seemsToRun(m)
	})
}

// seemsToRun reports whether a member is a node that is not known to be down.
func (ks *Service) seemsToRun(m *fsm.Member) bool {
	switch m.Role {
	case fsm.RoleVoter:
		g, _ := ks.Gossip.Member(gossip.ID(m.ID))
		return g.Liveness == gossip.Alive
	case fsm.RoleWorker: // Not every worker takes part in gossip.
		return !ks.Manager.Gone(m)
	default:
		return false
	}
}
