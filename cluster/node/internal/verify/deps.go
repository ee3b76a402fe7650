package verify

import (
	"context"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/usercircuit/custom"
)

// Peers is the part of peers.Pool that this package uses.
type Peers interface {
	AskLeader(ctx context.Context) (*rppv1.StatusResponse, bool)
}

// Systems is the part of keys.Circuits that this package uses.
type Systems interface {
	System(ctx context.Context, fingerprint fsm.Digest) (custom.Circuit, error)
}

// Replica is the part of replica.Replica that this package uses.
type Replica interface {
	CircuitBlob(ctx context.Context, digest fsm.Digest) ([]byte, error)
	Proof(ctx context.Context, digest fsm.Digest) ([]byte, error)
}
