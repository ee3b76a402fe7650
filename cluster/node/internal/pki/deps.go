package pki

import (
	"context"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/identity"
)

// Committer is the part of commit.Log that this package uses.
type Committer interface {
	CatchUp(ctx context.Context) error
	Founded(ctx context.Context) error
	Linearize(ctx context.Context) error
	Propose(ctx context.Context, caller api.Caller, c fsm.Command) (*fsm.Result, error)
	Try(ctx context.Context, c fsm.Command) *fsm.Result
}

// Peers is the part of peers.Pool that this package uses.
type Peers interface {
	Leader() *api.Client
	Of(id fsm.NodeID) (*api.Client, bool)
	VoterAt(address string) *api.Client
	VoterHints() []string
}

// Recorder is the part of auditlog.Recorder that this package uses.
type Recorder interface {
	Record(caller api.Caller, action, subject string, details ...string)
}

// View is the part of view.View that this package uses.
type View interface {
	IsMember(id identity.Identity) (known bool)
	LostIssuer(owner identity.NodeID, signed time.Time) (lost bool)
	OnRoster(id identity.NodeID) (member bool)
	Revoked(id identity.NodeID) (gone bool)
}
