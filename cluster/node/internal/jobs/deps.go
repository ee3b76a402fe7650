package jobs

import (
	"context"

	"rpp-node/cluster/api"
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/usercircuit/custom"
)

// Circuits is the part of keys.Circuits that this package uses.
type Circuits interface {
	System(ctx context.Context, fingerprint fsm.Digest) (custom.Circuit, error)
}

// Fetches is the part of circuits.Fetches that this package uses.
type Fetches interface {
	Served(ctx context.Context, caller api.Caller, j *fsm.Job)
}

// KeyService is the part of keyservice.Service that this package uses.
type KeyService interface {
	KeyToSubmit(ctx context.Context, id fsm.VariantID) (fsm.Key, error)
}

// Replica is the part of replica.Replica that this package uses.
type Replica interface {
	Admit(bytes int64) error
	DiskError(err error) error
	HasLost(blobs fsm.CircuitBlobs) bool
	Proof(ctx context.Context, digest fsm.Digest) ([]byte, error)
	StoreWitnessOn(ctx context.Context, voter fsm.NodeID, tenant string, job fsm.JobID, digest fsm.Digest, b []byte) error
}

// Verifier is the part of verify.Verifier that this package uses.
type Verifier interface {
	CheckReleased(ctx context.Context, j *fsm.Job, file []byte) error
}
