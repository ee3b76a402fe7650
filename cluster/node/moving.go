package node

import (
	"context"
	"slices"

	"rpp-node/cluster/fsm"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/transport"
)

// makeRoom takes an address away from the members that the state machine has there, because
// another node says that the address is its own. The word alone does not count: the node has
// to answer there.
func (n *Node) makeRoom(ctx context.Context, id fsm.NodeID, role fsm.Role, api string) bool {
	var there []*fsm.Member
	n.machine.View(func(s *fsm.State) { there = membersAt(s, id, api) })
	there = slices.DeleteFunc(there, func(m *fsm.Member) bool { return n.mayShareAddress(role, m) })
	if len(there) == 0 {
		return true
	}
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	c, err := n.dialer.Dial(ctx, api, transport.ProtocolHTTP2, transport.WantNode(identity.NodeID(id)))
	if err != nil {
		n.log.Warn("a node names another's address as its own", "node", id, "address", api, "other", there[0].Name, "error", err)
		return false
	}
	c.Close()
	for _, m := range there {
		if n.try(ctx, withoutAddress(m)) == nil {
			return false
		}
	}
	return true
}

// membersAt finds the other members whose API is at an address.
func membersAt(s *fsm.State, id fsm.NodeID, api string) []*fsm.Member {
	return slices.DeleteFunc(s.Members(), func(m *fsm.Member) bool { return m.ID == id || api == "" || m.APIAddress != api })
}
