package aggregates

import (
	"context"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fsm"
)

// Committer is the part of commit.Log that this package uses.
type Committer interface {
	Linearize(ctx context.Context) error
	Propose(ctx context.Context, caller api.Caller, c fsm.Command) (*fsm.Result, error)
}

// Jobs is the part of jobs.Service that this package uses.
type Jobs interface {
	Import(ctx context.Context, caller api.Caller, tenant string, file []byte) (*rppv1.SubmitResponse, error)
	Message(ctx context.Context, j *fsm.Job) *rppv1.Job
	StateMessage(ctx context.Context, j *fsm.Job) *rppv1.Job
}

// Recorder is the part of auditlog.Recorder that this package uses.
type Recorder interface {
	Record(caller api.Caller, action, subject string, details ...string)
	RecordLater(who, action, subject string, details ...string)
}
