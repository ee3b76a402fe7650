package keyring

import (
	"context"

	"rpp-node/cluster/api"
	"rpp-node/cluster/fsm"
)

// Access is the part of access.Control that this package uses.
type Access interface {
	RequireApproval(ctx context.Context, caller api.Caller, format string, args ...any) error
}

// Committer is the part of commit.Log that this package uses.
type Committer interface {
	Linearize(ctx context.Context) error
	Propose(ctx context.Context, caller api.Caller, c fsm.Command) (*fsm.Result, error)
}

// Members is the part of members.Manager that this package uses.
type Members interface {
	Gone(m *fsm.Member) bool
	OnlyDialsOut(ctx context.Context, m *fsm.Member) bool
}

// Peers is the part of peers.Pool that this package uses.
type Peers interface {
	Of(id fsm.NodeID) (*api.Client, bool)
}

// Recorder is the part of auditlog.Recorder that this package uses.
type Recorder interface {
	Record(caller api.Caller, action, subject string, details ...string)
}
