package members

import (
	"context"
	"time"

	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/membership/certs"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/internal/reporting"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/cluster/state/fsm"
)

// UpdateMembers brings the members' records in the replicated state up to date with their reports.
func (mgr *Manager) UpdateMembers(ctx context.Context, now time.Time) {
	_ = mgr.registerSelf(ctx) // The next round tries again.
	mgr.updateRecords(ctx, now)
	mgr.updateOperators(ctx, now)
}

// UpdateVoters adds new voters to Raft's configuration, and records which log version each node can
// read. A change of Raft's configuration can take long.
func (mgr *Manager) UpdateVoters(ctx context.Context, now time.Time) {
	mgr.admitVoters(ctx, now)
	mgr.announceVersions(ctx, now)
}

// registerSelf adds a founder or a recovered voter, which has joined without a token, as a member. It also updates this
// node's member record when its addresses or its version change. It returns an error if the node is not a member yet.
func (mgr *Manager) registerSelf(ctx context.Context) error {
	var m *fsm.Member
	mgr.Machine.View(func(s *fsm.State) { m, _ = s.Member(mgr.Self.ID) })
	if m != nil && m.APIAddress == mgr.Self.APIAddress && m.GossipAddress == mgr.Self.GossipAddress && m.Version == mgr.Self.Version {
		return nil
	}
	if m == nil {
		if err := mgr.Commit.Founded(ctx); err != nil {
			return err
		}
		mgr.registerOperator(ctx)
	}
	mgr.reassignAddress(ctx, mgr.Self.ID, fsm.RoleVoter, mgr.Self.APIAddress)
	stored := mgr.Commit.Try(ctx, &fsm.PutMember{
		NodeID: mgr.Self.ID, Name: mgr.Self.Name, Role: fsm.RoleVoter, PublicKey: fsm.SPKI(certs.PublicKey(mgr.Self.Key)),
		APIAddress: mgr.Self.APIAddress, GossipAddress: mgr.Self.GossipAddress, Version: mgr.Self.Version,
	})
	if m == nil && stored == nil {
		return fault.New(fault.CodeStarting, "node %s has not registered itself as a member yet", mgr.Self.Name).After(time.Second)
	}
	return nil
}

// registerOperator makes the first operator a member, like the users who join with a token. Only members may renew
// their certificates.
func (mgr *Manager) registerOperator(ctx context.Context) {
	c, err := identity.OpenDir(mgr.Self.Disk, datadir.Dir(datadir.OperatorDir(string(mgr.Self.Dir))).Identity()).Load(mgr.Self.Cluster)
	if err != nil {
		mgr.Self.Log.Warn("failed to register the first operator", "error", err)
		return
	}
	id := fsm.NodeID(c.Identity().ID)
	mgr.Commit.Try(ctx, &fsm.PutMember{
		NodeID: id, Name: view.UserName(identity.Operator, id), Role: fsm.RoleOperator, PublicKey: fsm.SPKI(certs.PublicKey(c.Key())), Version: mgr.Self.Version,
	})
}

// updateRecords updates the member records of nodes that report a new address or software version.
func (mgr *Manager) updateRecords(ctx context.Context, now time.Time) {
	said := mgr.Reports.Fresh(now)
	var members []*fsm.Member
	mgr.Machine.View(func(s *fsm.State) { members = s.Members() })
	for _, m := range members {
		r, ok := said[m.ID]
		if !ok || r.APIAddress == "" || !r.Settled || r.APIAddress == m.APIAddress && r.GossipAddress == m.GossipAddress && r.Release == m.Version {
			continue
		}
		if !mgr.reassignAddress(ctx, m.ID, m.Role, r.APIAddress) {
			continue
		}
		mgr.Commit.Try(ctx, updateOf(m, r.APIAddress, r.GossipAddress, r.Release))
	}
}

// admitVoters adds voters that have joined and are running to Raft as non-voting servers. The autopilot gives them
// a vote when they have caught up with the log.
func (mgr *Manager) admitVoters(ctx context.Context, now time.Time) {
	known := map[string]bool{}
	for _, s := range mgr.Raft.Servers() {
		known[s.ID] = true
		// A voter may have been added to Raft again while it was being removed.
		if id, err := identity.ParseNodeID(s.ID); err == nil && mgr.View.Revoked(id) {
			if err := mgr.Raft.Remove(ctx, s.ID); err != nil {
				mgr.Self.Log.Warn("failed to remove a former voter from the Raft configuration", "voter", s.ID, "error", err)
			}
		}
	}
	up := mgr.Reports.Fresh(now)
	var members []*fsm.Member
	mgr.Machine.View(func(s *fsm.State) { members = s.Members() })
	for _, m := range members {
		if _, ok := up[m.ID]; !ok || m.Role != fsm.RoleVoter || m.APIAddress == "" || known[m.ID.String()] || mgr.removals.has(m.ID) {
			continue
		}
		if err := mgr.Raft.AddNonvoter(ctx, m.ID.String(), m.APIAddress); err != nil {
			mgr.Self.Log.Warn("failed to add a new voter to the Raft configuration", "voter", m.Name, "error", err)
		}
	}
}

// announceVersions records in the replicated state which log version each node supports.
func (mgr *Manager) announceVersions(ctx context.Context, now time.Time) {
	announced := mgr.Reports.Fresh(now)
	announced[mgr.Self.ID] = reporting.Report{LogVersion: fsm.CommandVersion}
	var members []*fsm.Member
	mgr.Machine.View(func(s *fsm.State) { members = s.Members() })
	for _, m := range members {
		if r, ok := announced[m.ID]; ok && r.LogVersion != m.CommandVersion {
			mgr.Commit.Try(ctx, &fsm.AnnounceVersion{NodeID: m.ID, CommandVersion: r.LogVersion})
		}
	}
}
