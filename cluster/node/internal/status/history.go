package status

import (
	"context"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/base/stretch"
)

// KeepHistory takes samples while this node is the leader, and copies the leader's samples otherwise.
func (cl *Cluster) KeepHistory(ctx context.Context) {
	led := false
	for {
		select {
		case <-ctx.Done():
			return
		case <-cl.Tasks.Next(samplePause):
		}
		if !cl.View.Leading() {
			led = false
			cl.History.Discard()
			cl.copyLeadersHistory(ctx)
			continue
		}
		if v, err := cl.Leader.View(ctx); err == nil {
			cl.History.Sample(cl.Self.Now(), cl.assessed(&v, cl.voters()).Queue)
		}
		if !led { // This voter may have started too recently to have a copy.
			for _, address := range cl.View.VoterAddresses() {
				cl.copyHistory(ctx, address, 0)
			}
		}
		led = true
	}
}

// copyLeadersHistory fetches the samples that this node lacks. A worker asks the last known leader.
func (cl *Cluster) copyLeadersHistory(ctx context.Context) {
	var address string
	if cl.Raft != nil {
		_, address = cl.Raft.Leader()
	} else if voters := cl.Peers.VoterHints(); len(voters) > 0 {
		address = voters[0]
	}
	cl.copyHistory(ctx, address, cl.History.Latest(cl.Self.Now()))
}

// copyHistory merges a voter's samples into the local history. It adds nothing if the voter does not answer.
func (cl *Cluster) copyHistory(ctx context.Context, address string, afterMS int64) {
	if address == "" || address == cl.Self.APIAddress {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, stretch.Timeout(statusTimeout))
	defer cancel()
	query := &rppv1.StatusRequest{History: &rppv1.HistoryQuery{AfterMs: afterMS, Own: true}}
	if resp, err := cl.Peers.VoterAt(address).Cluster.Status(ctx, query); err == nil {
		cl.History.Merge(cl.Self.Now(), resp.History)
	}
}

// RecentHistory returns the samples of the last hour that this node has or can fetch.
func (cl *Cluster) RecentHistory(ctx context.Context, q *rppv1.HistoryQuery) (*rppv1.History, error) {
	if !q.Own && !cl.View.Leading() {
		cl.copyLeadersHistory(ctx)
	}
	return cl.History.After(cl.Self.Now(), q.AfterMs), nil
}

// historyStatus answers a status request that asks for the history.
func (cl *Cluster) historyStatus(ctx context.Context, q *rppv1.HistoryQuery) (*rppv1.StatusResponse, error) {
	h, err := cl.RecentHistory(ctx, q)
	return &rppv1.StatusResponse{Cluster: cl.Self.Cluster, Node: cl.Self.Name, NowMs: cl.Self.Now().UnixMilli(), History: h}, err
}
