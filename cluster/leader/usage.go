package leader

import (
	"context"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/leaderstate"
	"rpp-node/cluster/internal/usage"
	"rpp-node/cluster/load"
	"rpp-node/scheduler"
)

// record puts the term's recorder around its scheduler.
func (t *term) record(s *scheduler.Scheduler) leaderstate.Scheduler {
	t.usage = usage.NewRecorder(s, t.cfg.Scheduler, t.cfg.Now())
	return t.usage
}

// TakeLoad is usage.Recorder's Take; nothing without a term.
func (l *Leader) TakeLoad(ctx context.Context, on usage.Machines) (lines []load.Line) {
	_ = l.do(ctx, func(t *term) { lines = t.usage.Take(t.cfg.Now(), on) })
	return lines
}

// Describe is usage.Recorder's; nothing is added without a term.
func (l *Leader) Describe(ctx context.Context, status *rppv1.StatusResponse) {
	_ = l.do(ctx, func(t *term) { t.usage.Describe(t.cfg.Now(), status) })
}
