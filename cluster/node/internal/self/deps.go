package self

import (
	"context"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api"
	"rpp-node/cluster/config"
	"rpp-node/cluster/state/fsm"
)

// Committer writes commands to the replicated log, and makes reads consistent. commit.Log implements it.
type Committer interface {
	CatchUp(ctx context.Context) error
	Finish(ctx context.Context, caller api.Caller, c fsm.Command, note fsm.AuditNote, answer proto.Message) (*fsm.Result, error)
	Founded(ctx context.Context) error
	Linearize(ctx context.Context) error
	Outcome(caller api.Caller) fsm.Outcome
	ProposeAs(ctx context.Context, who string, c fsm.Command) (*fsm.Result, error)
	Retire(ctx context.Context, workers []fsm.NodeID) (names []string, err error)
	Step(ctx context.Context, caller api.Caller, c fsm.Command, note fsm.AuditNote) (*fsm.Result, error)
	StepAs(ctx context.Context, who string, c fsm.Command, note fsm.AuditNote) (*fsm.Result, error)
	Try(ctx context.Context, c fsm.Command) *fsm.Result
	Upgraded(ctx context.Context) error
	Voters() []fsm.NodeID
}

// Recorder audits the actions that are not log commands. auditlog.Recorder implements it.
type Recorder interface {
	Record(caller api.Caller, action, subject string, details ...string)
	RecordAs(who, action, subject string, details ...string)
	RecordLater(who, action, subject string, details ...string)
}

// Policy gives the cluster settings. policy.Keeper implements it.
type Policy interface {
	Config() config.Config
	SecurityFloor() float64
}

// Approver enforces dual control. access.Control implements it.
type Approver interface {
	RequireApproval(ctx context.Context, caller api.Caller, format string, args ...any) error
}
