package members

import (
	"context"

	"rpp-node/cluster/api"
	"rpp-node/cluster/internal/leader/succession"
	"rpp-node/cluster/internal/settings"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/state/fsm"
)

// Access is the part of access.Control that this package uses.
type Access interface {
	self.Approver
	RevokeTokensOf(ctx context.Context, caller api.Caller, member fsm.NodeID, keepPoolTokens bool) ([]string, error)
}

// Census is the part of replica.Census that this package uses.
type Census interface {
	MayLeave(ctx context.Context, voter *fsm.Member) error
}

// Leadership is the part of leadership.Watch that this package uses.
type Leadership interface {
	Successors() []succession.Voter
}

// Policy is the part of policy.Keeper that this package uses.
type Policy interface {
	self.Policy
	Apply(ctx context.Context) error
	Applied() settings.Applied
}

// Discovery is the part of peers.Finder that this package uses.
type Discovery interface {
	GossipSeeds() []string
}

// Identity is the part of pki.Identity that this package uses.
type Identity interface {
	Issuer() *identity.CA
}
