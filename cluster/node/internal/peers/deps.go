package peers

import (
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/node/internal/view"
)

// View is the part of view.View that this package uses.
type View interface {
	APIAddressOf(id fsm.NodeID) (address string)
	KnownLeader() string
	OnRoster(id identity.NodeID) (member bool)
	Told() *view.Told
	VoterAddresses() []string
}
