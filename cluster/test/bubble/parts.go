package bubble

import (
	"context"
	"errors"
	"time"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/internal/leader"
	"rpp-node/cluster/internal/leader/majority"
	"rpp-node/cluster/internal/replication/commit"
	"rpp-node/cluster/internal/replication/replica"
	"rpp-node/cluster/state/fsm"
)

// parts are the parts of a real node that a voter of the bubble runs. Only commit is set in a
// cluster without jobs.
type parts struct {
	commit  *commit.Log
	replica *replica.Replica
	server  *replica.Server
	signer  *replica.Signer
}

// openJobs wires the parts that store witnesses and sign receipts, and starts the leader's logic.
func (l *life) openJobs() {
	c, machine := l.c, l.machine.Machine
	l.replica = &replica.Replica{
		Policy: func() replica.Policy { return replica.Policy{} }, // The bubble has no quota, and keeps no witness of an ended job.
		Name:   l.name, ID: l.id, Now: l.now, Logger: c.conf.Log, Machine: machine, Data: l.dataDB, Artifacts: l.artifacts,
		Peers: peers{l}, CatchUp: l.commit.CatchUp, Observer: observer{l}, KeysChanged: func() {}, // The bubble has no key cache.
	}
	l.server = &replica.Server{Replica: l.replica}
	l.signer = &replica.Signer{
		ID: l.id, Key: l.key, Build: buildName, Machine: machine, Artifacts: l.artifacts, Replica: l.replica, Verifier: verifier{l}, Observer: observer{l},
	}
	var voters leader.Voters = ownReceipts{l, &replica.Collector{Raft: l.raft, Signer: l.signer, Peers: peers{l}}}
	if c.plant.Voters != nil {
		voters = c.plant.Voters(c, voters)
	}
	l.leader = leader.New(leader.Config{
		Name: l.name, Now: l.now, Log: c.conf.Log,
		Raft: l.commit.ForLeader(), Machine: machine, Voters: voters, Witnesses: l.replica, Reference: reference{},
		Scheduler: schedulerConfig(), Heartbeat: 300 * time.Millisecond,
	})
	l.do(l.leader.Run)
	l.do(l.replica.RepairLoop)
}

// ownReceipts tells the oracle about the receipts that the leader signs itself. Those of the other
// voters are reported when they are sent.
type ownReceipts struct {
	l *life
	leader.Voters
}

func (v ownReceipts) Receipt(ctx context.Context, voter fsm.NodeID, request majority.ReceiptRequest) (fsm.Receipt, error) {
	r, err := v.Voters.Receipt(ctx, voter, request)
	if err == nil && voter == v.l.id {
		v.l.c.oracle.signed(v.l.name, request.Job, request.File, r)
	}
	return r, err
}

// verifier stands in for the real verifier: it knows the one proof of each spec.
type verifier struct{ l *life }

func (v verifier) VerifyProof(_ context.Context, j *fsm.Job, _ fsm.Digest, file []byte) error {
	check := verify
	if plant := v.l.c.plant.Verify; plant != nil {
		check = plant(v.l.name, check)
	}
	if err := check(j.ID, file); err != nil {
		return &majority.Rejection{Code: "V1-bubble", Reason: err.Error()}
	}
	return nil
}

// observer takes the place of a node's metrics.
type observer struct{ l *life }

// Refused fails the run, because the bubble never damages bytes between voters.
func (o observer) Refused(what, _, why string, _ ...any) {
	o.l.c.wrong("%s refused a %s from another voter: %s", o.l.name, what, why)
}

func (observer) Recovered(string, string)                  {}
func (observer) ReceiptCame(fsm.JobID, fsm.NodeID, string) {}

// reference proves jobs that devices disagree about.
type reference struct{}

func (reference) Prove(_ context.Context, j *fsm.Job) (fsm.Digest, error) {
	return blake3.Sum256(prove(j.ID)), nil
}

func (reference) Audit(context.Context, *fsm.Job, *internalv1.Crew) (*internalv1.Journal, error) {
	return nil, errors.New("no proof is split here")
}
