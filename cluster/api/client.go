package api

import (
	"cmp"
	"errors"
	"io"
	"math/rand"
	"net/http"
	"strings"
	"sync"
	"time"

	"connectrpc.com/connect"
	"connectrpc.com/grpchealth"

	"rpp-node/cluster/api/proto/rpp/internalv1/internalv1connect"
	"rpp-node/cluster/api/proto/rpp/v1/rppv1connect"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/pieces"
	"rpp-node/cluster/internal/upload"
)

// ClientConfig is what a Client needs.
type ClientConfig struct {
	// HTTP carries the caller's certificate and trusts the cluster's roots only. If it is nil, every call fails.
	HTTP *http.Client

	// Addresses of nodes, host:port; one is enough. With a scheme, http:// for instance,
	// it is taken as it stands.
	Addresses []string

	// Rand spreads the waits between tries. It is the client's from then on. If it is nil, the client seeds its own.
	Rand *rand.Rand

	// Patient makes a client wait when the cluster says that it has too much to do, or no device;
	// otherwise that is the call's error.
	Patient bool

	// Once makes no call again: the caller has other nodes to ask, or asks again itself.
	Once bool

	// Retrying, if set, is called with the latest error before each wait of a call that keeps failing. It is not
	// called for a quick change to another node. It may be called from several goroutines.
	Retrying func(*fault.Error)

	// RetryFor, if set, limits how long a call is made again after its first failure. It does not end an attempt, so it
	// suits calls that take long when they work.
	RetryFor time.Duration

	// StallLimit applies to calls, but not streams, whose context has neither a deadline nor a limit of
	// [WithStallLimit]. The default is 30 seconds.
	StallLimit StallLimit
}

// Client calls a cluster through any of its nodes. Errors of all calls are *fault.Error,
// of streams too. A call that found no leader, or no node, is made again until its context
// ends or its [StallLimit] expires, at other addresses and ever more slowly. All attempts of a mutation have the same
// request ID, so the mutation takes effect once. If the client gives up without knowing the result, the error wraps
// ErrUncertain.
//
// Streams are opened again only by Client.Stream and Client.Watch.
type Client struct {
	Jobs       rppv1connect.JobServiceClient
	Cluster    rppv1connect.ClusterServiceClient
	Keys       rppv1connect.KeyServiceClient
	Circuits   rppv1connect.CircuitServiceClient
	Aggregates rppv1connect.AggregateServiceClient
	Tenants    rppv1connect.TenantServiceClient
	Incidents  rppv1connect.IncidentServiceClient
	Control    rppv1connect.ControlServiceClient
	Audit      rppv1connect.AuditServiceClient
	Capacity   rppv1connect.CapacityServiceClient
	Join       internalv1connect.JoinServiceClient
	Peer       internalv1connect.PeerServiceClient
	Workers    internalv1connect.WorkerServiceClient
	Shards     internalv1connect.ShardServiceClient
	Health     *grpchealth.Client

	http            *http.Client
	waitsOnOverload bool
	noRetry         bool

	onRetry  func(*fault.Error)
	retryFor time.Duration

	stallLimit StallLimit
	transfers  transferTracker

	mu             sync.Mutex // guards the rest
	rand           *rand.Rand
	addresses      []string
	currentAddress string
}

// NewClient makes a client. It opens no connection.
func NewClient(c ClientConfig) *Client {
	if c.Rand == nil {
		c.Rand = rand.New(rand.NewSource(rand.Int63()))
	}
	client := &Client{http: c.HTTP, waitsOnOverload: c.Patient, noRetry: c.Once, onRetry: c.Retrying, retryFor: c.RetryFor, rand: c.Rand}
	client.stallLimit = c.StallLimit
	if c.StallLimit.After <= 0 {
		client.stallLimit = StallLimit{After: stallLimitDefault}
	}
	client.SetAddresses(c.Addresses)
	httpClient := addressingClient{client}
	options := connect.WithClientOptions(
		connect.WithInterceptors(retryInterceptor{client}),
		connect.WithAcceptCompression("gzip", nil, nil),
	)
	client.Jobs = rppv1connect.NewJobServiceClient(httpClient, placeholderURL, options)
	client.Cluster = rppv1connect.NewClusterServiceClient(httpClient, placeholderURL, options)
	client.Keys = rppv1connect.NewKeyServiceClient(httpClient, placeholderURL, options)
	client.Circuits = rppv1connect.NewCircuitServiceClient(httpClient, placeholderURL, options)
	client.Aggregates = rppv1connect.NewAggregateServiceClient(httpClient, placeholderURL, options)
	client.Tenants = rppv1connect.NewTenantServiceClient(httpClient, placeholderURL, options)
	client.Incidents = rppv1connect.NewIncidentServiceClient(httpClient, placeholderURL, options)
	client.Control = rppv1connect.NewControlServiceClient(httpClient, placeholderURL, options)
	client.Capacity = rppv1connect.NewCapacityServiceClient(httpClient, placeholderURL, options)
	client.Audit = rppv1connect.NewAuditServiceClient(httpClient, placeholderURL, options)
	client.Join = internalv1connect.NewJoinServiceClient(httpClient, placeholderURL, options)
	client.Peer = peerClient{internalv1connect.NewPeerServiceClient(httpClient, placeholderURL, options)}
	client.Workers = internalv1connect.NewWorkerServiceClient(httpClient, placeholderURL, options)
	client.Shards = internalv1connect.NewShardServiceClient(httpClient, placeholderURL, options, connect.WithCodec(pieces.Codec{}))
	client.Health = grpchealth.NewClient(httpClient, placeholderURL, options)
	return client
}

// SetAddresses replaces the nodes to ask.
func (c *Client) SetAddresses(addresses []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.addresses = append([]string(nil), addresses...)
	c.currentAddress = ""
	if len(addresses) > 0 {
		c.currentAddress = addresses[0]
	}
}

// UpdateAddresses replaces the nodes to ask when the current node fails.
func (c *Client) UpdateAddresses(addresses []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.addresses = append([]string(nil), addresses...)
}

// Address is the node that the next call goes to, empty if there is none.
func (c *Client) Address() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.currentAddress
}

// Avoid makes later calls go to another node than the one that failed: to the one advised,
// or the next in the list. When the list starts again, the idle connections are closed, because a load
// balancer may give a new connection to another node.
func (c *Client) Avoid(failed, suggested string) {
	wrapped := c.switchAddress(failed, suggested)
	if wrapped && c.http != nil {
		c.http.CloseIdleConnections()
	}
}

// switchAddress reports whether the client has returned to its first address.
func (c *Client) switchAddress(failed, suggested string) (wrapped bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.currentAddress != failed {
		return false // another call has moved on already
	}
	if suggested != "" {
		c.currentAddress = suggested
		return false
	}
	next := 0
	for i, a := range c.addresses {
		if a == failed {
			next = (i + 1) % len(c.addresses)
		}
	}
	if len(c.addresses) > 0 {
		c.currentAddress = c.addresses[next]
	}
	return next == 0 && !c.noRetry
}

// placeholderURL stands for the address in what connect builds.
const placeholderURL = "https://cluster.invalid"

// attempt describes how one attempt of a call is sent.
type attempt struct {
	address   string
	requestID string
	resent    bool // see resentSuffix

	timeout time.Duration // until its first progress, if it has a StallLimit
	traffic *attemptTraffic
}

type attemptKey struct{}

// addressingClient sends a request to the address that was chosen for it.
type addressingClient struct{ c *Client }

var errNoAddress = errors.New("no node address is known")

func (a addressingClient) Do(r *http.Request) (*http.Response, error) {
	current, _ := r.Context().Value(attemptKey{}).(attempt)
	address := cmp.Or(current.address, a.c.Address())
	if address == "" {
		return nil, errNoAddress
	}
	if a.c.http == nil {
		return nil, fault.New(fault.CodeField, "the client's configuration has no HTTP client")
	}
	scheme, host, ok := strings.Cut(address, "://")
	if !ok {
		scheme, host = "https", address
	}
	r.URL.Scheme, r.URL.Host, r.Host = scheme, host, host
	if current.requestID != "" && r.Header.Get(HeaderRequestID) == "" {
		r.Header = r.Header.Clone() // The caller may use its request again, for a new call.
		r.Header.Set(HeaderRequestID, current.requestID)
	}
	if current.resent {
		r.URL.Path += resentSuffix
	}
	r, err := upload.Complete(r)
	if err != nil {
		return nil, err
	}
	var resp *http.Response
	if limit := stallLimitOf(r.Context()); limit.After > 0 {
		resp, err = a.c.doWithWatchdog(r, current, limit)
	} else {
		resp, err = a.c.http.Do(r)
	}
	if rt := routes[r.URL.Path]; err == nil && rt != nil && rt.responseBytesMax > 0 {
		resp.Body = http.MaxBytesReader(nil, resp.Body, rt.responseBytesMax)
	}
	return resp, err
}

// faultStream turns the errors of a stream into the other side's.
type faultStream struct{ connect.StreamingClientConn }

func (t faultStream) Receive(m any) error {
	err := t.StreamingClientConn.Receive(m)
	if err == nil || errors.Is(err, io.EOF) {
		return err
	}
	return FromError(err)
}
