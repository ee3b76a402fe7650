package node

import (
	"context"

	"connectrpc.com/connect"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/history"
)

// keepHistory has a voter take samples while it leads, and copy the leader's samples while it does not.
func (n *Node) keepHistory(ctx context.Context) {
	led := false
	for {
		select {
		case <-ctx.Done():
			return
		case <-n.pace.next(history.Every):
		}
		if !n.Leading() {
			led = false
			n.history.Discard()
			n.copyLeadersHistory(ctx)
			continue
		}
		if s, err := n.ClusterStatus(ctx); err == nil && s.Leader == n.member.Name && len(s.Queue.GetClasses()) > 0 {
			n.history.Sample(n.cfg.Now(), s.Queue)
		}
		if !led { // This voter may have started too recently to have a copy.
			for _, address := range n.voterAddresses() {
				n.copyHistory(ctx, address, 0)
			}
		}
		led = true
	}
}

// copyLeadersHistory fetches the samples that this node lacks. A worker asks the voter that it takes for the leader.
func (n *Node) copyLeadersHistory(ctx context.Context) {
	var address string
	if n.raft != nil {
		_, address = n.raft.Leader()
	} else if voters := n.voterHints(); len(voters) > 0 {
		address = voters[0]
	}
	n.copyHistory(ctx, address, n.history.Latest(n.cfg.Now()))
}

// copyHistory adds a voter's samples. If the voter does not answer, or is of a release without a history, it adds none.
func (n *Node) copyHistory(ctx context.Context, address string, afterMS int64) {
	if address == "" || address == n.APIAddress() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	query := &rppv1.StatusRequest{History: &rppv1.HistoryQuery{AfterMs: afterMS, Own: true}}
	if resp, err := n.peers.voterAt(n, address).Cluster.Status(ctx, connect.NewRequest(query)); err == nil {
		n.history.Merge(n.cfg.Now(), resp.Msg.History)
	}
}

// recentHistory is the last hour as far as this node can learn it.
func (n *Node) recentHistory(ctx context.Context, q *rppv1.HistoryQuery) (*rppv1.History, error) {
	if !q.Own && !n.Leading() {
		n.copyLeadersHistory(ctx)
	}
	return n.history.After(n.cfg.Now(), q.AfterMs), nil
}

// historyStatus answers a status request that asks for the history.
func (n *Node) historyStatus(ctx context.Context, q *rppv1.HistoryQuery) (*rppv1.StatusResponse, error) {
	h, err := n.recentHistory(ctx, q)
	return &rppv1.StatusResponse{Cluster: n.member.Cluster, Node: n.member.Name, NowMs: n.cfg.Now().UnixMilli(), History: h}, err
}
