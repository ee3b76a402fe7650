package commit

import (
	"context"

	"rpp-node/cluster/state/fsm"
)

// Expire runs one round of expiry. Only the leader may call it. After a failure, the next round does the rest.
func (l *Log) Expire(ctx context.Context) {
	if l.Linearize(ctx) != nil { // A new leader's state may lack the record of an outage.
		return
	}
	if c := l.decide((*fsm.State).RecordUptime); c != nil && l.Try(ctx, c) == nil {
		return
	}
	for c := l.decide((*fsm.State).NextExpiry); c != nil; c = l.decide((*fsm.State).NextExpiry) {
		r := l.Try(ctx, c)
		if _, isExpire := c.(*fsm.Expire); r == nil || isExpire && r.Expired == 0 {
			return
		}
	}
}

// decide returns the command that the state asks for at this node's time.
func (l *Log) decide(next func(s *fsm.State, nowMS int64) fsm.Command) (c fsm.Command) {
	l.Machine.View(func(s *fsm.State) { c = next(s, l.Now().UnixMilli()) })
	return c
}
