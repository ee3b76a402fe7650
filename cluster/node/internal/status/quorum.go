package status

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

	"google.golang.org/protobuf/proto"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/base/stretch"
	"rpp-node/cluster/internal/leader/succession"
	"rpp-node/cluster/internal/membership/gossip"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
)

// voter is a server with a vote in Raft's configuration. That configuration is read from the log, so it is known
// even before this node has applied an entry.
type voter struct {
	id            identity.NodeID
	name, address string // The name is empty if it is not known.
	reachable     bool
}

// voters lists the voters. A voter is reachable if gossip says so, or if it has just answered this leader. The
// list is empty on a worker.
func (cl *Cluster) voters() (list []voter) {
	if cl.Raft == nil {
		return nil
	}
	for _, s := range cl.Raft.Members() {
		id, err := identity.ParseNodeID(s.ID)
		if err != nil || !s.Voter {
			continue
		}
		v := voter{id: id, address: s.Address, reachable: cl.Self.Now().Sub(s.LastContact) < stretch.Timeout(statusTimeout)}
		if m, err := cl.View.Member(s.ID); err == nil {
			v.name, v.address = m.Name, cmp.Or(m.APIAddress, v.address)
		}
		if g, ok := cl.Gossip.Member(gossip.ID(id)); ok {
			v.name = cmp.Or(v.name, g.Name)
			if g.Liveness == gossip.Alive {
				v.address, v.reachable = cmp.Or(g.Meta.APIAddress, v.address), true
			}
		}
		list = append(list, v)
	}
	return list
}

// probedVoters lists the voters after connecting to each of them, because gossip notices a failure only seconds later.
func (cl *Cluster) probedVoters(ctx context.Context) []voter {
	ctx, cancel := context.WithTimeout(ctx, stretch.Timeout(statusTimeout))
	defer cancel()
	list := cl.voters()
	var probes sync.WaitGroup
	for i, v := range list {
		if v.id == identity.NodeID(cl.Self.ID) {
			continue
		}
		probes.Go(func() {
			c, err := cl.Peers.Dialer.Dial(ctx, v.address, transport.ProtocolHTTP2, transport.WantNode(v.id))
			if list[i].reachable = err == nil; err == nil {
				c.Close()
			}
		})
	}
	probes.Wait()
	return list
}

// quorumOf counts the voters. It returns nil if there are none.
func quorumOf(voters []voter) *rppv1.Quorum {
	if len(voters) == 0 {
		return nil
	}
	q := &rppv1.Quorum{Voters: uint32(len(voters))}
	for _, v := range voters {
		switch {
		case v.reachable:
			q.Reachable++
		case v.name == "":
			q.Unreachable = append(q.Unreachable, v.address)
		default:
			q.Unreachable = append(q.Unreachable, fmt.Sprintf("%s (%s)", v.name, v.address))
		}
	}
	return q
}

// addObstacles says which of the judged voters cannot serve, and how many more may fail.
func addObstacles(resp *rppv1.StatusResponse, voters []succession.Voter) {
	if resp.Quorum != nil {
		resp.Quorum.MayFail = proto.Uint32(uint32(succession.MayFail(voters)))
	}
	for _, v := range voters {
		i := slices.IndexFunc(resp.Members, func(m *rppv1.Member) bool { return m.Id == v.ID })
		if i < 0 || v.Obstacle == nil {
			continue
		}
		m := resp.Members[i]
		m.CannotServe = v.Obstacle.Reason
		if v.Obstacle.Unreported {
			seen := &rppv1.HealthFinding{Level: health.Degraded.String(), Cause: string(v.Obstacle.Cause), Reason: v.Obstacle.Reason}
			health.SetMember(m, append([]*rppv1.HealthFinding{seen}, m.Findings...))
		}
	}
}

// addMissingVoters lists the voters that this node's copy of the replicated state lacks. An address stands in for an
// unknown name.
func addMissingVoters(resp *rppv1.StatusResponse, voters []voter) {
	for _, v := range voters {
		if id := v.id.String(); !slices.ContainsFunc(resp.Members, func(m *rppv1.Member) bool { return m.Id == id }) {
			resp.Members = append(resp.Members, &rppv1.Member{
				Id: id, Name: cmp.Or(v.name, v.address), Role: identity.Voter.String(), ApiAddress: v.address, Liveness: "unknown",
			})
		}
	}
}

// markUnknown completes a status to which no leader has contributed.
func (cl *Cluster) markUnknown(resp *rppv1.StatusResponse, voters []voter) {
	for _, v := range voters {
		if resp.Leader == v.id.String() { // The state does not have the leader's name yet.
			resp.Leader = cmp.Or(v.name, resp.Leader)
		}
		for _, m := range resp.Members {
			if m.Id == v.id.String() && !v.reachable && m.Liveness == string(gossip.Alive) {
				m.Liveness = string(gossip.Suspect)
			}
		}
	}
	var reason string
	switch {
	case cl.Raft == nil:
		reason = "no leader has answered this worker"
	case resp.Leader == "":
		reason = "there is no leader"
	case resp.Leader == cl.Self.Name:
		reason = "this voter is still taking over as the leader"
	default:
		reason = fmt.Sprintf("the leader %s has not answered this voter", resp.Leader)
	}
	if cl.Local.appliedNothing() {
		reason += ", and this voter has not applied its log yet"
	}
	health.MarkUnknown(resp, reason)
}
