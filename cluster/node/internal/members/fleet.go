package members

import (
	"context"
	"slices"
	"strings"
	"time"

	"rpp-node/cluster/internal/membership/fleet"
	"rpp-node/cluster/internal/membership/gossip"
	"rpp-node/cluster/state/fsm"
)

// WatchFleet detects workers that are gone, while this node is the leader. It runs until ctx is done.
func (mgr *Manager) WatchFleet(ctx context.Context) {
	for {
		if mgr.View.Leading() {
			workers := mgr.View.Workers()
			mgr.observeFleet(workers)
			mgr.recordDepartures(ctx, workers)
			due := mgr.fleet.Due(time.Duration(mgr.Policy.Config().Limits.PoolTimeout))
			if err := mgr.retire(ctx, due); err != nil {
				mgr.Self.Log.Debug("failed to remove pool workers that are gone", "error", err)
			}
			mgr.forgetFormerMembers()
		} else {
			mgr.fleet.Reset()
		}
		select {
		case <-ctx.Done():
			return
		case <-mgr.Tasks.Next(fleetPause):
		}
	}
}

// departed reports whether the replicated state records that a worker has shut down. The record
// is the absence of an address, which every version of the log can express.
func departed(m *fsm.Member) bool { return m.Role == fsm.RoleWorker && m.APIAddress == "" }

// observeFleet passes the workers and their gossip liveness to the fleet watch.
func (mgr *Manager) observeFleet(workers []*fsm.Member) {
	heard := map[fsm.NodeID]gossip.Member{}
	for _, g := range mgr.Gossip.Members() {
		heard[fsm.NodeID(g.Meta.ID)] = g
	}
	list := make([]fleet.Worker, len(workers))
	for i, m := range workers {
		g := heard[m.ID]
		// A worker that has returned may still have no address, until the leader has recorded its report.
		alive := g.Liveness == gossip.Alive
		list[i] = fleet.Worker{ID: m.ID, Pooled: m.Pool != "", Left: departed(m) && !alive, Gossips: alive}
		if mgr.leftByGossip(m.ID, g) {
			mgr.HeardWorker(m.ID, true)
		}
	}
	mgr.fleet.Tick(mgr.Raft.Term(), mgr.Self.Now(), list)
}

// leftByGossip reports whether a worker counts as shut down because gossip says so. A last
// report can be lost or overtaken. A report after the announcement may also come from a new
// process, so the announcement then counts when the worker has fallen silent.
func (mgr *Manager) leftByGossip(id fsm.NodeID, g gossip.Member) bool {
	if g.Liveness != gossip.Left {
		return false
	}
	reportedAt, ok := mgr.Reports.Last(id)
	return (ok && g.Since.After(reportedAt)) || mgr.fleet.Presence(id) == fleet.Silent
}

// HeardWorker records that a worker has reported. The last report of a worker that is shutting down is dropped, so
// that the leader does not restore the worker's address from it.
func (mgr *Manager) HeardWorker(id fsm.NodeID, leaving bool) {
	mgr.noteShutdown(id, leaving)
	mgr.fleet.Heard(id, leaving)
	if leaving {
		mgr.Reports.Keep(func(other fsm.NodeID) bool { return other != id })
	}
}

// recordDepartures records in the replicated state which workers have shut down, for later leaders.
func (mgr *Manager) recordDepartures(ctx context.Context, workers []*fsm.Member) {
	for _, m := range workers {
		if !departed(m) && mgr.fleet.Presence(m.ID) == fleet.Left {
			mgr.Commit.Try(ctx, withoutAddress(m))
		}
	}
}

// withoutAddress returns the command that clears a member's addresses.
func withoutAddress(m *fsm.Member) fsm.Command { return updateOf(m, "", "", m.Version) }

// updateOf returns the command that sets a member's addresses and software version.
func updateOf(m *fsm.Member, api, gossip, version string) fsm.Command {
	put := fsm.PutMember{
		NodeID: m.ID, Name: m.Name, Role: m.Role, Tenant: m.Tenant, PublicKey: m.PublicKey, APIAddress: api, GossipAddress: gossip, Version: version,
	}
	if m.Pool != "" {
		return &fsm.UpdateMember{PutMember: put}
	}
	return &put // if the member was removed, its revocation rejects this command
}

// Gone reports whether a member is a worker that nothing should wait for.
func (mgr *Manager) Gone(m *fsm.Member) bool {
	return m.Role == fsm.RoleWorker && mgr.fleet.Presence(m.ID).Gone()
}

// restricted reports whether a pool worker must stay a member while it is gone. Retiring it would delete its drain or
// its quarantine.
func (mgr *Manager) restricted(id fsm.NodeID) (yes bool) {
	mgr.Machine.View(func(s *fsm.State) { yes = s.IsRestricted(id) })
	return yes
}

// retire removes pool workers from the cluster, except for restricted workers.
func (mgr *Manager) retire(ctx context.Context, workers []fsm.NodeID) error {
	for batch := range slices.Chunk(workers, fsm.MaxRetired) {
		names, err := mgr.Commit.Retire(ctx, batch)
		if err != nil {
			return err
		}
		for some := range slices.Chunk(names, shownMembers) {
			mgr.Recorder.RecordAs(mgr.Self.Name, "node.retire", some[0], "workers", strings.Join(some, " "))
			mgr.Self.Log.Info("removed pool workers that are gone", "workers", some)
		}
	}
	return nil
}

// evict removes a worker that is gone, because a joining node needs its name or its membership slot.
// A restricted pool worker is revoked, so that it cannot join again without its restriction.
func (mgr *Manager) evict(ctx context.Context, m *fsm.Member, why string) error {
	if m.Pool != "" && !mgr.restricted(m.ID) {
		return mgr.retire(ctx, []fsm.NodeID{m.ID})
	}
	note := fsm.NewAuditNote("node.remove", m.Name, "id", m.ID.String(), "reason", why)
	if _, err := mgr.Commit.StepAs(ctx, mgr.Self.Name, &fsm.RemoveMember{NodeID: m.ID}, note); err != nil {
		return err
	}
	mgr.Self.Log.Info("removed a worker that is gone", "worker", m.Name, "reason", why)
	return nil
}

// forgetFormerMembers drops what this leader has kept in memory about nodes that were removed.
func (mgr *Manager) forgetFormerMembers() {
	members := map[fsm.NodeID]bool{mgr.Self.ID: true}
	mgr.Machine.View(func(s *fsm.State) {
		for _, m := range s.Members() {
			members[m.ID] = true
		}
	})
	isMember := func(id fsm.NodeID) bool { return members[id] }
	mgr.Reports.Keep(isMember)
	mgr.Clones.Keep(isMember)
	mgr.Reach.Keep(isMember)
}
