package backups

import (
	"context"

	"rpp-node/cluster/fsm"
	"rpp-node/store/artifact"
)

// Authority is the part of pki.Authority that this package uses.
type Authority interface {
	RecordRoots(ctx context.Context)
}

// Replica is the part of replica.Replica that this package uses.
type Replica interface {
	Admit(bytes int64) error
	CircuitBlob(ctx context.Context, digest fsm.Digest) ([]byte, error)
	DiskError(err error) error
	Referenced() map[artifact.Digest]artifact.Kind
}
