package view

import (
	"errors"

	"rpp-node/cluster/fsm"
	"rpp-node/cluster/hosts"
	"rpp-node/cluster/identity"
)

// ErrNoAddress says that no member has that identifier.
var ErrNoAddress = errors.New("no member's address")

// RaftAddress finds a voter that has moved since the configuration was written.
func (vw *View) RaftAddress(id string) (string, error) {
	node, err := identity.ParseNodeID(id)
	if err != nil {
		return "", err
	}
	address := vw.APIAddressOf(fsm.NodeID(node))
	if address == "" {
		return "", ErrNoAddress // the configuration's address stands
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

// APIAddressOf is where the state machine says that a member's API is, empty if it does
// not know.
func (vw *View) APIAddressOf(id fsm.NodeID) (address string) {
	vw.Machine.View(func(s *fsm.State) { address = s.APIAddress(id) })
	return address
}

// VoterAddresses lists where voters' APIs are as the replicated state, or a leader, has it:
// the leader's first if it is known. It is what others may be told.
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

// LeaderAddress is where the leader's API is, and whether it is this node's.
func (vw *View) LeaderAddress() (string, bool) {
	if vw.Leading() {
		return vw.Self.APIAddress, true
	}
	if address := vw.KnownLeader(); vw.Machine == nil || address != vw.Self.APIAddress {
		return address, false
	}
	return "", false // This voter is elected, but has not caught up yet.
}

// KnownLeader returns the API address of the node that this node takes for the leader, or "".
func (vw *View) KnownLeader() string {
	if t := vw.Told(); t != nil && len(t.Voters) > 0 {
		return t.Voters[0].ApiAddress
	}
	_, address := vw.RaftLeader()
	return address
}

// Seeds bounds the addresses in a token.
func Seeds(list []string) []string { return list[:min(len(list), MaxSeeds)] }
