package peers

import (
	"context"
	"slices"
	"sync"
	"time"

	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/internal/membership/gossip"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
	"rpp-node/cluster/node/internal/lifecycle"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/cluster/state/fsm"
)

// Finder searches for the other nodes.
type Finder struct {
	Self    *self.Self
	Tasks   *lifecycle.Group
	Machine *fsm.Machine // nil on a worker
	Gossip  *gossip.Gossip
	Dialer  *transport.Dialer
	View    *view.View

	found addressBook
}

// addressBook holds the addresses at which voters have answered this node while there was no leader. If all voters
// move at once, the state machine has only their old addresses, and cannot be updated without a leader. The
// addresses are only hints: a connection to them still requires the expected node's certificate.
type addressBook struct {
	mu   sync.Mutex
	seen map[fsm.NodeID]string // API addresses; guarded by mu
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

// OtherAddresses lists the addresses that a node may have besides its address in the replicated state.
func (fd *Finder) OtherAddresses(id identity.NodeID) (list []string) {
	if m, ok := fd.Gossip.Member(gossip.ID(id)); ok && m.Meta.APIAddress != "" {
		list = append(list, m.Meta.APIAddress)
	}
	if a := fd.found.of(fsm.NodeID(id)); a != "" && !slices.Contains(list, a) {
		list = append(list, a)
	}
	return list
}

// FindVoters identifies the voter at each known address, for as long as there is no leader. Raft uses the results
// to reach the other voters, and the new leader then records their addresses.
//
// It also calls now and then while a voter is missing. If the cluster was recovered at that voter's address, the
// recovered cluster thereby learns that this removed voter still runs.
func (fd *Finder) FindVoters(ctx context.Context) {
	for sought := time.Now(); ; {
		if id, _ := fd.View.RaftLeader(); id == "" || time.Since(sought) >= missingPause && fd.missesVoter() {
			sought = time.Now()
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

// missesVoter reports whether gossip has lost one of the voters.
func (fd *Finder) missesVoter() bool {
	var voters []fsm.NodeID
	fd.Machine.View(func(s *fsm.State) { voters = s.Voters() })
	return slices.ContainsFunc(voters, func(id fsm.NodeID) bool {
		alive, _ := fd.Gossip.Alive(gossip.ID(id))
		return !alive
	})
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
		fd.Self.Log.Info("found a voter", "id", id, "address", address)
	}
}

// KeepAddresses keeps the voters' addresses in the data directory up to date, until ctx is done. It stores a change of the
// voters at once, because the node may stop soon and return when the former voters are gone.
func (fd *Finder) KeepAddresses(ctx context.Context) {
	var stored []string
	var storedAt time.Time
	for {
		if known := fd.View.VoterAddresses(); !slices.Equal(known, stored) || time.Since(storedAt) >= keepPause {
			fd.storeVoterAddresses()
			stored = known
			storedAt = time.Now()
		}
		select {
		case <-ctx.Done():
			return
		case <-fd.Tasks.Next(addressesPause):
		}
	}
}

// storeVoterAddresses writes the current voters into the data directory and the first operator's directory.
// Commands on this machine can then reach the other voters while this node is down, and this node finds them after
// a restart.
func (fd *Finder) storeVoterAddresses() {
	var voters, seeds []string
	if fd.Machine != nil {
		if !fd.View.TrustIsDerived() { // The state is older than the stored addresses.
			return
		}
		fd.Machine.View(func(s *fsm.State) {
			if _, listed := s.Member(fd.Self.ID); !listed { // Another voter can join before the founder has registered itself.
				return
			}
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
		slices.Sort(voters) // the leader is listed first, so the order changes with each election
		slices.Sort(seeds)
		if len(seeds) == 0 {
			seeds = fd.Self.Membership().Seeds
		}
	}
	if len(voters) == 0 {
		return
	}
	if stored := fd.Self.Membership(); !slices.Equal(stored.Voters, voters) || !slices.Equal(stored.Seeds, seeds) {
		if err := fd.Self.UpdateMembership(func(m *datadir.Membership) { m.Voters, m.Seeds = voters, seeds }); err != nil {
			fd.Self.Log.Warn("cannot save the addresses of the voters", "error", err)
		}
	}
	home := datadir.OperatorDir(string(fd.Self.Dir))
	if o, err := datadir.ReadMembership(fd.Self.Disk, home); err == nil && o.Cluster == fd.Self.Cluster && !slices.Equal(o.Voters, voters) {
		o.Voters = voters
		if err := o.Write(fd.Self.Disk, home); err != nil {
			fd.Self.Log.Warn("cannot save the addresses of the voters in the operator's directory", "error", err)
		}
	}
}
