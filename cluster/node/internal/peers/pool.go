package peers

import (
	"context"
	"net/http"
	"strings"
	"sync"
	"time"

	"connectrpc.com/grpchealth"

	"rpp-node/cluster/api"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/gossip"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/internal/lifecycle"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/cluster/transport"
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

	leader *peerClient // set by Open

	mu      sync.Mutex
	clients map[string]*peerClient // guarded by mu
}

type peerClient struct {
	*api.Client
	http *http.Client
}

// maxPeers limits the cached clients. At the limit, all clients are dropped and created again on demand.
const maxPeers = 256

// Open makes the client that follows the leader.
func (pl *Pool) Open() {
	h := pl.Dialer.HTTPClient(transport.WantRole(identity.Voter))
	pl.leader = &peerClient{api.NewClient(api.ClientConfig{HTTP: h, Addresses: pl.View.VoterAddresses(), Rand: pl.Self.NewRand()}), h}
}

// Close closes the idle connections of all clients.
func (pl *Pool) Close() error {
	pl.mu.Lock()
	defer pl.mu.Unlock()
	pl.drop()
	pl.leader.http.CloseIdleConnections()
	return nil
}

// Leader returns the client that calls the current leader.
func (pl *Pool) Leader() *api.Client { return pl.leader.Client }

// At returns a client for one address. want checks the certificate that is shown there, and name
// tells that check apart from others for the same address.
func (pl *Pool) At(name, address string, want transport.Want) *api.Client {
	pl.mu.Lock()
	defer pl.mu.Unlock()
	key := name + "@" + address
	if c := pl.clients[key]; c != nil {
		return c.Client
	}
	if pl.clients == nil || len(pl.clients) >= maxPeers {
		pl.drop()
	}
	h := pl.Dialer.HTTPClient(want)
	c := &peerClient{api.NewClient(api.ClientConfig{HTTP: h, Addresses: []string{address}, Rand: pl.Self.NewRand(), Once: true}), h}
	pl.clients[key] = c
	return c.Client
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

// forget drops the clients of one member.
func (pl *Pool) forget(id fsm.NodeID) {
	pl.mu.Lock()
	defer pl.mu.Unlock()
	for key, c := range pl.clients {
		if strings.HasPrefix(key, id.String()+"@") {
			c.http.CloseIdleConnections()
			delete(pl.clients, key)
		}
	}
}

// drop drops all clients for single nodes. The caller holds mu.
func (pl *Pool) drop() {
	for _, c := range pl.clients {
		c.http.CloseIdleConnections()
	}
	pl.clients = map[string]*peerClient{}
}

// greetTimeout limits the wait for a node's first answer, and equals the limit for a session's welcome message. A
// partitioned node never answers, and another node may be the leader.
const greetTimeout = 3 * time.Second

// Greet makes a simple call to a node, so that the connection is established before a stream uses it. net/http
// fixes a stream's frame size when the stream starts, at 16 KiB if the peer has not yet announced a larger size. A
// session would then send all its proofs in such small frames.
func Greet(ctx context.Context, c *api.Client) error {
	ctx, cancel := context.WithTimeout(ctx, greetTimeout)
	defer cancel()
	_, err := c.Health.Check(ctx, &grpchealth.CheckRequest{})
	return err
}
