package circuits

import (
	"context"

	"rpp-node/cluster/fsm"
)

// Bodies is the part of keys.Circuits that this package uses.
type Bodies interface {
	Body(ctx context.Context, fingerprint fsm.Digest) ([]byte, error)
}

// Replica is the part of replica.Replica that this package uses.
type Replica interface {
	Reserve(tenant string, bytes uint64) (done func(), err error)
	SetStray(tenant string, artifact fsm.Digest, bytes uint64)
	StoreCircuit(ctx context.Context, blobs fsm.CircuitBlobs, body, values []byte) error
	StorePiece(ctx context.Context, digest fsm.Digest, piece []byte) error
	Has(digest fsm.Digest) bool
	Witness(ctx context.Context, digest fsm.Digest) ([]byte, error)
}
