package commit

import (
	"context"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
)

// FinaliseFounding puts this release's version of the log in force in a cluster that has no
// member yet: no voter of an earlier release can be in it. False if that must be tried again.
func (l *Log) FinaliseFounding(ctx context.Context) bool {
	members := 0
	l.Machine.View(func(s *fsm.State) { members = len(s.Members()) })
	return members > 0 || l.Try(ctx, &fsm.Finalise{Version: fsm.CommandVersion}) != nil
}

// Founded is asked before somebody else becomes a member: a cluster that has members, and no
// version in force, is taken for one of an earlier release.
func (l *Log) Founded(ctx context.Context) error {
	if !l.FinaliseFounding(ctx) {
		return fault.New(fault.CodeStarting, "the cluster is being founded").After(time.Second)
	}
	return nil
}
