package commit

import (
	"context"

	"rpp-node/cluster/state/fsm"
)

// apply commits a command, after it has corrected the replicated clock if necessary. If this node's clock is far
// ahead, for example after the cluster was off for months, the replicated clock is advanced first. Otherwise the
// command would get the old time, and whatever it finishes would expire at once. If the replicated clock is ahead,
// because the voters' clocks were wrong, it is set back first.
func (l *Log) apply(ctx context.Context, command []byte) (any, error) {
	if fsm.MayRestrictMember(command) {
		release, err := l.restrictions.acquire(ctx, exclusive)
		if err != nil {
			return nil, err
		}
		defer release()
	}
	release, err := l.paused.acquire(ctx, shared)
	if err != nil {
		return nil, err
	}
	defer release()
	for range 2 {
		correction := l.clockCorrection(command)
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

// clockCorrection returns the command that sets the replicated clock to this node's clock before command. It returns nil
// if no correction is needed, or if the log version does not allow the correction yet. The clock never jumps for an
// Expire, because the leader has decided on that command before the jump.
func (l *Log) clockCorrection(command []byte) (c fsm.Command) {
	h := fsm.Header{NowMS: l.Now().UnixMilli(), Actor: l.Name}
	l.Machine.View(func(s *fsm.State) {
		switch rewind := (&fsm.Rewind{Header: h}); {
		case s.WouldJumpClock(h.NowMS) && !fsm.IsExpire(command):
			c = fsm.NewTick(h)
		case s.ClockAheadBy(h.NowMS) > 0 && s.CheckLogVersion(rewind) == nil:
			c = rewind
		}
	})
	return c
}
