package node

import (
	"context"
	"net"
	"net/netip"
	"slices"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/internal/fleet"
)

// placePause is when a newcomer should ask again whose place is held by a worker that may
// just have died.
const placePause = time.Second

// makePlace refuses a newcomer that could not be a member, before its token is spent. Workers
// that are gone give way: the newcomer gets their name, their address or their seat.
func (n *Node) makePlace(ctx context.Context, c *newcomer) error {
	if err := n.freeSeat(ctx, c); err != nil || !identity.Role(c.token.Role).Node() {
		return err
	}
	if err := n.freeAddress(ctx, c); err != nil {
		return err
	}
	return n.freeName(ctx, c) // last, because it may revoke a worker
}

func (n *Node) checkNode(c *newcomer) error {
	switch {
	case !config.Name.MatchString(c.Name):
		return fault.New(fault.CodeField, "name: %q, want lower-case letters, digits and dashes, at most 32", c.Name)
	case c.ApiAddress == "":
		return fault.New(fault.CodeField, "api_address: empty; others must reach a node")
	case c.token.Role == fsm.RoleVoter && len(c.IssuerCsr) == 0:
		return fault.New(fault.CodeField, "issuer_csr: empty; a voter issues certificates")
	case c.id == n.id:
		return nil
	// The founder has its name and address even before the state machine knows.
	case c.Name == n.member.Name:
		return nameTaken(c.Name)
	case c.ApiAddress == n.APIAddress():
		return fault.New(fault.CodeField, "api_address: %s is node %s's; listen elsewhere with --listen", c.ApiAddress, n.member.Name)
	}
	return nil
}

func nameTaken(name string) *fault.Error {
	return fault.New(fault.CodeField, "name: %q is another node's; choose another with --name, or, if that node's data is lost, run 'rpp-node cluster remove %s' first", name, name)
}

// heldBy completes the refusal of something that a member holds. If the member is a worker
// that may turn out to be gone within seconds, the newcomer is asked to try again.
func (n *Node) heldBy(m *fsm.Member, refusal *fault.Error) error {
	if m.Role == fsm.RoleWorker && n.fleet.Presence(m.ID) == fleet.Quiet {
		return refusal.After(placePause)
	}
	return refusal
}

func (n *Node) freeName(ctx context.Context, c *newcomer) error {
	var holder *fsm.Member
	var member bool
	n.machine.View(func(s *fsm.State) {
		_, member = s.Member(c.id)
		for _, m := range s.Members() {
			if m.Name == c.Name && m.ID != c.id {
				holder = m
			}
		}
	})
	switch {
	case holder == nil:
		return nil
	case n.gone(holder) && !member: // a spent token must not remove one worker after another
		return n.evict(ctx, holder, "a new node took its name")
	}
	return n.heldBy(holder, nameTaken(c.Name))
}

func (n *Node) freeAddress(ctx context.Context, c *newcomer) error {
	var holders []*fsm.Member
	n.machine.View(func(s *fsm.State) { holders = membersAt(s, c.id, c.ApiAddress) })
	for _, m := range holders {
		switch {
		case n.mayShareAddress(c.token.Role, m):
		case m.Name == c.Name: // the same machine with a new disk: freeName decides, and names the remedy
		case n.gone(m):
			if _, err := n.proposeAs(ctx, n.member.Name, withoutAddress(m)); err != nil {
				return err
			}
		default:
			return n.heldBy(m, fault.New(fault.CodeField, "api_address: %s is node %s's; listen elsewhere with --listen, or remove that node first if it is gone for good", c.ApiAddress, m.Name))
		}
	}
	return nil
}

// mayShareAddress reports whether a node of a role may have the same address as a member.
// Workers may, because machines behind different NAT gateways have the same private addresses,
// and whoever calls a worker checks its certificate. In a cluster on one machine's loopback
// interface, an equal address is a mistake.
func (n *Node) mayShareAddress(role fsm.Role, holder *fsm.Member) bool {
	return role == fsm.RoleWorker && holder.Role == fsm.RoleWorker && !(onLoopback(holder.APIAddress) && onLoopback(n.APIAddress()))
}

func onLoopback(address string) bool {
	host, _, _ := net.SplitHostPort(address)
	ip, err := netip.ParseAddr(host)
	return host == "localhost" || err == nil && ip.IsLoopback()
}

// freeSeat makes room in the newcomer's pool and in the cluster, where a limit is reached. The
// worker that has been gone longest gives way, a pool worker before any other.
func (n *Node) freeSeat(ctx context.Context, c *newcomer) error {
	var member, poolFull, clusterFull, workersOnly bool
	n.machine.View(func(s *fsm.State) {
		_, member = s.Member(c.id)
		poolFull = c.token.Pool != "" && s.PoolSize(c.token.Pool) >= int(c.token.Limit)
		clusterFull = !s.HasRoom(c.token.Role)
		workersOnly = s.CommandVersion() >= 4 // a worker's seat is of use only to a worker
	})
	if member || !poolFull && !clusterFull {
		return nil
	}
	var gone []*fsm.Member
	ids := n.fleet.Gone()
	n.machine.View(func(s *fsm.State) {
		for _, id := range ids {
			if m, ok := s.Member(id); ok && (!poolFull || m.Pool == c.token.Pool) {
				gone = append(gone, m)
			}
		}
	})
	switch {
	case poolFull && len(gone) == 0:
		return fsm.PoolFull(c.token).After(placePause)
	case poolFull: // all at once, so that newcomers that arrive together do not compete for one seat
		ids = ids[:0]
		for _, m := range gone {
			ids = append(ids, m.ID)
		}
		return n.retire(ctx, ids)
	case len(gone) == 0 || workersOnly && c.token.Role != fsm.RoleWorker:
		return fault.New(fault.CodeTooBig, "the cluster has reached its limit of members: remove some with 'rpp-node cluster remove'")
	}
	first := max(slices.IndexFunc(gone, func(m *fsm.Member) bool { return m.Pool != "" }), 0)
	return n.evict(ctx, gone[first], "the cluster reached its limit of members")
}
