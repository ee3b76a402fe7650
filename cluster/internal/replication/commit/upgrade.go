package commit

import (
	"context"
	"fmt"
	"strings"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
)

// Upgraded returns an error while the cluster uses a log version below fsm.PeerVersionMin. It finalises that version as
// soon as every voter has announced it. Such a step needs no operator, because it rules out only the releases that
// this leader refuses anyway. Only the leader may call it.
func (l *Log) Upgraded(ctx context.Context) error {
	if l.version() >= fsm.PeerVersionMin {
		return nil
	}
	if err := l.Linearize(ctx); err != nil { // A new leader's state may lack the latest commands.
		return err
	}
	if err := l.Founded(ctx); err != nil {
		return err
	}
	former := l.version()
	if former >= fsm.PeerVersionMin {
		return nil
	}
	note := fsm.NewAuditNote("cluster.finalise", fmt.Sprint(fsm.PeerVersionMin), "former", fmt.Sprint(former))
	_, err := l.StepAs(ctx, l.Name, &fsm.Finalise{Version: fsm.PeerVersionMin}, note)
	if !fault.Is(err, fault.CodeNotFinalised) {
		return err
	}
	// Clients retry this code, because the voters of a cluster that has just started announce their versions within seconds.
	refusal := fault.New(fault.CodeStarting, "the cluster's data has log version %d, and the cluster accepts no change until every voter has announced version %d; it waits for %s",
		former, fsm.PeerVersionMin, strings.Join(l.unannouncedVoters(), ", "))
	refusal.Remedy = "an operator must start every voter with 0.9.0 or later, or remove a voter that will not return"
	return refusal.After(time.Second)
}

// unannouncedVoters names the voters that have not announced fsm.PeerVersionMin.
func (l *Log) unannouncedVoters() (names []string) {
	l.Machine.View(func(s *fsm.State) {
		for _, m := range s.Members() {
			if m.Role == fsm.RoleVoter && m.CommandVersion < fsm.PeerVersionMin {
				names = append(names, m.Name)
			}
		}
	})
	return names
}
