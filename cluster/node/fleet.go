package node

import (
	"context"
	"slices"
	"strings"
	"time"

	"rpp-node/cluster/fsm"
	"rpp-node/cluster/gossip"
	"rpp-node/cluster/internal/fleet"
)

// tendFleet is the leader's loop that notices workers that are gone.
func (n *Node) tendFleet(ctx context.Context) {
	for {
		if n.Leading() {
			workers := n.workerMembers()
			n.observeFleet(workers)
			n.recordDepartures(ctx, workers)
			if err := n.retire(ctx, n.fleet.Due(time.Duration(n.cfg.Config.Limits.PoolTimeout))); err != nil {
				n.log.Debug("retiring pool workers", "error", err)
			}
			n.forgetFormerMembers()
		} else {
			n.fleet.Reset()
		}
		select {
		case <-ctx.Done():
			return
		case <-n.pace.next(fleetPause):
		}
	}
}

func (n *Node) workerMembers() (workers []*fsm.Member) {
	n.machine.View(func(s *fsm.State) { workers = s.Members() })
	return slices.DeleteFunc(workers, func(m *fsm.Member) bool { return m.Role != fsm.RoleWorker })
}

// departed reports whether the replicated state records that a worker has shut down. The record
// is the absence of an address, which every version of the log can express.
func departed(m *fsm.Member) bool { return m.Role == fsm.RoleWorker && m.APIAddress == "" }

// observeFleet gives the watch the members, and what gossip knows about them.
func (n *Node) observeFleet(workers []*fsm.Member) {
	heard := map[fsm.NodeID]gossip.Member{}
	for _, g := range n.gossip.Members() {
		heard[fsm.NodeID(g.Meta.ID)] = g
	}
	list := make([]fleet.Worker, len(workers))
	for i, m := range workers {
		g := heard[m.ID]
		// A worker that came back may still lack its address, which the first release never reports.
		alive := g.Liveness == gossip.Alive
		list[i] = fleet.Worker{ID: m.ID, Pooled: m.Pool != "", Left: departed(m) && !alive, Gossips: alive}
		// Earlier releases announce a shutdown by gossip only.
		if at, ok := n.reports.last(m.ID); ok && g.Liveness == gossip.Left && g.Since.After(at) {
			n.heardWorker(m.ID, true)
		}
	}
	n.fleet.Tick(n.raft.Term(), n.cfg.Now(), list)
}

// heardWorker notes a worker's report. The last report of a worker that shuts down is dropped,
// so that the leader does not restore the worker's address from it.
func (n *Node) heardWorker(id fsm.NodeID, leaving bool) {
	n.fleet.Heard(id, leaving)
	if leaving {
		n.reports.keep(func(other fsm.NodeID) bool { return other != id })
	}
}

// recordDepartures replicates that workers have shut down, so that later leaders know it too.
func (n *Node) recordDepartures(ctx context.Context, workers []*fsm.Member) {
	for _, m := range workers {
		if !departed(m) && n.fleet.Presence(m.ID) == fleet.Left {
			n.try(ctx, withoutAddress(m))
		}
	}
}

// withoutAddress is the command that takes a member's addresses away.
func withoutAddress(m *fsm.Member) fsm.Command { return updateOf(m, "", "", m.Version) }

// updateOf is the command that gives a member new addresses and a new version.
func updateOf(m *fsm.Member, api, gossip, version string) fsm.Command {
	put := fsm.PutMember{
		NodeID: m.ID, Name: m.Name, Role: m.Role, Tenant: m.Tenant, PublicKey: m.PublicKey, APIAddress: api, GossipAddress: gossip, Version: version,
	}
	if m.Pool != "" {
		return &fsm.UpdateMember{PutMember: put}
	}
	return &put // a removal leaves a revocation, which refuses this command
}

// gone reports whether a member is a worker that nothing should wait for.
func (n *Node) gone(m *fsm.Member) bool {
	return m.Role == fsm.RoleWorker && n.fleet.Presence(m.ID).Gone()
}

// retire removes pool workers from the cluster.
func (n *Node) retire(ctx context.Context, workers []fsm.NodeID) error {
	for batch := range slices.Chunk(workers, fsm.MaxRetired) {
		var names []string
		n.machine.View(func(s *fsm.State) {
			for _, id := range batch {
				if m, ok := s.Member(id); ok {
					names = append(names, m.Name)
				}
			}
		})
		if len(names) == 0 {
			continue
		}
		if _, err := n.proposeAs(ctx, n.member.Name, &fsm.RetireWorkers{Workers: batch}); err != nil {
			return err
		}
		for some := range slices.Chunk(names, shownMembers) {
			n.recordAs(n.member.Name, "node.retire", some[0], "workers", strings.Join(some, " "))
			n.log.Info("pool workers that are gone were removed", "workers", some)
		}
	}
	return nil
}

// evict removes a worker that is gone, because a newcomer needs its name or its place.
func (n *Node) evict(ctx context.Context, m *fsm.Member, why string) error {
	if m.Pool != "" {
		return n.retire(ctx, []fsm.NodeID{m.ID})
	}
	if _, err := n.proposeAs(ctx, n.member.Name, &fsm.RemoveMember{NodeID: m.ID}); err != nil {
		return err
	}
	n.recordAs(n.member.Name, "node.remove", m.Name, "id", m.ID.String(), "reason", why)
	n.log.Info("a worker that is gone was removed", "worker", m.Name, "reason", why)
	return nil
}

// forgetFormerMembers drops what this leader has kept in memory about nodes that were removed.
func (n *Node) forgetFormerMembers() {
	members := map[fsm.NodeID]bool{n.id: true}
	n.machine.View(func(s *fsm.State) {
		for _, m := range s.Members() {
			members[m.ID] = true
		}
	})
	isMember := func(id fsm.NodeID) bool { return members[id] }
	n.reports.keep(isMember)
	n.twins.keep(isMember)
	n.reach.Keep(isMember)
}
