package discovery

import (
	"context"
	"slices"
	"sync"

	"rpp-node/cluster/datadir"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/gossip"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/internal/lifecycle"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/cluster/transport"
)

// Finder searches for the other nodes.
type Finder struct {
	Self    *self.Self
	Tasks   *lifecycle.Group
	Machine *fsm.Machine // nil on a worker
	Gossip  *gossip.Gossip
	Dialer  *transport.Dialer
	View    View

	found addressBook
}

// addressBook are addresses at which voters have answered this node while nobody led: all of
// them may have moved at once, and then the state machine, which knows the former ones only,
// cannot be told. They are hints: whoever dials one wants a certain node's certificate there.
type addressBook struct {
	mu   sync.Mutex
	seen map[fsm.NodeID]string // of APIs; guarded by mu
}

func (w *addressBook) put(id fsm.NodeID, address string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.seen == nil {
		w.seen = map[fsm.NodeID]string{}
	}
	w.seen[id] = address
}

func (w *addressBook) of(id fsm.NodeID) string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.seen[id]
}

// OtherAddresses lists where a node may be beside where the state machine says.
func (fd *Finder) OtherAddresses(id identity.NodeID) (list []string) {
	if m, ok := fd.Gossip.Member(gossip.ID(id)); ok && m.Meta.APIAddress != "" {
		list = append(list, m.Meta.APIAddress)
	}
	if a := fd.found.of(fsm.NodeID(id)); a != "" && !slices.Contains(list, a) {
		list = append(list, a)
	}
	return list
}

// FindVoters asks who is at each address that this node was told of, for as long as nobody leads.
// With what it finds Raft reaches the others, and the leader writes down where they are.
func (fd *Finder) FindVoters(ctx context.Context) {
	for {
		if id, _ := fd.View.RaftLeader(); id == "" {
			var asked sync.WaitGroup
			for _, address := range append(slices.Clone(fd.Self.Peers), fd.Self.Membership().Voters...) {
				if address != fd.Self.APIAddress {
					asked.Go(func() { fd.identify(ctx, address) })
				}
			}
			asked.Wait()
		}
		select {
		case <-ctx.Done():
			return
		case <-fd.Tasks.Next(seekPause):
		}
	}
}

func (fd *Finder) identify(ctx context.Context, address string) {
	var who identity.Identity
	c, err := fd.Dialer.Dial(ctx, address, transport.ProtocolHTTP2, func(got identity.Identity) error {
		who = got
		return transport.WantRole(identity.Voter)(got)
	})
	if err != nil {
		fd.Self.Log.Debug("looking for other voters", "address", address, "error", err)
		return
	}
	c.Close()
	if id := fsm.NodeID(who.ID); fd.found.of(id) != address {
		fd.found.put(id, address)
		fd.Self.Log.Info("a voter was found", "id", id, "address", address)
	}
}

// storeVoterAddresses has the data directory, and the first operator's, name the voters that there
// are: whoever calls from here finds the others when this node is down, and this node finds
// them when it comes back.
func (fd *Finder) storeVoterAddresses() {
	var voters, seeds []string
	if fd.Machine != nil {
		fd.Machine.View(func(s *fsm.State) {
			for _, m := range s.Members() {
				if m.Role == fsm.RoleVoter && m.APIAddress != "" {
					voters = append(voters, m.APIAddress)
				}
				if m.GossipAddress != "" && m.ID != fd.Self.ID && len(seeds) < view.MaxSeeds {
					seeds = append(seeds, m.GossipAddress)
				}
			}
		})
	} else if t := fd.View.Told(); t != nil {
		for _, p := range t.Voters {
			if p.ApiAddress != "" {
				voters = append(voters, p.ApiAddress)
			}
			if p.GossipAddress != "" && len(seeds) < view.MaxSeeds {
				seeds = append(seeds, p.GossipAddress)
			}
		}
		slices.Sort(voters) // the leader comes first, and changes
		slices.Sort(seeds)
		if len(seeds) == 0 { // an older leader does not say
			seeds = fd.Self.Membership().Seeds
		}
	}
	if len(voters) == 0 {
		return
	}
	if stored := fd.Self.Membership(); !slices.Equal(stored.Voters, voters) || !slices.Equal(stored.Seeds, seeds) {
		if err := fd.Self.UpdateMembership(func(m *datadir.Membership) { m.Voters, m.Seeds = voters, seeds }); err != nil {
			fd.Self.Log.Warn("the addresses of the voters are not written down", "error", err)
		}
	}
	home := datadir.OperatorDir(string(fd.Self.Dir))
	if o, err := datadir.ReadMembership(fd.Self.Disk, home); err == nil && o.Cluster == fd.Self.Cluster && !slices.Equal(o.Voters, voters) {
		o.Voters = voters
		if err := o.Write(fd.Self.Disk, home); err != nil {
			fd.Self.Log.Warn("the operator's directory does not name all voters", "error", err)
		}
	}
}
