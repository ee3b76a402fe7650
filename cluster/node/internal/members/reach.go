package members

import (
	"context"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/base/stretch"
	"rpp-node/cluster/internal/leader/leaderstate"
	"rpp-node/cluster/internal/membership/fleet"
	"rpp-node/cluster/internal/membership/gossip"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
	"rpp-node/cluster/node/internal/reporting"
	"rpp-node/cluster/state/fsm"
)

const (
	// probeTimeout is how long a worker may take to accept the leader's connection.
	probeTimeout = 2 * time.Second
	// recentReport is how long a report counts as evidence that a worker without a session is alive.
	recentReport = 2*reporting.Interval + time.Second
)

// probeWhenDue checks in the background whether a worker accepts connections, if a check is due.
func (mgr *Manager) probeWhenDue(id fsm.NodeID) {
	if address := mgr.View.APIAddressOf(id); address != "" && mgr.Reach.Due(id, address, mgr.Self.Now()) {
		mgr.Tasks.Go(func(ctx context.Context) { mgr.probe(ctx, id, address) })
	}
}

// probe reports whether a worker answers at an address, and records the result.
func (mgr *Manager) probe(ctx context.Context, id fsm.NodeID, address string) bool {
	ctx, cancel := context.WithTimeout(ctx, stretch.Timeout(probeTimeout))
	defer cancel()
	c, err := mgr.Dialer.Dial(ctx, address, transport.ProtocolHTTP2, transport.WantNode(identity.NodeID(id)))
	if err == nil {
		c.Close()
	}
	switch changed := mgr.Reach.Probed(id, err == nil, mgr.Self.Now()); {
	case changed && err == nil:
		mgr.Self.Log.Info("a worker accepts connections again", "worker", mgr.View.NameOf(id.String()), "address", address)
	case changed:
		mgr.Self.Log.Info("a worker accepts no inbound connections, so it gets only unsharded jobs", "worker", mgr.View.NameOf(id.String()), "address", address, "error", err)
	}
	return err == nil
}

// OnlyDialsOut reports whether a member is a worker that is present but accepts no inbound connections.
func (mgr *Manager) OnlyDialsOut(ctx context.Context, m *fsm.Member) bool {
	return m.Role == fsm.RoleWorker && mgr.fleet.Presence(m.ID) == fleet.Present && !mgr.probe(ctx, m.ID, m.APIAddress)
}

// AddSessions adds the workers that have a session to the response to a voter's report. For a worker's report, it
// starts a connection probe instead, if a probe is due.
func (mgr *Manager) AddSessions(caller identity.Identity, resp *internalv1.ReportResponse) {
	if caller.Role == identity.Worker {
		mgr.probeWhenDue(fsm.NodeID(caller.ID))
		return
	}
	for _, id := range mgr.Reach.Sessions(mgr.Self.Now()) {
		resp.Sessions = append(resp.Sessions, id[:])
	}
}

// LearnSessions stores the list of sessions that the leader added with AddSessions.
func (mgr *Manager) LearnSessions(resp *internalv1.ReportResponse) {
	var workers []fsm.NodeID
	for _, id := range resp.Sessions {
		if len(id) == len(fsm.NodeID{}) {
			workers = append(workers, fsm.NodeID(id))
		}
	}
	mgr.Reach.SetSessions(workers, mgr.Self.Now())
}

// OverlaySessions corrects the workers' gossip liveness in resp with what is known about their sessions. v is the
// leader's view, or nil on a follower, which uses the sessions that the leader has sent it.
func (mgr *Manager) OverlaySessions(resp *rppv1.StatusResponse, v *leaderstate.View) {
	now := mgr.Self.Now()
	told, reports := mgr.Reach.Sessions(now), mgr.Reports.Fresh(now)
	var live []fsm.NodeID
	for _, m := range resp.Members {
		parsed, err := identity.ParseNodeID(m.Id)
		if err != nil || m.Role != identity.Worker.String() {
			continue
		}
		id := fsm.NodeID(parsed)
		if v == nil {
			if m.Session = slices.Contains(told, id); m.Session {
				m.Liveness, m.SeenMs = string(gossip.Alive), now.UnixMilli()
			}
			continue
		}
		w, connected := v.Workers[m.Name]
		if m.Session, m.OutboundOnly = connected && !w.Silent, mgr.Reach.OutboundOnly(id); m.Session {
			live = append(live, id)
		}
		mgr.settleLiveness(m, id, reports[id], now)
	}
	if v != nil {
		mgr.Reach.SetSessions(live, now)
	}
}

// settleLiveness determines a worker's liveness on the leader. r is zero if there is no recent report.
func (mgr *Manager) settleLiveness(m *rppv1.Member, id fsm.NodeID, r reporting.Report, now time.Time) {
	gossiped := gossip.Liveness(m.Liveness)
	var fault string
	if !m.Session {
		fault = mgr.Reports.LastFault(id)
	}
	switch {
	case fault != "": // A worker behind a firewall tells only the leader.
		at, _ := mgr.Reports.Last(id)
		m.Liveness, m.SeenMs, m.Fault = string(gossip.Dead), at.UnixMilli(), fault
	case m.Session || gossiped != gossip.Left && now.Sub(r.At) <= recentReport:
		m.Liveness, m.SeenMs = string(gossip.Alive), now.UnixMilli()
		said := &rppv1.Member{}
		if (gossiped != gossip.Alive || m.OutboundOnly) && len(r.Status) > 0 && proto.Unmarshal(r.Status, said) == nil {
			reporting.MergeDescription(m, r.Status)
			m.KeysReady, m.KeysWanted, m.Weight = said.KeysReady, said.KeysWanted, said.Weight
		}
	case gossiped != gossip.Left && gossiped != gossip.Dead && mgr.fleet.Presence(id) == fleet.Silent:
		if at, ok := mgr.Reports.Last(id); ok {
			m.Liveness, m.SeenMs = string(gossip.Dead), at.UnixMilli()
		}
	}
}

// LivenessCounts returns the number of known nodes in each liveness state.
func (mgr *Manager) LivenessCounts() map[string]int {
	count := map[string]int{"alive": 0, "suspect": 0, "dead": 0, "left": 0}
	sessions := mgr.Reach.Sessions(mgr.Self.Now())
	count[string(gossip.Alive)] = len(sessions)
	for _, g := range mgr.Gossip.Members() {
		if !slices.Contains(sessions, fsm.NodeID(g.Meta.ID)) {
			count[string(g.Liveness)]++
		}
	}
	return count
}
