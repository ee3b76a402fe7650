package status

import (
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/membership/gossip"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/state/fsm"
)

// releaseFindings reports a node whose release this node refuses. A leader takes no report from such a node, so only
// gossip says what it announces.
func releaseFindings(g gossip.Member, who string, level health.Level) []health.Finding {
	if g.Liveness != gossip.Alive || g.MetaErr != nil {
		return nil
	}
	if err := fsm.CheckPeerVersion(who, uint32(g.Meta.Command)); err != nil {
		return []health.Finding{{Level: level, Cause: health.OldRelease, Reason: fault.Of(err).Message}}
	}
	return nil
}

// leaderFindings reports a leader of such a release, which cannot know that itself.
func (loc *Local) leaderFindings() []health.Finding {
	var leader gossip.ID
	if told := loc.View.Told(); told != nil && len(told.Voters) > 0 {
		copy(leader[:], told.Voters[0].Id)
	} else {
		server, _ := loc.View.RaftLeader()
		id, _ := identity.ParseNodeID(server) // Without a leader, gossip does not know the ID.
		leader = gossip.ID(id)
	}
	g, _ := loc.Gossip.Member(leader)
	return releaseFindings(g, "the leader", health.Degraded)
}
