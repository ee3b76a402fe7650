package commit

import (
	"context"

	"rpp-node/cluster/fault"
)

// Linearize makes what is read next as new as every answer that was given before.
func (l *Log) Linearize(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, applyTimeout)
	defer cancel()
	err := l.Raft.ReadBarrier(ctx)
	if fault.Is(err, fault.CodeNoQuorum) {
		// Nothing was to be done but to read: callers may ask again, whoever leads then.
		return fault.New(fault.CodeNoLeader, "%w", err)
	}
	return err
}

// CatchUp makes what is read next as new as every answer that the leader gave before, on any
// voter.
func (l *Log) CatchUp(ctx context.Context) error {
	if l.View.Leading() {
		return l.Linearize(ctx)
	}
	s, ok := l.Peers.AskLeader(ctx)
	if !ok {
		return fault.New(fault.CodeNoLeader, "this voter does not know how far the leader is")
	}
	ctx, cancel := context.WithTimeout(ctx, applyTimeout)
	defer cancel()
	return l.Raft.WaitApplied(ctx, s.CommitIndex)
}
