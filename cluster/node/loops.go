package node

import (
	"context"

	"rpp-node/cluster/internal/feed"
	"rpp-node/cluster/network/identity"
)

// openLoops starts the node's background work. The API is already open, so the nodes that this
// work contacts can call back.
func (n *Node) openLoops() error {
	s, keeper := n.services, n.identity.Keeper
	n.onClose("loops", func() error { n.tasks.Wait(); return nil })
	keeper.Start(s.authority.Renewer())
	n.onClose("keeper", func() error { keeper.Close(); return nil })

	loops := []func(context.Context){
		n.peers.CloseExpired, n.stores.Disks.Run, n.discovery.JoinGossip, s.health.Announce, s.reporter.Run, n.keys.Follow,
		n.peers.WatchRemovals, s.authority.KeepTrust, n.discovery.KeepAddresses, n.accepting(n.peers.Listener.Feeds(), n.devices.Feed),
		n.accepting(n.peers.Listener.Links(), n.devices.ServeLink), n.recorder.Retain,
	}
	if n.self.Role == identity.Voter {
		loops = append(loops,
			n.recorder.AwaitReplay, n.leader.Run, n.upkeep, s.expiry.Run, s.members.WatchFleet, s.status.AssessLoop, s.load.Run,
			s.status.KeepHistory, n.discovery.FindVoters, s.authority.KeepIssuer, n.replica.RepairLoop, n.replica.CheckLoop, s.fetches.Run,
			n.history.Run, s.keys.KeepPreloads, n.accepting(n.peers.Listener.FeedRelays(), feed.NewRelay().Serve),
			n.leadership.Run, n.leadership.Links.Run,
		)
	}
	for _, loop := range append(loops, n.devices.Run) {
		n.tasks.Go(loop)
	}
	return nil
}
