package bubble

import (
	"context"
	"errors"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/leader"
	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/state/fsm"
)

// This file stands in for the handlers of JobService, which need real circuits.

// answer is what a client learns from a voter.
type answer struct {
	index  uint64 // of the entry, 0 if there was none
	entry  []byte
	result fsm.Result
}

// propose commits a command. The error is the log's, or the state machine's.
func (l *life) propose(ctx context.Context, who string, c fsm.Command) (a answer, err error) {
	result, err := l.commit.ProposeAs(context.WithValue(ctx, answerKey{}, &a), who, c)
	if result == nil {
		return answer{}, err
	}
	a.result = *result
	return a, err
}

// submit has the leader take a job.
func (l *life) submit(ctx context.Context, key string, o order) (a answer, err error) {
	c := o.submit(key)
	_, err = l.leader.Submit(ctx, leader.Submission{
		Command: c,
		Store: func(voter fsm.NodeID, done func(error)) {
			l.do(func(ctx context.Context) {
				done(l.replica.StoreWitnessOn(ctx, voter, c.Tenant, o.id, c.WitnessDigest, o.witness))
			})
		},
		Propose: func() (_ *fsm.Result, err error) {
			a, err = l.propose(ctx, "client", c)
			return &a.result, err
		},
	})
	return a, err
}

// find reads the job under a key, as of now.
func (l *life) find(ctx context.Context, key string) (answer, error) {
	if err := l.commit.Linearize(ctx); err != nil {
		return answer{}, err
	}
	var a answer
	l.machine.View(func(s *fsm.State) { a.result.Job, _ = s.JobByIdempotencyKey(tenant, key) })
	return a, nil
}

// withdraw cancels what was submitted under a key.
func (l *life) withdraw(ctx context.Context, key string) (answer, error) {
	if a, err := l.find(ctx, key); err != nil || a.result.Job == nil {
		return a, err
	}
	return l.propose(ctx, "client", &fsm.CancelJob{Tenant: tenant, IdempotencyKey: key})
}

// refused says whether an error means that nothing was done and nothing will be.
func refused(err error) bool {
	switch f := fault.Of(err); {
	case errors.Is(err, errNoAnswer), errors.Is(err, raft.ErrUncertain), errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled):
		return false
	case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrBusy), errors.Is(err, raft.ErrClosed):
		return true
	default:
		return f.Code != fault.CodeInternal
	}
}
