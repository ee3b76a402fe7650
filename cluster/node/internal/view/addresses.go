package view

import (
	"errors"

	"rpp-node/cluster/network/hosts"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/state/fsm"
)

// ErrNoAddress means that no address is known for a member.
var ErrNoAddress = errors.New("no address is known for the member")

// RaftAddress returns a voter's current address, which may have changed since Raft's configuration was written.
func (vw *View) RaftAddress(id string) (string, error) {
	node, err := identity.ParseNodeID(id)
	if err != nil {
		return "", err
	}
	address := vw.APIAddressOf(fsm.NodeID(node))
	if address == "" {
		return "", ErrNoAddress // Raft then uses the address in its configuration
	}
	return address, nil
}

// VotingAddresses lists the API addresses of the voters in Raft's configuration.
func (vw *View) VotingAddresses() []string {
	var list hosts.List
	vw.Machine.View(func(s *fsm.State) {
		for _, id := range s.Voters() {
			list.Add(s.APIAddress(id))
		}
	})
	return list
}

// APIAddressOf returns a member's API address from the replicated state, or "" if it is unknown.
func (vw *View) APIAddressOf(id fsm.NodeID) (address string) {
	vw.Machine.View(func(s *fsm.State) { address = s.APIAddress(id) })
	return address
}

// VoterAddresses lists the voters' API addresses, with the leader's first if it is known. They come from the
// replicated state, the leader and this node's own files, but not from gossip, so they may be passed on.
func (vw *View) VoterAddresses() []string {
	var list hosts.List
	_, leader := vw.RaftLeader()
	list.Add(leader)
	if t := vw.Told(); t != nil {
		for _, p := range t.Voters {
			list.Add(p.ApiAddress)
		}
	}
	if vw.Machine != nil {
		vw.Machine.View(func(s *fsm.State) {
			for _, m := range s.Members() {
				if m.Role == fsm.RoleVoter {
					list.Add(m.APIAddress)
				}
			}
		})
	}
	for _, a := range append(vw.Self.Membership().Voters, vw.Self.Peers...) {
		list.Add(a)
	}
	return list
}

// LeaderAddress returns the leader's API address, and reports whether this node is the leader.
func (vw *View) LeaderAddress() (string, bool) {
	if vw.Leading() {
		return vw.Self.APIAddress, true
	}
	if address := vw.KnownLeader(); vw.Machine == nil || address != vw.Self.APIAddress {
		return address, false
	}
	return "", false // This voter is elected, but has not caught up yet.
}

// KnownLeader returns the API address of the node that this node believes to be the leader, or "".
func (vw *View) KnownLeader() string {
	if t := vw.Told(); t != nil && len(t.Voters) > 0 {
		return t.Voters[0].ApiAddress
	}
	_, address := vw.RaftLeader()
	return address
}

// Seeds shortens a list of addresses to the number that a token may carry.
func Seeds(list []string) []string { return list[:min(len(list), MaxSeeds)] }
