package peers

import (
	"context"
	"slices"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/base/stretch"
	"rpp-node/cluster/internal/membership/gossip"
	"rpp-node/cluster/internal/redact"
	"rpp-node/cluster/network/hosts"
	"rpp-node/cluster/state/fsm"
)

// Holders lists the addresses of the nodes to ask for an artifact: the leader, the other voters, and, if
// withWorkers is set, the workers. A node without a state machine takes the workers' addresses from gossip.
func (pl *Pool) Holders(withWorkers bool) []string {
	list := hosts.List(pl.View.VoterAddresses())
	if withWorkers && pl.Machine != nil {
		pl.Machine.View(func(s *fsm.State) {
			for _, m := range s.Members() {
				if m.Role == fsm.RoleWorker {
					list.Add(m.APIAddress)
				}
			}
		})
	} else if withWorkers {
		known := len(list)
		for _, m := range pl.Gossip.Members() {
			if m.Liveness == "alive" && len(list) < known+hintsMax {
				list.Add(m.Meta.APIAddress)
			}
		}
	}
	own := pl.Self.APIAddress
	return slices.DeleteFunc(list, func(a string) bool { return a == own })
}

// VoterHints lists the known addresses of the voters, followed by the addresses that gossip reports. Any node with
// the gossip key can forge such a report, so the caller must require a voter's certificate and must not pass the
// addresses on.
func (pl *Pool) VoterHints() []string {
	list := hosts.List(pl.View.VoterAddresses())
	known := len(list)
	for _, m := range pl.Gossip.Members() {
		if m.Meta.Role == gossip.Voter && m.Liveness == gossip.Alive && len(list) < known+hintsMax {
			list.Add(m.Meta.APIAddress)
		}
	}
	return list
}

// LeadersIndex asks the leader for its confirmed commit index, without retries.
func (pl *Pool) LeadersIndex(ctx context.Context) (uint64, bool) {
	ctx, cancel := context.WithTimeout(ctx, stretch.Timeout(2*statusTimeout)) // The leader needs a round trip of its own.
	defer cancel()
	address := pl.View.KnownLeader()
	if address == "" || address == pl.Self.APIAddress {
		return 0, false
	}
	resp, err := pl.VoterAt(address).Peer.ReadIndex(ctx, &internalv1.ReadIndexRequest{})
	if err != nil {
		return 0, false
	}
	return resp.Index, true
}

// AskLeader asks the leader for its status, without retries. It returns false if it gets no answer from a leader.
func (pl *Pool) AskLeader(ctx context.Context) (*rppv1.StatusResponse, bool) {
	ctx, cancel := context.WithTimeout(ctx, stretch.Timeout(statusTimeout))
	defer cancel()
	address := pl.View.KnownLeader()
	if address == "" || address == pl.Self.APIAddress {
		return nil, false
	}
	resp, err := pl.VoterAt(address).Cluster.Status(api.WithHeader(ctx, redact.Header, "1"), &rppv1.StatusRequest{})
	if err != nil || resp.Leader != resp.Node {
		return nil, false
	}
	return resp, true
}
