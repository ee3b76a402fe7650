package peers

import (
	"context"

	"rpp-node/cluster/internal/membership/gossip"
	"rpp-node/cluster/state/fsm"
)

// JoinGossip joins the gossip network, and joins again whenever this node sees no other live node.
func (fd *Finder) JoinGossip(ctx context.Context) {
	for {
		others := 0
		for _, m := range fd.Gossip.Members() {
			if m.Liveness == gossip.Alive && m.Meta.ID != gossip.ID(fd.Self.ID) {
				others++
			}
		}
		if others == 0 {
			if seeds := fd.GossipSeeds(); len(seeds) > 0 {
				attempt, cancel := context.WithTimeout(ctx, applyTimeout)
				if err := fd.Gossip.Join(attempt, seeds); err != nil {
					fd.Self.Log.Debug("gossip", "error", err)
				}
				cancel()
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-fd.Tasks.Next(meetPause):
		}
	}
}

// GossipSeeds lists the addresses at which other nodes may answer gossip.
func (fd *Finder) GossipSeeds() []string {
	seeds := fd.Self.Membership().Seeds
	if fd.Machine != nil {
		fd.Machine.View(func(s *fsm.State) {
			var workers []string // limited, because each worker that is gone costs a timeout
			for _, m := range s.Members() {
				switch {
				case m.GossipAddress == "" || m.ID == fd.Self.ID:
				case m.Role == fsm.RoleWorker:
					workers = append(workers, m.GossipAddress)
				default:
					seeds = append(seeds, m.GossipAddress)
				}
			}
			seeds = append(seeds, workers[:min(len(workers), workerSeedsMax)]...)
		})
	}
	return seeds
}
