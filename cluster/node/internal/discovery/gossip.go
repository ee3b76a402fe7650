package discovery

import (
	"context"
	"time"

	"rpp-node/cluster/fsm"
	"rpp-node/cluster/gossip"
)

// JoinGossip joins gossip, and joins again when this node is alone. It also has the data directory
// name who there is to be met.
func (fd *Finder) JoinGossip(ctx context.Context) {
	var kept time.Time
	for {
		if now := fd.Self.Now(); now.Sub(kept) >= keepPause {
			kept = now
			fd.storeVoterAddresses()
		}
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

// GossipSeeds are where gossip of others may be found.
func (fd *Finder) GossipSeeds() []string {
	seeds := fd.Self.Membership().Seeds
	if fd.Machine != nil {
		fd.Machine.View(func(s *fsm.State) {
			var workers []string // every one that is gone costs a timeout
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
