package incidents

import (
	"context"

	"rpp-node/cluster/api"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/release"
)

// Access is the part of access.Control that this package uses.
type Access interface {
	RequireApproval(ctx context.Context, caller api.Caller, format string, args ...any) error
}

// Committer is the part of commit.Log that this package uses.
type Committer interface {
	Linearize(ctx context.Context) error
	Propose(ctx context.Context, caller api.Caller, c fsm.Command) (*fsm.Result, error)
	Voters() []fsm.NodeID
}

// Receipts is the part of receipts.Collector that this package uses.
type Receipts interface {
	Receipt(ctx context.Context, voter fsm.NodeID, ask release.Ask) (r fsm.Receipt, err error)
}

// Recorder is the part of auditlog.Recorder that this package uses.
type Recorder interface {
	Record(caller api.Caller, action, subject string, details ...string)
}

// Replica is the part of replica.Replica that this package uses.
type Replica interface {
	Proof(ctx context.Context, digest fsm.Digest) ([]byte, error)
}

// View is the part of view.View that this package uses.
type View interface {
	Member(name string) (*fsm.Member, error)
	NameOf(id string) string
}
