package status

import (
	"fmt"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/base/stretch"
	"rpp-node/cluster/internal/membership/gossip"
	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/state/fsm"
)

// explainMissingVotes says for each voter without a vote what the leader knows to be in the way. A voter that is only
// copying the log or the files reports that itself.
func (cl *Cluster) explainMissingVotes(resp *rppv1.StatusResponse) {
	servers := map[string]raft.Member{}
	for _, s := range cl.Raft.Members() {
		servers[s.ID] = s
	}
	for _, m := range resp.Members {
		server, listed := servers[m.Id]
		if m.Role != identity.Voter.String() || server.Voter {
			continue
		}
		var readable uint32
		if record, err := cl.View.Member(m.Id); err == nil {
			readable = cl.readableVersion(record)
		}
		switch {
		case readable != 0 && readable < resp.LogVersion:
			m.NoVote = fmt.Sprintf("its release %s reads log versions up to %d, but the cluster uses version %d", m.Version, readable, resp.LogVersion)
		case m.Liveness == string(gossip.Left):
			m.NoVote = "it has shut down"
		case m.Liveness != string(gossip.Alive): // The finding about its liveness says enough.
		case !listed:
			m.NoVote = "it has not reached the leader"
		case cl.Self.Now().Sub(server.LastContact) > stretch.Timeout(statusTimeout):
			m.NoVote = "it does not answer the leader at " + m.ApiAddress
		}
	}
}

// readableVersion returns the newest log version that a node has announced, or 0. A node that cannot read the log may stop
// before its announcement is committed, so gossip counts too.
func (cl *Cluster) readableVersion(m *fsm.Member) uint32 {
	if g, ok := cl.Gossip.Member(gossip.ID(m.ID)); ok {
		return uint32(g.Meta.Command)
	}
	return m.CommandVersion
}
