package leader

import (
	"context"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/leader/leaderstate"
	"rpp-node/cluster/internal/recording/timeline"
	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

// View tells how things stand.
func (l *Leader) View(ctx context.Context) (v leaderstate.View, err error) {
	err = l.do(ctx, func(t *term) { v = t.View() })
	return v, err
}

// Job tells what the scheduler knows of a job; false if it has none of that name.
func (l *Leader) Job(ctx context.Context, id fsm.JobID) (v scheduler.JobView, ok bool, err error) {
	err = l.do(ctx, func(t *term) {
		v, ok = t.Job(id)
		l.watches.observe(id, v)
	})
	return v, ok, err
}

// Configure replaces the settings of the present term.
func (l *Leader) Configure(ctx context.Context, c scheduler.Config, heartbeat time.Duration) error {
	if err := c.Validate(); err != nil {
		return err
	}
	return l.do(ctx, func(t *term) { t.Configure(c, heartbeat) })
}

// Attempts is leaderstate.Term's.
func (l *Leader) Attempts(ctx context.Context, id fsm.JobID) (n int) {
	_ = l.do(ctx, func(t *term) { n = t.Attempts(id) }) // without a term nobody knows
	return n
}

// Timeline is that of a job, until it is stored; nil otherwise.
func (l *Leader) Timeline(ctx context.Context, id fsm.JobID) *rppv1.Timeline {
	return l.timeline(ctx, id, (*term).Timeline)
}

// Leases is like Timeline, but may leave out the steps.
func (l *Leader) Leases(ctx context.Context, id fsm.JobID) *rppv1.Timeline {
	return l.timeline(ctx, id, (*term).LeaseTimeline)
}

func (l *Leader) timeline(ctx context.Context, id fsm.JobID, ofLiveJob func(*term, fsm.JobID) *rppv1.Timeline) (line *rppv1.Timeline) {
	_ = l.do(ctx, func(t *term) {
		t.StateChanged(fsm.Event{Kind: fsm.JobChanged, Job: id}) // the caller may have seen its end first
		t.perform()
		if stored, ok := t.unstored.Load(id); ok {
			line = stored.(*rppv1.Timeline)
		} else {
			line = ofLiveJob(t, id)
		}
	})
	return line
}

// Recent is leaderstate.Term's.
func (l *Leader) Recent(ctx context.Context) (r timeline.Recent, err error) {
	err = l.do(ctx, func(t *term) { r = t.RecentActivity() })
	return r, err
}

// Attempted returns the scheduler's views of the live jobs that have had a lease in this term.
func (l *Leader) Attempted(ctx context.Context) (views map[fsm.JobID]scheduler.JobView, err error) {
	err = l.do(ctx, func(t *term) { views = t.AttemptedJobs() })
	return views, err
}

// Full is leaderstate.Term's.
func (l *Leader) Full(ctx context.Context, tenant string, c scheduler.Class) error {
	return l.try(ctx, func(t *term) error { return t.CheckQueueLimits(tenant, c) })
}

// Attend is leaderstate.Term's. It returns how soon the caller should call again.
func (l *Leader) Attend(ctx context.Context, id fsm.JobID, caller fsm.NodeID) (again time.Duration, err error) {
	return l.cfg.Scheduler.CallerInterval(), l.do(ctx, func(t *term) { t.CallerPresent(id, caller) })
}

// Feed is leaderstate.Term's; nil without a term.
func (l *Leader) Feed(ctx context.Context, id fsm.JobID) (f *rppv1.Feed) {
	_ = l.do(ctx, func(t *term) { f = t.Feed(id) })
	return f
}

// MayRead is leaderstate.Term's.
func (l *Leader) MayRead(ctx context.Context, worker string, job fsm.JobID, fence scheduler.Fence) error {
	return l.try(ctx, func(t *term) error { return t.AuthorizeWitnessRead(worker, job, fence) })
}

// try is do for what can be refused.
func (l *Leader) try(ctx context.Context, f func(*term) error) (refused error) {
	if err := l.do(ctx, func(t *term) { refused = f(t) }); err != nil {
		return err
	}
	return refused
}

// Connected reports whether a worker has a session with this leader.
func (l *Leader) Connected(ctx context.Context, worker string) bool {
	v, err := l.View(ctx)
	_, ok := v.Workers[worker]
	return err == nil && ok
}
