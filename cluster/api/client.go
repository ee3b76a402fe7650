package api

import (
	"cmp"
	"context"
	"errors"
	"math/rand"
	"net/http"
	"strings"
	"sync"
	"time"

	"connectrpc.com/connect/v2"

	"rpp-node/cluster/api/proto/rpp/internalv1/internalv1connect"
	"rpp-node/cluster/api/proto/rpp/v1/rppv1connect"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/transfer/upload"
)

// ClientConfig configures a Client.
type ClientConfig struct {
	// HTTP must present the caller's certificate and trust only the cluster's roots. If it is nil, every call fails.
	HTTP *http.Client

	// Addresses lists nodes as host:port. One address is enough. The client uses HTTPS, unless an address begins with
	// another scheme, such as http://.
	Addresses []string

	// Rand randomises the waits between attempts. The caller must not use it afterwards. If it is nil, the client
	// creates a generator.
	Rand *rand.Rand

	// WaitOnOverload makes the client wait and retry when the cluster is overloaded, a queue or quota is full, or no device is
	// available. Otherwise the call fails with that error.
	WaitOnOverload bool

	// Once disables retries, for a caller that tries other nodes or repeats calls itself. Watch still reconnects.
	Once bool

	// Retrying, if set, is called with the latest error before each wait of a call that keeps failing. It is not
	// called for a quick change to another node. It may be called from several goroutines.
	Retrying func(*fault.Error)

	// RetryFor, if set, limits how long a call is retried after its first failure, or after a later attempt that made
	// progress or lasted long. It never interrupts an attempt, so it suits calls that take long when they succeed.
	// Watch ignores it.
	RetryFor time.Duration

	// StallLimit applies to calls, but not streams, whose context has neither a deadline nor a limit of
	// [WithStallLimit]. The default is 30 seconds.
	StallLimit StallLimit

	// Queue makes calls wait in the client, instead of exceeding the cluster's limits for one caller or tenant. That wait
	// does not count against a StallLimit. Watch polls a job for as long as no stream is free.
	Queue bool

	// Failover moves the calls that are safe to repeat away from a node that is frozen, or much slower than another node.
	// HTTP should not send health checks over the connections of other calls, where they may wait behind a transfer.
	Failover bool

	// Reauthenticate, if set, is called when a node has refused the identity of an attempt, with the time at which that
	// attempt began. If it returns true, the next attempt will have another certificate, so the call is repeated.
	Reauthenticate func(sent time.Time) bool
}

// Client calls a cluster through any of its nodes. It is safe for concurrent use. Unary calls, and receiving from a
// stream, fail with a *fault.Error.
//
// If a call finds no leader or reaches no node, the client by default retries it at other addresses, with exponential
// backoff, until its context ends or its [StallLimit] expires. The cluster recognises the attempts of one mutation by
// their request ID or their content, so the mutation takes effect once. If the client gives up without knowing the
// result, the error wraps [ErrUncertain]. A call that is unsafe to repeat, such as taking a profile, is not retried
// once a node may have acted on it.
//
// After a refusal whose cause may lie with one voter, such as its clock, the client asks each other voter once.
//
// Only [Client.Stream] and [Client.Watch] reopen a stream that has failed.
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
	Health     HealthClient

	http            *http.Client
	waitsOnOverload bool // ClientConfig.WaitOnOverload
	noRetry         bool // ClientConfig.Once

	onRetry  func(*fault.Error) // ClientConfig.Retrying
	retryFor time.Duration

	stallLimit StallLimit
	transfers  transferTracker

	queues         *callQueues // nil without ClientConfig.Queue
	checks         *nodeChecks // nil without ClientConfig.Failover
	reauthenticate func(sent time.Time) bool

	mu             sync.Mutex // guards the fields below
	rand           *rand.Rand
	addresses      []string
	currentAddress string // the target of the next attempt; after a redirect, it need not be in addresses
}

// NewClient returns a Client. It does not open a connection.
func NewClient(c ClientConfig) *Client {
	if c.Rand == nil {
		c.Rand = rand.New(rand.NewSource(rand.Int63()))
	}
	client := &Client{http: c.HTTP, waitsOnOverload: c.WaitOnOverload, noRetry: c.Once, onRetry: c.Retrying, retryFor: c.RetryFor, rand: c.Rand}
	client.stallLimit = c.StallLimit
	if c.StallLimit.After <= 0 {
		client.stallLimit = StallLimit{After: stallLimitDefault}
	}
	client.reauthenticate = c.Reauthenticate
	if c.Queue {
		client.queues = newCallQueues()
	}
	if c.Failover {
		client.checks = &nodeChecks{turn: make(chan struct{}, 1)}
	}
	client.SetAddresses(c.Addresses)
	calls := connect.NewClient(newRetryTransport(client))
	client.Jobs = rppv1connect.NewJobServiceClient(calls)
	client.Cluster = rppv1connect.NewClusterServiceClient(calls)
	client.Keys = rppv1connect.NewKeyServiceClient(calls)
	client.Circuits = rppv1connect.NewCircuitServiceClient(calls)
	client.Aggregates = rppv1connect.NewAggregateServiceClient(calls)
	client.Tenants = rppv1connect.NewTenantServiceClient(calls)
	client.Incidents = rppv1connect.NewIncidentServiceClient(calls)
	client.Control = rppv1connect.NewControlServiceClient(calls)
	client.Capacity = rppv1connect.NewCapacityServiceClient(calls)
	client.Audit = rppv1connect.NewAuditServiceClient(calls)
	client.Join = internalv1connect.NewJoinServiceClient(calls)
	client.Peer = peerClient{internalv1connect.NewPeerServiceClient(calls)}
	client.Workers = internalv1connect.NewWorkerServiceClient(calls)
	client.Health = HealthClient{calls}
	return client
}

// WithHeader returns a context whose calls send a header. Only one call at a time may use that context.
func WithHeader(ctx context.Context, name, value string) context.Context {
	ctx, call := connect.NewClientContext(ctx)
	call.RequestHeader().Set(name, value)
	return ctx
}

// WillVerify returns a context for one call of FetchProof whose caller does not rely on the voter to verify the proof.
func WillVerify(ctx context.Context) context.Context { return WithHeader(ctx, headerWillVerify, "1") }

// CloseIdleConnections closes the connections that no call uses.
func (c *Client) CloseIdleConnections() { c.http.CloseIdleConnections() }

// SetAddresses replaces the list of nodes, and makes the next call go to the first of them.
func (c *Client) SetAddresses(addresses []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.addresses = append([]string(nil), addresses...)
	c.currentAddress = ""
	if len(addresses) > 0 {
		c.currentAddress = addresses[0]
	}
}

// UpdateAddresses replaces the list of nodes, but keeps calling the current node until it fails.
func (c *Client) UpdateAddresses(addresses []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.addresses = append([]string(nil), addresses...)
}

// Address returns the address that the next call goes to, or an empty string if there is no address.
func (c *Client) Address() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.currentAddress
}

// Avoid moves later calls away from the address failed, if that is still the current address. They go to suggested or,
// if it is empty, to the next address in the list. When the list starts again, a client that retries closes its idle
// connections, because a load balancer may route a new connection to another node.
func (c *Client) Avoid(failed, suggested string) {
	wrapped := c.switchAddress(failed, suggested)
	if wrapped && c.http != nil {
		c.http.CloseIdleConnections()
	}
}

// switchAddress changes the current address for Avoid. It reports whether the list has started again, but always
// reports false for a client that does not retry.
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

// placeholderURL is the base URL of the generated clients. addressingClient replaces it in each request.
const placeholderURL = "https://cluster.invalid"

// attempt describes how one attempt of a call is sent. The retry loop passes it to addressingClient in the context.
type attempt struct {
	address   string
	requestID string
	resent    bool // see resentSuffix

	timeout time.Duration // how long to wait for the first progress, if the call has a StallLimit
	traffic *attemptTraffic
}

type attemptKey struct{}

// addressingClient is the HTTP client of the generated clients. It gives each request the address and the request ID of
// its attempt, and applies the StallLimit and the route's limit on the response.
type addressingClient struct{ c *Client }

var errNoAddress = errors.New("no node address is known")

func (a addressingClient) Do(r *http.Request) (*http.Response, error) {
	r = r.WithContext(r.Context().Value(requestContextKey{}).(context.Context)) // See withRequestContext.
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
		r.Header = r.Header.Clone() // connect keeps the original.
		r.Header.Set(HeaderRequestID, current.requestID)
	}
	if current.resent {
		r.URL.Path += resentSuffix
	}
	// If the call was made through upload.Call, this adds the witness to the body.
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
