package replica

import (
	"context"

	"rpp-node/cluster/api"
	"rpp-node/cluster/state/fsm"
)

// Peers is the part of peers.Pool that this package uses.
type Peers interface {
	AnyAt(address string) *api.Client
	Holders(withWorkers bool) []string
	Of(id fsm.NodeID) (*api.Client, bool)
	VoterAt(address string) *api.Client
}

// Recorder is the part of auditlog.Recorder that this package uses.
type Recorder interface {
	Record(caller api.Caller, action, subject string, details ...string)
}

// Verifier is the part of verify.Verifier that this package uses.
type Verifier interface {
	VerifyProof(ctx context.Context, j *fsm.Job, digest fsm.Digest, file []byte) error
}
