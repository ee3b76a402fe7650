package commit

import (
	"context"
	"fmt"
	"time"

	"rpp-node/cluster/fsm"
	"rpp-node/cluster/health"
)

// apply commits a command. If this node's clock is far ahead of the state's, as after months
// in which the cluster was off, it has the clock told first: one command alone would be dated
// by the clock as it stood, and what it ends would be forgotten at once. If the state's
// clock is ahead, because the voters' clocks were, it has that clock set back first.
func (l *Log) apply(ctx context.Context, command []byte) (any, error) {
	l.paused.RLock()
	defer l.paused.RUnlock()
	for range 2 {
		correction := l.clockCorrection()
		if correction == nil {
			break
		}
		tick, err := fsm.Encode(correction)
		if err != nil {
			return nil, err
		}
		if _, _, err := l.Raft.Apply(ctx, tick); err != nil {
			return nil, err
		}
	}
	_, result, err := l.Raft.Apply(ctx, command)
	return result, err
}

// clockCorrection is the command that brings the state's clock to this node's; nil if none is
// needed, or if the log's version does not allow it yet.
func (l *Log) clockCorrection() (c fsm.Command) {
	h := fsm.Header{NowMS: l.Now().UnixMilli(), Actor: l.Name}
	l.Machine.View(func(s *fsm.State) {
		switch rewind := (&fsm.Rewind{Header: h}); {
		case s.Leaps(h.NowMS):
			c = &fsm.Expire{Header: h}
		case s.Ahead(h.NowMS) > 0 && s.Allows(rewind) == nil:
			c = rewind
		}
	})
	return c
}

// ClockFindings reports a replicated clock that is ahead, if this leader cannot set it back.
func (l *Log) ClockFindings() (list []health.Finding) {
	if !l.View.Leading() {
		return nil
	}
	now := l.Now().UnixMilli()
	l.Machine.View(func(s *fsm.State) {
		if ahead := s.Ahead(now); ahead > 0 && s.Allows(&fsm.Rewind{}) != nil {
			list = append(list, health.Finding{Level: health.Degraded, Cause: health.ClockAhead, Reason: fmt.Sprintf(
				"the cluster's clock is %s ahead of this leader's clock, so new join tokens may be expired at once", ahead.Round(time.Minute))})
		}
	})
	return list
}
