package peerapi

import (
	"context"
	"net/http"
	"time"

	"connectrpc.com/connect"
	"connectrpc.com/grpchealth"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1/internalv1connect"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/api/proto/rpp/v1/rppv1connect"
	"rpp-node/cluster/internal/stretch"
)

// Client is the part of an api.Client that nodes use. It has the same retries and errors.
type Client struct {
	Addresses
	Join     internalv1connect.JoinServiceClient
	Peer     internalv1connect.PeerServiceClient
	Workers  internalv1connect.WorkerServiceClient
	Shards   internalv1connect.ShardServiceClient
	Capacity rppv1connect.CapacityServiceClient
	Cluster  Cluster

	http        *http.Client
	checkHealth func(context.Context) error
}

// Addresses is the part of api.Client that chooses the node to call.
type Addresses interface {
	Address() string
	SetAddresses(addresses []string)
	UpdateAddresses(addresses []string)
}

// Cluster is the part of the cluster service that nodes call.
type Cluster interface {
	Status(context.Context, *connect.Request[rppv1.StatusRequest]) (*connect.Response[rppv1.StatusResponse], error)
}

// New makes a client. It opens no connection.
func New(config api.ClientConfig) *Client {
	c := api.NewClient(config)
	return &Client{
		Addresses: c, Join: c.Join, Peer: c.Peer, Workers: c.Workers, Shards: c.Shards, Capacity: c.Capacity, Cluster: c.Cluster,
		http: config.HTTP,
		checkHealth: func(ctx context.Context) error {
			_, err := c.Health.Check(ctx, &grpchealth.CheckRequest{})
			return err
		},
	}
}

// CloseIdleConnections closes the connections that no call uses.
func (c *Client) CloseIdleConnections() { c.http.CloseIdleConnections() }

// greetTimeout limits the wait for a node's first answer, and equals the limit for a session's welcome message. A
// partitioned node never answers, and another node may be the leader.
const greetTimeout = 3 * time.Second

// Greet makes a simple call to a node, so that the connection is established before a stream uses it. net/http
// fixes a stream's frame size when the stream starts, at 16 KiB if the peer has not yet announced a larger size. A
// session would then send all its proofs in such small frames.
func (c *Client) Greet(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, stretch.Timeout(greetTimeout))
	defer cancel()
	return c.checkHealth(ctx)
}
