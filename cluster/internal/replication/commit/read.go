package commit

import (
	"context"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/stretch"
)

// Linearize waits until a read on the leader reflects every answer that the cluster has given before.
func (l *Log) Linearize(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, stretch.Timeout(applyTimeout))
	defer cancel()
	err := l.Raft.ReadBarrier(ctx)
	if fault.Is(err, fault.CodeNoQuorum) {
		// A read changes nothing, so the caller can safely retry with the next leader.
		return fault.New(fault.CodeNoLeader, "%s", fault.Of(err).Message)
	}
	return err
}

// ReadIndex implements the call of PeerService on the leader. A leader that was deposed and does not know it yet
// returns no index.
func (l *Log) ReadIndex(ctx context.Context, _ api.Caller, _ *internalv1.ReadIndexRequest) (*internalv1.ReadIndexResponse, error) {
	if err := l.Linearize(ctx); err != nil {
		return nil, err
	}
	return &internalv1.ReadIndexResponse{Index: l.Raft.CommitIndex()}, nil
}

// CatchUp waits until a read reflects every answer that the leader has given before. It works on any voter.
func (l *Log) CatchUp(ctx context.Context) error {
	if l.View.Leading() {
		return l.Linearize(ctx)
	}
	index, ok := l.Peers.LeadersIndex(ctx)
	if !ok {
		return fault.New(fault.CodeNoLeader, "this voter could not get the leader's commit index")
	}
	ctx, cancel := context.WithTimeout(ctx, stretch.Timeout(applyTimeout))
	defer cancel()
	return l.Raft.CatchUp(ctx, index)
}
