package backups

import (
	"context"

	"rpp-node/cluster/api"
	"rpp-node/cluster/fsm"
	"rpp-node/store/artifact"
)

// Access is the part of access.Control that this package uses.
type Access interface {
	RequireApproval(ctx context.Context, caller api.Caller, format string, args ...any) error
}

// Authority is the part of pki.Authority that this package uses.
type Authority interface {
	RecordRoots(ctx context.Context)
}

// Committer is the part of commit.Log that this package uses.
type Committer interface {
	Linearize(ctx context.Context) error
	Pause()
	Resume()
}

// Recorder is the part of auditlog.Recorder that this package uses.
type Recorder interface {
	Record(caller api.Caller, action, subject string, details ...string)
}

// Replica is the part of replica.Replica that this package uses.
type Replica interface {
	Admit(bytes int64) error
	CircuitBlob(ctx context.Context, digest fsm.Digest) ([]byte, error)
	DiskError(err error) error
	Referenced() map[artifact.Digest]artifact.Kind
}
