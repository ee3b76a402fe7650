package receipts

import (
	"context"

	"rpp-node/cluster/api"
	"rpp-node/cluster/fsm"
)

// Peers is the part of peers.Pool that this package uses.
type Peers interface {
	Of(id fsm.NodeID) (*api.Client, bool)
}

// Replica is the part of replica.Replica that this package uses.
type Replica interface {
	DiskError(err error) error
}

// Verifier is the part of verify.Verifier that this package uses.
type Verifier interface {
	VerifyProof(ctx context.Context, j *fsm.Job, digest fsm.Digest, file []byte) error
}
