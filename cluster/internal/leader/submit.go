package leader

import (
	"context"

	"rpp-node/cluster/internal/leader/majority"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/scheduler/costmodel"
)

// Submission is a job, and the means to have it accepted.
type Submission struct {
	Command *fsm.SubmitJob
	More    bool // jobs of its bundle are about to come
	// FrugalBytes is the memory of frugal mode with the default key, or zero. Submit records it as the command's demand
	// if no device holds the fastest plan.
	FrugalBytes uint64
	// Plans is nil if the job has only the command's demand.
	Plans costmodel.Plans
	// Store begins to store and sync the witness on a voter, and calls done once. It goes on when
	// a quorum has answered. It is not called for an attached job.
	Store func(voter fsm.NodeID, done func(error))
	// Propose commits the command. Its error is the log's, or the state machine's.
	Propose func() (*fsm.Result, error)
}

// Submit takes a job through the steps of majority.Submit. A job that is already released needs neither
// its witness nor disk space.
func (l *Leader) Submit(ctx context.Context, job Submission) (*fsm.Result, error) {
	var released bool
	l.cfg.Machine.View(func(s *fsm.State) {
		old, ok := s.Job(fsm.JobIDOf(job.Command.Spec))
		released = ok && old.State == fsm.Released
	})
	result, err := l.submit(ctx, job, released)
	if released && err == nil && result.Job.IsLive() { // The released job was forgotten meanwhile, so the new job lacks its witness.
		return l.submit(ctx, job, false)
	}
	return result, err
}

func (l *Leader) submit(ctx context.Context, job Submission, released bool) (*fsm.Result, error) {
	// Who is cut off from the others hears from none of them for long, and need not wait for it.
	leading, done := l.While(ctx)
	defer done()
	c, voters := job.Command, l.cfg.Raft.Voters()
	s, stored := majority.NewSubmit(len(voters)), make(chan error, len(voters))
	if released || jobspec.KindOfJob(&c.Statement).Witness == jobspec.FromCaller {
		s = majority.NewAttachedSubmit()
	}
	for next := majority.Admit; next != majority.Answer; {
		switch next {
		case majority.Admit:
			unreserve, err := l.admit(ctx, job, released)
			if err == nil {
				defer unreserve()
			}
			next = s.Admitted(err)
		case majority.Store:
			for _, v := range voters {
				job.Store(v, func(err error) { stored <- err })
			}
			next = majority.Wait
		case majority.Wait:
			select {
			case err := <-stored:
				next = s.Stored(err)
			case <-leading.Done():
				next = s.Abandon(context.Cause(leading))
			}
		case majority.Propose:
			next = s.Proposed(job.Propose())
		case majority.Forget:
			l.forget(ctx, c)
			next = majority.Answer
		}
	}
	return s.Outcome()
}

// admit reserves the job's place in the queue and its disk space. It also asks the replicated state,
// so that no witness is stored for a job that the log would refuse.
func (l *Leader) admit(ctx context.Context, job Submission, released bool) (unreserve func(), err error) {
	c := job.Command
	err = l.try(ctx, func(t *term) error {
		t.CachePlans(c, job.Plans)
		t.FitMemory(c, job.FrugalBytes)
		return t.Admit(c, job.More)
	})
	if err != nil {
		return nil, err
	}
	l.cfg.Machine.View(func(s *fsm.State) {
		if refusal := s.AdmitJob(c, l.cfg.Now().UnixMilli()); refusal != nil {
			err = refusal
		}
	})
	unreserve = func() {}
	if err == nil && !released {
		witness := fsm.File{Kind: fsm.WitnessArtifact, Digest: c.WitnessDigest, Bytes: c.StoredBytes(), Job: fsm.JobIDOf(c.Spec)}
		unreserve, err = l.cfg.Quota.Reserve(c.Tenant, c.ReservedBytes(c.VariantID), witness)
	}
	if err != nil {
		l.forget(ctx, c)
	}
	return unreserve, err
}

// forget gives a job's place in the queue back, unless that place has gone with its term.
func (l *Leader) forget(ctx context.Context, c *fsm.SubmitJob) {
	_ = l.do(context.WithoutCancel(ctx), func(t *term) { t.CancelReservation(fsm.JobIDOf(c.Spec)) })
}
