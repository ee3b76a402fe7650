package leader

import (
	"context"
	"log/slog"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/leader/leaderstate"
	"rpp-node/cluster/internal/leader/majority"
	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
	"rpp-node/scheduler/costmodel"
)

// Config holds a Leader's dependencies and settings. All fields are required except Observer, VariantVersion,
// OutboundOnly, Quota, StoreProof, StoreTimeline, ListPlans and Settings.
type Config struct {
	Name           string
	Version        string
	ChainID        uint64
	Now            func() time.Time
	Log            *slog.Logger
	Raft           Raft
	Machine        *fsm.Machine
	Voters         Voters
	Witnesses      Witnesses
	Reference      Reference
	Scheduler      scheduler.Config
	Heartbeat      time.Duration // how often workers report
	Observer       leaderstate.Observer
	VariantVersion func(fsm.VariantID) uint32 // as in leaderstate.Config
	OutboundOnly   func(fsm.NodeID) bool      // as in leaderstate.Config
	Quota          Quota
	// StoreProof stores a proof on this voter, from where Voters reads it for a request without a file.
	StoreProof func(majority.ReceiptRequest) error
	// StoreTimeline stores the timeline of a job that has ended.
	StoreTimeline func(*fsm.Job, *rppv1.Timeline)
	// ListPlans computes the plans of a job from its circuit and its record.
	ListPlans func(context.Context, *fsm.Job) (costmodel.Plans, error)
	// Settings replaces Scheduler and Heartbeat at the beginning of each term.
	Settings func() (_ scheduler.Config, heartbeat time.Duration)
}

// Quota limits the bytes that a tenant stores.
type Quota interface {
	// Reserve refuses files, and further bytes for proofs, that the tenant may not store. Otherwise it counts them until
	// done is called.
	Reserve(tenant string, bytes uint64, files ...fsm.File) (done func(), err error)
}

// unlimited is the Quota of a configuration that has none.
type unlimited struct{}

func (unlimited) Reserve(string, uint64, ...fsm.File) (func(), error) { return func() {}, nil }

// Raft is the log of commands.
type Raft interface {
	// Apply commits a command and returns what the state machine answered. An error may
	// leave open whether it committed.
	Apply(ctx context.Context, command []byte) (result any, err error)
	// Barrier returns when everything committed before has been applied here.
	Barrier(ctx context.Context) error
	Term() uint64
	// Leadership tells of changes; a reader that is late sees the latest.
	Leadership() <-chan bool
	// Voters lists the voters of the latest configuration, this node among them.
	Voters() []fsm.NodeID
}

// Voters asks voters, this one included, for receipts. It checks signatures, and that the
// answer is about what was asked.
type Voters interface {
	// Receipt returns a *majority.Rejection if the voter's verifier refuses the proof.
	Receipt(ctx context.Context, voter fsm.NodeID, request majority.ReceiptRequest) (fsm.Receipt, error)
}

// Witnesses reads a witness, from this node's store or another voter's.
type Witnesses interface {
	Witness(ctx context.Context, digest fsm.Digest) ([]byte, error)
}

// Reference proves a job once more, on the portable kernels of this node's CPU.
type Reference interface {
	Prove(ctx context.Context, job *fsm.Job) (fileDigest fsm.Digest, err error)
	// Audit proves it as a coordinator without helpers, in the shards of a group.
	Audit(ctx context.Context, job *fsm.Job, group *internalv1.Crew) (*internalv1.Journal, error)
}
