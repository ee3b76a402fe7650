package leader

import (
	"context"
	"sync"
	"time"

	"rpp-node/cluster/internal/base/stack"
	"rpp-node/cluster/internal/base/stretch"
	"rpp-node/cluster/internal/leader/leaderstate"
	"rpp-node/cluster/internal/recording/usage"
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/aggregate"
)

// term is one node's time as the leader. Term, streams, usage, flushes and reviewedAt belong to the loop.
type term struct {
	*leaderstate.Term
	streams map[*leaderstate.Session]*session
	usage   *usage.Recorder
	flushes []chan struct{} // closed when the tenants' device time is in the log
	// reviewedAt is the time of the latest review of the watched jobs.
	reviewedAt time.Time

	cfg      *Config
	began    time.Time
	ctx      context.Context // ends with the term; for its goroutines
	cancel   context.CancelFunc
	calls    chan func(*term) // functions for the loop
	ended    chan struct{}    // closed when the loop runs no more of them
	workers  sync.WaitGroup   // the term's goroutines
	unstored sync.Map         // timelines on their way to the disk, by job
}

func newTerm(ctx context.Context, l *Leader, number uint64) *term {
	c := new(l.cfg)
	if c.Settings != nil {
		c.Scheduler, c.Heartbeat = c.Settings()
	}
	t := &term{cfg: c, began: c.Now(), calls: make(chan func(*term), callsCount), ended: make(chan struct{}), streams: map[*leaderstate.Session]*session{}}
	t.ctx, t.cancel = context.WithCancel(ctx)
	t.Term = leaderstate.New(leaderstate.Config{
		Name: c.Name, Version: c.Version, Now: c.Now, Log: c.Log, State: c.Machine, Voters: c.Raft.Voters,
		Scheduler: c.Scheduler, Heartbeat: c.Heartbeat, Observer: c.Observer, VariantVersion: c.VariantVersion, OutboundOnly: c.OutboundOnly,
		AggregateSet: aggregate.SetOf(c.ChainID).ID(), Seams: leaderstate.Seams{Scheduler: t.record}, ListsPlans: c.ListPlans != nil,
		Decided: l.watches.wake,
	}, number)
	return t
}

// end stops everything that the term started.
func (t *term) end() {
	t.cancel()
	close(t.ended)
	t.workers.Wait()
}

// do runs f on the loop and returns when it has run.
func (t *term) do(ctx context.Context, f func(*term)) error {
	done := make(chan struct{})
	select {
	case t.calls <- func(t *term) { f(t); close(done) }:
	case <-ctx.Done():
		return ctx.Err()
	case <-t.ctx.Done():
		return errNotLeading()
	}
	select {
	case <-done:
		return nil
	case <-t.ended: // not before f has run, if it has begun: the caller reads what f writes
	}
	select {
	case <-done:
		return nil
	default:
		return errNotLeading()
	}
}

// perform does what was decided, and says how long the loop may sleep.
func (t *term) perform() time.Duration {
	effects, tick := t.Effects()
	t.answerFlushes()
	for _, e := range effects {
		switch e := e.(type) {
		case leaderstate.Send:
			t.streams[e.To].post(e)
		case leaderstate.CloseSession:
			t.streams[e.Session].cancel(e.Cause)
		case leaderstate.RequestReceipt:
			t.workers.Go(func() {
				stack.Reserve()
				r, err := t.cfg.Voters.Receipt(t.ctx, e.Voter, e.Request)
				t.do(t.ctx, func(t *term) { t.ReceiptAnswered(e, r, err) })
			})
		case leaderstate.Propose:
			t.workers.Go(func() {
				err := t.commit(e)
				t.do(t.ctx, func(t *term) { t.ProposeDone(e, err) })
			})
		case leaderstate.RunAudit:
			t.workers.Go(func() {
				journal, err := t.cfg.Reference.Audit(t.ctx, e.Job, e.Group)
				t.do(t.ctx, func(t *term) { t.AuditDone(e, journal, err) })
			})
		case leaderstate.ListPlans:
			t.workers.Go(func() { t.listPlans(e) })
		case leaderstate.PlanAggregation:
			t.workers.Go(func() {
				tree, err := planTree(aggregate.SetOf(t.cfg.ChainID), e.Layout, e.Specs)
				t.do(t.ctx, func(t *term) { t.AggregationPlanned(e, tree, err) })
			})
		case leaderstate.StoreTimeline:
			if t.cfg.StoreTimeline != nil {
				t.unstored.Store(e.Job.ID, e.Timeline)
				t.workers.Go(func() {
					t.cfg.StoreTimeline(e.Job, e.Timeline)
					t.unstored.CompareAndDelete(e.Job.ID, e.Timeline)
				})
			}
		case leaderstate.RunReference:
			t.workers.Go(func() {
				d, err := t.cfg.Reference.Prove(t.ctx, e.Job)
				t.do(t.ctx, func(t *term) { t.ReferenceDone(e, d, err) })
			})
		}
	}
	return tick
}

// plansPause is the time before a circuit that could not be read is requested again.
const plansPause = 5 * time.Second

func (t *term) listPlans(e leaderstate.ListPlans) {
	plans, err := t.cfg.ListPlans(t.ctx, e.Job)
	if err != nil {
		select {
		case <-t.ctx.Done():
		case <-time.After(plansPause):
		}
	}
	t.do(t.ctx, func(t *term) { t.PlansListed(e, plans, err) })
}

// commit makes one attempt. Its error is the state machine's, or the log's.
func (t *term) commit(p leaderstate.Propose) error {
	select {
	case <-t.ctx.Done():
		return t.ctx.Err()
	case <-time.After(p.Delay):
	}
	ctx, cancel := context.WithTimeout(t.ctx, stretch.Timeout(leaderstate.ProposeTimeout))
	defer cancel()
	result, err := t.cfg.Raft.Apply(ctx, p.Data)
	if r, ok := result.(fsm.Result); ok && err == nil {
		return r.Err
	}
	return err
}
