package circuits

import (
	"context"

	"rpp-node/cluster/api"
	"rpp-node/cluster/fsm"
)

// Access is the part of access.Control that this package uses.
type Access interface {
	RequireApproval(ctx context.Context, caller api.Caller, format string, args ...any) error
}

// Bodies is the part of keys.Circuits that this package uses.
type Bodies interface {
	Body(ctx context.Context, fingerprint fsm.Digest) ([]byte, error)
}

// Committer is the part of commit.Log that this package uses.
type Committer interface {
	Linearize(ctx context.Context) error
	Propose(ctx context.Context, caller api.Caller, c fsm.Command) (*fsm.Result, error)
	ProposeAs(ctx context.Context, who string, c fsm.Command) (*fsm.Result, error)
}

// Peers is the part of peers.Pool that this package uses.
type Peers interface {
	Leader() *api.Client
}

// Recorder is the part of auditlog.Recorder that this package uses.
type Recorder interface {
	Record(caller api.Caller, action, subject string, details ...string)
}

// Replica is the part of replica.Replica that this package uses.
type Replica interface {
	StoreCircuit(ctx context.Context, blobs fsm.CircuitBlobs, body, values []byte) error
}

// View is the part of view.View that this package uses.
type View interface {
	Leading() bool
}
