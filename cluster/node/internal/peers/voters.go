package peers

import (
	"context"
	"slices"

	"connectrpc.com/connect"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/gossip"
	"rpp-node/cluster/hosts"
)

// Holders lists the addresses of the nodes to ask for an artifact: the leader, the other voters, and then the
// workers. A node without a state machine takes the workers' addresses from gossip.
func (pl *Pool) Holders() []string {
	list := hosts.List(pl.View.VoterAddresses())
	if pl.Machine != nil {
		pl.Machine.View(func(s *fsm.State) {
			for _, m := range s.Members() {
				if m.Role == fsm.RoleWorker {
					list.Add(m.APIAddress)
				}
			}
		})
	} else {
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

// AskLeader asks the leader for its status, without retries. It returns false if it gets no answer from a leader.
func (pl *Pool) AskLeader(ctx context.Context) (*rppv1.StatusResponse, bool) {
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	address := pl.View.KnownLeader()
	if address == "" || address == pl.Self.APIAddress {
		return nil, false
	}
	resp, err := pl.VoterAt(address).Cluster.Status(ctx, connect.NewRequest(&rppv1.StatusRequest{}))
	if err != nil || resp.Msg.Leader != resp.Msg.Node {
		return nil, false
	}
	return resp.Msg, true
}
