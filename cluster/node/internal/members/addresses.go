package members

import (
	"context"
	"net"
	"net/netip"
	"slices"

	"rpp-node/cluster/fsm"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/transport"
)

// reassignAddress takes an address away from the members that the state machine has there, because
// another node says that the address is its own. The word alone does not count: the node has
// to answer there.
func (mgr *Manager) reassignAddress(ctx context.Context, id fsm.NodeID, role fsm.Role, api string) bool {
	var there []*fsm.Member
	mgr.Machine.View(func(s *fsm.State) { there = membersAt(s, id, api) })
	there = slices.DeleteFunc(there, func(m *fsm.Member) bool { return mgr.mayShareAddress(role, m) })
	if len(there) == 0 {
		return true
	}
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	c, err := mgr.Dialer.Dial(ctx, api, transport.ProtocolHTTP2, transport.WantNode(identity.NodeID(id)))
	if err != nil {
		mgr.Self.Log.Warn("a node names another's address as its own", "node", id, "address", api, "other", there[0].Name, "error", err)
		return false
	}
	c.Close()
	for _, m := range there {
		if mgr.Commit.Try(ctx, withoutAddress(m)) == nil {
			return false
		}
	}
	return true
}

// membersAt finds the other members whose API is at an address.
func membersAt(s *fsm.State, id fsm.NodeID, api string) []*fsm.Member {
	return slices.DeleteFunc(s.Members(), func(m *fsm.Member) bool { return m.ID == id || api == "" || m.APIAddress != api })
}

// mayShareAddress reports whether a node of a role may have the same address as a member.
// Workers may, because machines behind different NAT gateways have the same private addresses,
// and whoever calls a worker checks its certificate. In a cluster on one machine's loopback
// interface, an equal address is a mistake.
func (mgr *Manager) mayShareAddress(role fsm.Role, holder *fsm.Member) bool {
	return role == fsm.RoleWorker && holder.Role == fsm.RoleWorker && !(onLoopback(holder.APIAddress) && onLoopback(mgr.Self.APIAddress))
}

func onLoopback(address string) bool {
	host, _, _ := net.SplitHostPort(address)
	ip, err := netip.ParseAddr(host)
	return host == "localhost" || err == nil && ip.IsLoopback()
}
