package jobs

import (
	"context"

	"rpp-node/cluster/api"
	"rpp-node/cluster/fsm"
	"rpp-node/prover/system"
)

// Circuits is the part of keys.Circuits that this package uses.
type Circuits interface {
	System(ctx context.Context, fingerprint fsm.Digest) (*system.System, error)
}

// Committer is the part of commit.Log that this package uses.
type Committer interface {
	CatchUp(ctx context.Context) error
	Linearize(ctx context.Context) error
	Propose(ctx context.Context, caller api.Caller, c fsm.Command) (*fsm.Result, error)
	Voters() []fsm.NodeID
}

// Fetches is the part of circuits.Fetches that this package uses.
type Fetches interface {
	Served(caller api.Caller, j *fsm.Job)
}

// KeyService is the part of keyservice.Service that this package uses.
type KeyService interface {
	KeyToSubmit(ctx context.Context, id fsm.VariantID) (fsm.Key, error)
}

// Peers is the part of peers.Pool that this package uses.
type Peers interface {
	Of(id fsm.NodeID) (*api.Client, bool)
}

// Recorder is the part of auditlog.Recorder that this package uses.
type Recorder interface {
	Record(caller api.Caller, action, subject string, details ...string)
	RecordLater(who, action, subject string, details ...string)
}

// Replica is the part of replica.Replica that this package uses.
type Replica interface {
	Admit(bytes int64) error
	DiskError(err error) error
	Proof(ctx context.Context, digest fsm.Digest) ([]byte, error)
	StoreWitnessOn(ctx context.Context, voter fsm.NodeID, job fsm.JobID, digest fsm.Digest, b []byte) error
}

// Verifier is the part of verify.Verifier that this package uses.
type Verifier interface {
	CheckReleased(ctx context.Context, j *fsm.Job, file []byte) error
}

// View is the part of view.View that this package uses.
type View interface {
	LogVersion() (v uint32)
}
