package members

import (
	"context"
	"net"
	"net/netip"
	"slices"

	"rpp-node/cluster/internal/base/stretch"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
	"rpp-node/cluster/state/fsm"
)

// reassignAddress removes an address from the members that have it in the replicated state, because node id claims
// the address. The claim alone is not enough: the node must answer at that address. The result reports whether the
// node may use the address.
func (mgr *Manager) reassignAddress(ctx context.Context, id fsm.NodeID, role fsm.Role, api string) bool {
	var there []*fsm.Member
	mgr.Machine.View(func(s *fsm.State) { there = membersAt(s, id, api) })
	there = slices.DeleteFunc(there, func(m *fsm.Member) bool { return mgr.mayShareAddress(role, m) })
	if len(there) == 0 {
		return true
	}
	ctx, cancel := context.WithTimeout(ctx, stretch.Timeout(statusTimeout))
	defer cancel()
	c, err := mgr.Dialer.Dial(ctx, api, transport.ProtocolHTTP2, transport.WantNode(identity.NodeID(id)))
	if err != nil {
		mgr.Self.Log.Warn("a node claims another member's address but does not answer there", "node", id, "address", api, "other", there[0].Name, "error", err)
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

// membersAt returns the members other than id that have the API address api.
func membersAt(s *fsm.State, id fsm.NodeID, api string) []*fsm.Member {
	return slices.DeleteFunc(s.Members(), func(m *fsm.Member) bool { return m.ID == id || api == "" || m.APIAddress != api })
}

// mayShareAddress reports whether a node with the given role may have the same address as holder. Two workers may,
// because machines behind different NAT gateways can have the same private address, and every caller checks the
// worker's certificate. In a cluster on one machine's loopback interface, a shared address is a mistake.
func (mgr *Manager) mayShareAddress(role fsm.Role, holder *fsm.Member) bool {
	return role == fsm.RoleWorker && holder.Role == fsm.RoleWorker && !(onLoopback(holder.APIAddress) && onLoopback(mgr.Self.APIAddress))
}

func onLoopback(address string) bool {
	host, _, _ := net.SplitHostPort(address)
	ip, err := netip.ParseAddr(host)
	return host == "localhost" || err == nil && ip.IsLoopback()
}
