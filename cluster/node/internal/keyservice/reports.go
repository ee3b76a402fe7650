package keyservice

import (
	"context"
	"slices"
	"time"

	"rpp-node/cluster/fsm"
	"rpp-node/cluster/gossip"
)

// awaitFirstReports waits until the running nodes have reported to a new leader, which would otherwise list their
// keys as unknown. The wait ends at firstReportsMax after the election, or in time for the deadline of the call.
func (ks *Service) awaitFirstReports(ctx context.Context) {
	began, leading := ks.Leader.Began()
	remaining := firstReportsMax - ks.Self.Now().Sub(began)
	if !leading || remaining <= 0 {
		return
	}
	end := time.After(min(remaining, firstReportsMax))
	for ks.reportIsDue() && !almostOver(ctx) {
		select {
		case <-ctx.Done():
			return
		case <-end:
			return
		case <-time.After(watchPause):
		}
	}
}

// reportIsDue reports whether another node seems to be running, but has not reported to this leader recently.
func (ks *Service) reportIsDue() bool {
	var members []*fsm.Member
	ks.Machine.View(func(s *fsm.State) { members = s.Members() })
	reports := ks.Reports.Fresh(ks.Self.Now())
	return slices.ContainsFunc(members, func(m *fsm.Member) bool {
		_, reported := reports[m.ID]
		return !reported && m.ID != ks.Self.ID && ks.seemsToRun(m)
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
