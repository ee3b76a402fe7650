package commit

import (
	"context"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
)

// Founded enables this software's log version in a new cluster that has no members yet, and so has no other voter. It
// also stores the cluster's first settings, so that they precede every member and job. After an error, the call must be
// repeated. Call it before adding a member: a cluster that has members but no log version is taken for stored data of
// log version 1.
func (l *Log) Founded(ctx context.Context) error {
	var founded bool // A recovery may have removed every member.
	l.Machine.View(func(s *fsm.State) { founded = len(s.Members()) > 0 || s.RecoveredMS() != 0 })
	if founded {
		return nil
	}
	commands := []fsm.Command{&fsm.Finalise{Version: fsm.CommandVersion}}
	if l.FirstMinVersion > 1 {
		commands = append(commands, &fsm.SetMinVersion{Version: l.FirstMinVersion})
	}
	if l.FirstSettings != nil {
		commands = append(commands, l.FirstSettings()...)
	}
	for _, c := range commands {
		if l.Try(ctx, c) == nil {
			return fault.New(fault.CodeStarting, "the cluster is still being initialised").After(time.Second)
		}
	}
	return nil
}
