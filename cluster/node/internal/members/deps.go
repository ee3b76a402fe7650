package members

import (
	"context"

	"rpp-node/cluster/api"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/identity"
)

// Access is the part of access.Control that this package uses.
type Access interface {
	RequireApproval(ctx context.Context, caller api.Caller, format string, args ...any) error
	RevokeTokensOf(ctx context.Context, caller api.Caller, member fsm.NodeID) ([]string, error)
}

// Authority is the part of pki.Authority that this package uses.
type Authority interface {
	IssuerFor(ctx context.Context, id fsm.NodeID, csr []byte) ([][]byte, error)
}

// Committer is the part of commit.Log that this package uses.
type Committer interface {
	FinaliseFounding(ctx context.Context) bool
	Founded(ctx context.Context) error
	Linearize(ctx context.Context) error
	Propose(ctx context.Context, caller api.Caller, c fsm.Command) (*fsm.Result, error)
	ProposeAs(ctx context.Context, who string, c fsm.Command) (*fsm.Result, error)
	Try(ctx context.Context, c fsm.Command) *fsm.Result
	Voters() []fsm.NodeID
}

// Discovery is the part of discovery.Finder that this package uses.
type Discovery interface {
	GossipSeeds() []string
}

// Identity is the part of pki.Identity that this package uses.
type Identity interface {
	Issuer() *identity.CA
}

// Recorder is the part of auditlog.Recorder that this package uses.
type Recorder interface {
	Record(caller api.Caller, action, subject string, details ...string)
	RecordAs(who, action, subject string, details ...string)
}

// View is the part of view.View that this package uses.
type View interface {
	APIAddressOf(id fsm.NodeID) (address string)
	Leading() bool
	Member(name string) (*fsm.Member, error)
	NameOf(id string) string
	Revoked(id identity.NodeID) (gone bool)
	VoterAddresses() []string
	Workers() (workers []*fsm.Member)
}
