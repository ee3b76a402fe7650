package leader

import (
	"context"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/base/stretch"
	"rpp-node/cluster/internal/leader/leaderstate"
	"rpp-node/cluster/internal/recording/usage"
	"rpp-node/cluster/monitor/load"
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

// flushTimeout limits FlushUsage, because a leader without a quorum must still be able to stop.
const flushTimeout = time.Second

// FlushUsage waits until the tenants' device time so far is in the log. A leader calls it before it gives up its
// leadership, because only it knows that time.
func (l *Leader) FlushUsage(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, stretch.Timeout(flushTimeout))
	defer cancel()
	flushed := make(chan struct{})
	err := l.do(ctx, func(t *term) {
		t.FlushUsage()
		t.flushes = append(t.flushes, flushed)
	})
	if err != nil {
		return
	}
	select {
	case <-flushed:
	case <-ctx.Done():
	}
}

func (t *term) answerFlushes() {
	if !t.UsageFlushed() {
		return
	}
	for _, flushed := range t.flushes {
		close(flushed)
	}
	t.flushes = nil
}
