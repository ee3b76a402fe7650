package backups

import (
	"context"

	"rpp-node/cluster/api"
	"rpp-node/cluster/state/fsm"
	"rpp-node/store/artifact"
)

// Authority is the part of pki.Authority that this package uses.
type Authority interface {
	RecordRoots(ctx context.Context)
	RootKeys() []fsm.RootKey
}

// Peers is the part of peers.Pool that this package uses.
type Peers interface {
	Of(id fsm.NodeID) (*api.Client, bool)
}

// Replica is the part of replica.Replica that this package uses.
type Replica interface {
	Admit(bytes int64) error
	CircuitBlob(ctx context.Context, digest fsm.Digest) ([]byte, error)
	DiskError(err error) error
	Ensure(ctx context.Context, kind artifact.Kind, digest fsm.Digest) error
	Has(digest fsm.Digest) bool
	Referenced() map[artifact.Digest]artifact.Kind
}
