package peers

import (
	"strings"
	"sync"

	"rpp-node/cluster/api"
	"rpp-node/cluster/internal/membership/gossip"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
	"rpp-node/cluster/node/internal/lifecycle"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/cluster/state/fsm"
)

// Pool keeps the API clients of a node. A client from Leader follows the leader. Every other client
// calls one node only.
type Pool struct {
	Self     *self.Self
	Tasks    *lifecycle.Group
	Machine  *fsm.Machine // nil on a worker
	Gossip   *gossip.Gossip
	Dialer   *transport.Dialer
	Listener *transport.Listener
	View     *view.View

	leader *api.Client // set by Open

	mu      sync.Mutex
	clients map[string]*api.Client // guarded by mu
}

// maxPeers limits the cached clients. At the limit, all clients are dropped and created again on demand.
const maxPeers = 256

// Open makes the client that follows the leader.
func (pl *Pool) Open() {
	h := pl.Dialer.HTTPClient(transport.WantRole(identity.Voter))
	pl.leader = api.NewClient(api.ClientConfig{HTTP: h, Addresses: pl.View.VoterAddresses(), Rand: pl.Self.NewRand()})
}

// Close closes the idle connections of all clients.
func (pl *Pool) Close() error {
	pl.mu.Lock()
	defer pl.mu.Unlock()
	pl.drop()
	pl.leader.CloseIdleConnections()
	return nil
}

// Leader returns the client that calls the current leader.
// Get the client again for each call, because it then has the addresses that the node knows at that time.
func (pl *Pool) Leader() *api.Client {
	addresses := pl.VoterHints()
	// The client keeps the address that has answered, unless Raft knows better.
	if _, leader := pl.View.RaftLeader(); leader != "" || pl.leader.Address() == "" {
		pl.leader.SetAddresses(addresses)
	} else {
		pl.leader.UpdateAddresses(addresses)
	}
	return pl.leader
}

// At returns a client for one address. want checks the certificate that is shown there, and name
// tells that check apart from others for the same address.
func (pl *Pool) At(name, address string, want transport.Want) *api.Client {
	pl.mu.Lock()
	defer pl.mu.Unlock()
	key := name + "@" + address
	if c := pl.clients[key]; c != nil {
		return c
	}
	if pl.clients == nil || len(pl.clients) >= maxPeers {
		pl.drop()
	}
	h := pl.Dialer.HTTPClient(want)
	c := api.NewClient(api.ClientConfig{HTTP: h, Addresses: []string{address}, Rand: pl.Self.NewRand(), Once: true})
	pl.clients[key] = c
	return c
}

// VoterAt returns a client for the voter at an address. It refuses a worker's certificate.
func (pl *Pool) VoterAt(address string) *api.Client {
	return pl.At("voter", address, transport.WantRole(identity.Voter))
}

// AnyAt returns a client for any node at an address. Use it only for data that is checked by its digest.
func (pl *Pool) AnyAt(address string) *api.Client { return pl.At("any", address, nil) }

// Of returns a client for one member, at its address in the replicated state. It returns false if
// the state has no address for the member.
func (pl *Pool) Of(id fsm.NodeID) (*api.Client, bool) {
	address := pl.View.APIAddressOf(id)
	if address == "" {
		return nil, false
	}
	return pl.At(id.String(), address, transport.WantNode(identity.NodeID(id))), true
}

// forgetRemoved drops the clients of removed members.
func (pl *Pool) forgetRemoved() {
	pl.mu.Lock()
	defer pl.mu.Unlock()
	for key, c := range pl.clients {
		name, _, _ := strings.Cut(key, "@")
		if id, err := identity.ParseNodeID(name); err == nil && pl.View.Revoked(id) {
			c.CloseIdleConnections()
			delete(pl.clients, key)
		}
	}
}

// drop drops all clients for single nodes. The caller holds mu.
func (pl *Pool) drop() {
	for _, c := range pl.clients {
		c.CloseIdleConnections()
	}
	pl.clients = map[string]*api.Client{}
}
