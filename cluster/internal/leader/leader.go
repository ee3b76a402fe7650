package leader

import (
	"context"
	"sync/atomic"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/stretch"
	"rpp-node/cluster/internal/leader/leaderstate"
	"rpp-node/cluster/state/fsm"
)

// Leader acts while its node leads Raft.
type Leader struct {
	cfg     Config
	current atomic.Pointer[term] // nil while another node leads
	watches watches
}

// New makes a leader that does nothing until it runs.
func New(cfg Config) *Leader {
	if cfg.Quota == nil {
		cfg.Quota = unlimited{}
	}
	return &Leader{cfg: cfg}
}

// Run leads whenever the node does, until ctx ends.
func (l *Leader) Run(ctx context.Context) {
	changes := l.cfg.Machine.Subscribe(eventsCount)
	defer changes.Close()
	leads := false
	for {
		if !leads {
			select {
			case <-ctx.Done():
				return
			case <-changes.C: // of no interest: a term begins from the whole state
			case leads = <-l.cfg.Raft.Leadership():
			}
			continue
		}
		leads = l.lead(ctx, changes)
		if ctx.Err() != nil {
			return
		}
	}
}

// lead runs one term and returns whether the node leads again, or still.
func (l *Leader) lead(parent context.Context, changes *fsm.Subscriber) bool {
	ctx, cancel := context.WithCancel(parent)
	defer cancel()
	number := l.cfg.Raft.Term()
	if again, ok := l.catchUp(ctx); !ok {
		return again
	}
	if l.cfg.Raft.Term() != number { // it is another's, or ours again: nobody else may use its fences
		return true
	}
	t := newTerm(ctx, l, number)
	defer t.end()
	l.current.Store(t)
	defer l.current.Store(nil)
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			return false
		case leads := <-l.cfg.Raft.Leadership():
			if !leads || l.cfg.Raft.Term() != number {
				l.cfg.Log.Info("no longer the leader", "term", number)
				return leads
			}
		case f := <-t.calls:
			f(t)
		case e := <-changes.C:
			t.StateChanged(e)
		case <-timer.C:
			t.Tick()
		}
		timer.Reset(t.perform())
		t.reviewWatches(&l.watches)
	}
}

// catchUp waits until the state has everything that was committed before this term. If
// that does not come to pass, again says whether the node still leads.
func (l *Leader) catchUp(ctx context.Context) (again, ok bool) {
	for {
		done := make(chan error, 1)
		attempt, cancel := context.WithTimeout(ctx, stretch.Timeout(leaderstate.ProposeTimeout))
		go func() { done <- l.cfg.Raft.Barrier(attempt) }()
		select {
		case err := <-done:
			cancel()
			if err == nil {
				return true, true
			}
			l.cfg.Log.Warn("the new leader could not catch up with the log", "error", err)
		case leads := <-l.cfg.Raft.Leadership():
			cancel()
			<-done
			return leads, false
		}
		select {
		case <-ctx.Done():
			return false, false
		case leads := <-l.cfg.Raft.Leadership():
			return leads, false
		case <-time.After(barrierPause):
		}
	}
}

// do runs f on the loop and returns when it has run. It fails if this node does not lead.
func (l *Leader) do(ctx context.Context, f func(*term)) error {
	t := l.current.Load()
	if t == nil {
		return errNotLeading()
	}
	return t.do(ctx, f)
}

func errNotLeading() error {
	return fault.New(fault.CodeNoLeader, "this node is not the leader")
}

// While is a context that ends with ctx, and when this node leads no more: then its cause is
// the error that sends the caller to another node.
func (l *Leader) While(ctx context.Context) (context.Context, context.CancelFunc) {
	within, cancel := context.WithCancelCause(ctx)
	t := l.current.Load()
	if t == nil {
		cancel(errNotLeading())
		return within, func() {}
	}
	stop := context.AfterFunc(t.ctx, func() { cancel(errNotLeading()) })
	return within, func() {
		stop()
		cancel(nil)
	}
}

// Leading says whether this node acts as the leader.
func (l *Leader) Leading() bool { return l.current.Load() != nil }

// Began returns the time at which this node began to act as the leader. It returns false if the node does not lead.
func (l *Leader) Began() (time.Time, bool) {
	t := l.current.Load()
	if t == nil {
		return time.Time{}, false
	}
	return t.began, true
}
