package node

import (
	"context"
	"slices"
	"time"

	"rpp-node/cluster/api"
	internalv1 "rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/identity"
)

// recordRoots puts the keys of this node's root certificates into the state, for a backup. If that
// fails, for example before the cluster is finalised, the backup is made without them.
func (n *Node) recordRoots(ctx context.Context) {
	roots := identity.RootKeys(n.keeper.Current().Roots())
	var recorded bool
	if n.machine.View(func(s *fsm.State) { recorded = slices.Equal(s.Roots(), roots) }); !recorded {
		n.try(ctx, &fsm.RecordRoots{Roots: roots})
	}
}

// lostIssuer reports whether an issuer that the root signed belongs to a voter that was lost before
// the cluster was recovered. The backup need not know that voter. The date of the signature tells it
// from a voter that joined later, of which this node may not have heard yet.
func (n *Node) lostIssuer(owner identity.NodeID, signed time.Time) (lost bool) {
	before := func(recoveredMS int64) bool { return recoveredMS != 0 && signed.UnixMilli() <= recoveredMS }
	if n.machine == nil {
		t := n.known.Load()
		return t != nil && before(t.recoveredMS) && !slices.ContainsFunc(t.voters, func(p *internalv1.Peer) bool { return string(p.Id) == string(owner[:]) })
	}
	n.machine.View(func(s *fsm.State) {
		if before(s.RecoveredMS()) {
			m, member := s.Member(fsm.NodeID(owner))
			lost = (!member || m.Role != fsm.RoleVoter) && !slices.Contains(s.Voters(), fsm.NodeID(owner))
		}
	})
	return lost
}

// removeStranger revokes the certificates of an ID that is not a member's.
func (n *Node) removeStranger(ctx context.Context, caller api.Caller, id fsm.NodeID) (*rppv1.RemoveResponse, error) {
	if _, err := n.propose(ctx, caller, &fsm.RevokeStranger{NodeID: id}); err != nil {
		return nil, err
	}
	n.record(caller, "node.remove", id.String(), "id", id.String(), "member", "false")
	return &rppv1.RemoveResponse{NotMember: true}, nil
}
