package commit

import (
	"context"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/stretch"
	"rpp-node/cluster/state/fsm"
)

// Retire removes those of the given pool workers that are neither drained nor quarantined, and returns their names.
// A retirement would erase such a restriction. Retire therefore chooses the workers only when the state contains
// every earlier restriction, and holds back new restrictions until the retirement is in the log.
func (l *Log) Retire(ctx context.Context, workers []fsm.NodeID) (names []string, _ error) {
	if ids, _ := l.retirable(workers); len(ids) == 0 {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(ctx, stretch.Timeout(applyTimeout))
	defer cancel()
	release, err := l.restrictions.acquire(ctx, shared)
	if err != nil {
		return nil, err
	}
	defer release()
	// The log can hold a restriction that an earlier leader proposed, or whose caller has stopped waiting.
	if err := l.Raft.Barrier(ctx); err != nil {
		return nil, fault.New(fault.CodeNoLeader, "%s", fault.Of(err).Message)
	}
	ids, names := l.retirable(workers)
	if len(ids) == 0 {
		return nil, nil
	}
	if _, err := l.ProposeAs(ctx, l.Name, &fsm.RetireWorkers{Workers: ids}); err != nil {
		return nil, err
	}
	return names, nil
}

// retirable selects the workers that are members without a restriction.
func (l *Log) retirable(workers []fsm.NodeID) (ids []fsm.NodeID, names []string) {
	l.Machine.View(func(s *fsm.State) {
		for _, id := range workers {
			if m, ok := s.Member(id); ok && !s.IsRestricted(id) {
				ids, names = append(ids, id), append(names, m.Name)
			}
		}
	})
	return ids, names
}
