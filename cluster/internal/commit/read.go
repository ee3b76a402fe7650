package commit

import (
	"context"

	"rpp-node/cluster/fault"
)

// Linearize waits until a read on the leader reflects every answer that the cluster has given before.
func (l *Log) Linearize(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, applyTimeout)
	defer cancel()
	err := l.Raft.ReadBarrier(ctx)
	if fault.Is(err, fault.CodeNoQuorum) {
		// A read changes nothing, so the caller can safely retry with the next leader.
		return fault.New(fault.CodeNoLeader, "%w", err)
	}
	return err
}

// CatchUp waits until a read reflects every answer that the leader has given before. It works on any voter.
func (l *Log) CatchUp(ctx context.Context) error {
	if l.View.Leading() {
		return l.Linearize(ctx)
	}
	s, ok := l.Peers.AskLeader(ctx)
	if !ok {
		return fault.New(fault.CodeNoLeader, "this voter could not get the leader's commit index")
	}
	ctx, cancel := context.WithTimeout(ctx, applyTimeout)
	defer cancel()
	return l.Raft.CatchUp(ctx, s.CommitIndex)
}
