package node

import (
	"context"
	"slices"
	"sync"

	"rpp-node/cluster/fsm"
	"rpp-node/cluster/gossip"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/transport"
)

// whereabouts are addresses at which voters have answered this node while nobody led: all of
// them may have moved at once, and then the state machine, which knows the former ones only,
// cannot be told. They are hints: whoever dials one wants a certain node's certificate there.
type whereabouts struct {
	mu   sync.Mutex
	seen map[fsm.NodeID]string // of APIs; guarded by mu
}

func (w *whereabouts) put(id fsm.NodeID, address string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.seen == nil {
		w.seen = map[fsm.NodeID]string{}
	}
	w.seen[id] = address
}

func (w *whereabouts) of(id fsm.NodeID) string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.seen[id]
}

// elsewhere lists where a node may be beside where the state machine says.
func (n *Node) elsewhere(id identity.NodeID) (list []string) {
	if m, ok := n.gossip.Member(gossip.ID(id)); ok && m.Meta.APIAddress != "" {
		list = append(list, m.Meta.APIAddress)
	}
	if a := n.whereabouts.of(fsm.NodeID(id)); a != "" && !slices.Contains(list, a) {
		list = append(list, a)
	}
	return list
}

// seek asks who is at each address that this node was told of, for as long as nobody leads.
// With what it finds Raft reaches the others, and the leader writes down where they are.
func (n *Node) seek(ctx context.Context) {
	for {
		if id, _ := n.raft.Leader(); id == "" {
			var asked sync.WaitGroup
			for _, address := range append(slices.Clone(n.cfg.Peers), n.storedVoters()...) {
				if address != n.APIAddress() {
					asked.Go(func() { n.whoIsAt(ctx, address) })
				}
			}
			asked.Wait()
		}
		select {
		case <-ctx.Done():
			return
		case <-n.pace.next(seekPause):
		}
	}
}

func (n *Node) whoIsAt(ctx context.Context, address string) {
	var who identity.Identity
	c, err := n.dialer.Dial(ctx, address, transport.ProtocolHTTP2, func(got identity.Identity) error {
		who = got
		return transport.WantRole(identity.Voter)(got)
	})
	if err != nil {
		n.log.Debug("looking for other voters", "address", address, "error", err)
		return
	}
	c.Close()
	if id := fsm.NodeID(who.ID); n.whereabouts.of(id) != address {
		n.whereabouts.put(id, address)
		n.log.Info("a voter was found", "id", id, "address", address)
	}
}

// storedVoters are those that the data directory names.
func (n *Node) storedVoters() []string {
	n.memberMu.Lock()
	defer n.memberMu.Unlock()
	return slices.Clone(n.member.Voters)
}

// keepVoters has the data directory, and the first operator's, name the voters that there
// are: whoever calls from here finds the others when this node is down, and this node finds
// them when it comes back.
func (n *Node) keepVoters() {
	var voters, seeds []string
	if n.machine != nil {
		n.machine.View(func(s *fsm.State) {
			for _, m := range s.Members() {
				if m.Role == fsm.RoleVoter && m.APIAddress != "" {
					voters = append(voters, m.APIAddress)
				}
				if m.GossipAddress != "" && m.ID != n.id && len(seeds) < tokenSeeds {
					seeds = append(seeds, m.GossipAddress)
				}
			}
		})
	} else if t := n.known.Load(); t != nil {
		for _, p := range t.voters {
			if p.ApiAddress != "" {
				voters = append(voters, p.ApiAddress)
			}
			if p.GossipAddress != "" && len(seeds) < tokenSeeds {
				seeds = append(seeds, p.GossipAddress)
			}
		}
		slices.Sort(voters) // the leader comes first, and changes
		slices.Sort(seeds)
		if len(seeds) == 0 { // an older leader does not say
			n.memberMu.Lock()
			seeds = n.member.Seeds
			n.memberMu.Unlock()
		}
	}
	if len(voters) == 0 {
		return
	}
	n.memberMu.Lock()
	same := slices.Equal(n.member.Voters, voters) && slices.Equal(n.member.Seeds, seeds)
	n.memberMu.Unlock()
	if !same {
		if err := n.noteMember(func(m *Membership) { m.Voters, m.Seeds = voters, seeds }); err != nil {
			n.log.Warn("the addresses of the voters are not written down", "error", err)
		}
	}
	home := OperatorDir(string(n.dir))
	if o, err := ReadMembership(n.cfg.Disk, home); err == nil && o.Cluster == n.member.Cluster && !slices.Equal(o.Voters, voters) {
		o.Voters = voters
		if err := o.write(n.cfg.Disk, home); err != nil {
			n.log.Warn("the operator's directory does not name all voters", "error", err)
		}
	}
}
