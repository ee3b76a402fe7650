package catalog

import (
	"context"

	"rpp-node/cluster/fsm"
	"rpp-node/prover/system"
)

// Systems is the part of keys.Circuits that this package uses.
type Systems interface {
	System(ctx context.Context, fingerprint fsm.Digest) (*system.System, error)
}

// Replica is the part of replica.Replica that this package uses.
type Replica interface {
	CircuitBlob(ctx context.Context, digest fsm.Digest) ([]byte, error)
	Proof(ctx context.Context, digest fsm.Digest) ([]byte, error)
}
