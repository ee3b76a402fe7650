package keyservice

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
	ProposeAs(ctx context.Context, who string, c fsm.Command) (*fsm.Result, error)
	Try(ctx context.Context, c fsm.Command) *fsm.Result
}

// Members is the part of members.Manager that this package uses.
type Members interface {
	Gone(m *fsm.Member) bool
}

// Recorder is the part of auditlog.Recorder that this package uses.
type Recorder interface {
	Record(caller api.Caller, action, subject string, details ...string)
	RecordAs(who, action, subject string, details ...string)
}

// View is the part of view.View that this package uses.
type View interface {
	LogVersion() (v uint32)
	PreloadedMS() int64
	RequestPreload(ms int64)
}
