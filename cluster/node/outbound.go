package node

import (
	"context"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	internalv1 "rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/gossip"
	"rpp-node/cluster/health"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/internal/fleet"
	"rpp-node/cluster/internal/leaderstate"
	"rpp-node/cluster/transport"
)

// A worker needs only connections that it opens itself. Behind NAT, without UDP or behind a load
// balancer, gossip takes it for suspect or dead, or never hears of it. Its session and its
// reports, which are authenticated, therefore count before gossip.

const (
	// probeTimeout is how long a worker may take to accept the leader's connection.
	probeTimeout = 2 * time.Second
	// recentReport is how long a report shows that a worker without a session is alive.
	recentReport = 2*reportPause + time.Second
)

// probeWhenDue finds out in the background whether a worker accepts connections.
func (n *Node) probeWhenDue(id fsm.NodeID) {
	if address := n.apiAddressOf(id); address != "" && n.reach.Due(id, address, n.cfg.Now()) {
		n.loop(func(ctx context.Context) { n.probe(ctx, id, address) })
	}
}

// probe says whether a worker answers at an address, and records the outcome.
func (n *Node) probe(ctx context.Context, id fsm.NodeID, address string) bool {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	c, err := n.dialer.Dial(ctx, address, transport.ProtocolHTTP2, transport.WantNode(identity.NodeID(id)))
	if err == nil {
		c.Close()
	}
	switch changed := n.reach.Probed(id, err == nil, n.cfg.Now()); {
	case changed && err == nil:
		n.log.Info("a worker accepts connections again", "worker", n.nameOf(id.String()), "address", address)
	case changed:
		n.log.Info("a worker accepts no connections, so it gets whole jobs only", "worker", n.nameOf(id.String()), "address", address, "error", err)
	}
	return err == nil
}

// onlyDialsOut says whether a member is a worker that is present but cannot be called.
func (n *Node) onlyDialsOut(ctx context.Context, m *fsm.Member) bool {
	return m.Role == fsm.RoleWorker && n.fleet.Presence(m.ID) == fleet.Present && !n.probe(ctx, m.ID, m.APIAddress)
}

// describeSelf is what a worker's report says in place of gossip.
func (n *Node) describeSelf(h health.Health) []byte {
	if n.role != identity.Worker {
		return nil
	}
	m, meta := n.self(h), n.meta(h.Level)
	m.KeysReady, m.KeysWanted, m.Weight = uint32(meta.KeysReady), uint32(meta.KeysWanted), float64(meta.Weight)
	m.Reasons, m.Findings = nil, nil // the report has them
	b, _ := proto.Marshal(m)         // without it the leader shows less of this worker
	return b
}

// tellReach adds to the answer to a report what the leader knows of connections.
func (n *Node) tellReach(caller identity.Identity, resp *internalv1.ReportResponse) {
	if caller.Role == identity.Worker {
		n.probeWhenDue(fsm.NodeID(caller.ID))
		return
	}
	for _, id := range n.reach.Sessions(n.cfg.Now()) {
		resp.Sessions = append(resp.Sessions, id[:])
	}
}

// learnReach takes in what tellReach has added.
func (n *Node) learnReach(resp *internalv1.ReportResponse) {
	var workers []fsm.NodeID
	for _, id := range resp.Sessions {
		if len(id) == len(fsm.NodeID{}) {
			workers = append(workers, fsm.NodeID(id))
		}
	}
	n.reach.SetSessions(workers, n.cfg.Now())
}

// overlaySessions corrects what gossip says of the workers. v is the leader's view, if this node
// leads; a follower goes by what the leader has told it.
func (n *Node) overlaySessions(resp *rppv1.StatusResponse, v *leaderstate.View) {
	now := n.cfg.Now()
	told, reports := n.reach.Sessions(now), n.reports.fresh(now)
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
		if m.Session, m.OutboundOnly = connected && !w.Silent, n.reach.OutboundOnly(id); m.Session {
			live = append(live, id)
		}
		n.judgeWorker(m, id, reports[id], now)
	}
	if v != nil {
		n.reach.SetSessions(live, now)
	}
}

// judgeWorker settles a worker's liveness on the leader. r is zero without a fresh report.
func (n *Node) judgeWorker(m *rppv1.Member, id fsm.NodeID, r report, now time.Time) {
	gossiped := gossip.Liveness(m.Liveness)
	switch {
	case m.Session || gossiped != gossip.Left && now.Sub(r.at) <= recentReport:
		m.Liveness, m.SeenMs = string(gossip.Alive), now.UnixMilli()
		said := &rppv1.Member{}
		if (gossiped != gossip.Alive || m.OutboundOnly) && len(r.status) > 0 && proto.Unmarshal(r.status, said) == nil {
			n.more(m, r.status)
			m.KeysReady, m.KeysWanted, m.Weight = said.KeysReady, said.KeysWanted, said.Weight
		}
	case gossiped != gossip.Left && gossiped != gossip.Dead && n.fleet.Presence(id) == fleet.Silent:
		if at, ok := n.reports.last(id); ok {
			m.Liveness, m.SeenMs = string(gossip.Dead), at.UnixMilli()
		}
	}
}

// livenessCounts counts the nodes that this node knows of, by liveness.
func (n *Node) livenessCounts() map[string]int {
	count := map[string]int{"alive": 0, "suspect": 0, "dead": 0, "left": 0}
	sessions := n.reach.Sessions(n.cfg.Now())
	count[string(gossip.Alive)] = len(sessions)
	for _, g := range n.gossip.Members() {
		if !slices.Contains(sessions, fsm.NodeID(g.Meta.ID)) {
			count[string(g.Liveness)]++
		}
	}
	return count
}
