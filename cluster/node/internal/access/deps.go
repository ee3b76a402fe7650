package access

import (
	"context"

	"rpp-node/cluster/api"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/identity"
)

// Committer is the part of commit.Log that this package uses.
type Committer interface {
	Founded(ctx context.Context) error
	Linearize(ctx context.Context) error
	Propose(ctx context.Context, caller api.Caller, c fsm.Command) (*fsm.Result, error)
}

// Identity is the part of pki.Identity that this package uses.
type Identity interface {
	Issuer() *identity.CA
}

// Recorder is the part of auditlog.Recorder that this package uses.
type Recorder interface {
	Record(caller api.Caller, action, subject string, details ...string)
}

// View is the part of view.View that this package uses.
type View interface {
	Member(name string) (*fsm.Member, error)
	NameOf(id string) string
	Revoked(id identity.NodeID) (gone bool)
	VoterAddresses() []string
}
