package circuits

import (
	"context"

	"rpp-node/cluster/state/fsm"
)

// Bodies is the part of keys.Circuits that this package uses.
type Bodies interface {
	Body(ctx context.Context, fingerprint fsm.Digest) ([]byte, error)
}

// Replica is the part of replica.Replica that this package uses.
type Replica interface {
	Reserve(tenant string, bytes uint64, files ...fsm.File) (done func(), err error)
	StoreCircuitFor(ctx context.Context, tenant string, blobs fsm.CircuitBlobs, body, values []byte) error
	StorePieceFor(ctx context.Context, tenant string, digest fsm.Digest, piece []byte) error
	Has(digest fsm.Digest) bool
	Witness(ctx context.Context, digest fsm.Digest) ([]byte, error)
}
