package api

import (
	"context"
	"crypto/x509"
	"errors"
	"log"
	"log/slog"
	"net/http"
	"runtime/debug"
	"time"

	"connectrpc.com/connect"
	"connectrpc.com/grpchealth"

	"rpp-node/cluster/api/proto/rpp/internalv1/internalv1connect"
	"rpp-node/cluster/api/proto/rpp/v1/rppv1connect"
	"rpp-node/cluster/crash"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/internal/share"
)

// Observer receives the outcome of each request, for metrics. The code is "ok" or an error code. An error without a
// fault code that arises before the handler runs, such as an undecodable message, counts as "ok". A forwarded call is
// reported only by the leader, unless the forwarding fails.
type Observer interface {
	Requested(route, code string, took time.Duration)
}

// Config configures a Server. Every field is required, unless its comment allows nil or zero. If an optional backend is
// nil, the Server does not serve that service.
type Config struct {
	// Role is the role of this node. If a call needs another node, a voter normally forwards a user's call to the
	// leader, and a worker redirects the caller (see destination).
	Role identity.Role

	// Families are the families of built-in circuits that requests may name.
	Families []string

	// Identity returns the identity in the certificate that the TLS handshake of a request's connection has verified,
	// or the anonymous identity. The certificate may have expired, and it then allows no call but its renewal.
	Identity func(context.Context) identity.Identity

	// LargeFrames reports whether a request's connection may have large HTTP/2 frames. A connection keeps a buffer for
	// the largest frame that it has written. If LargeFrames is nil, all connections of nodes may have them.
	LargeFrames func(context.Context) bool

	// Now returns the time against which certificates are checked. If it is nil, the Server uses time.Now.
	Now func() time.Time

	// Verify checks the certificate chain of a forwarded call as a handshake would. It must check the signatures up to
	// the cluster's roots, the validity periods and revocation.
	Verify func([]*x509.Certificate) (identity.Identity, error)

	// Revoked reports whether the holder of a certificate was removed from the cluster. It may be nil.
	Revoked func(identity.NodeID) bool

	// Admit returns an error if the holder of a certificate may not send a request. If both Admit and Revoked are nil,
	// a removal has no effect on open connections.
	Admit func(identity.Identity) error

	// Requests stores the answers of mutations, so that a retry does not run twice (request.go). It may be nil.
	Requests Requests

	// Upgraded returns an error while the leader refuses changes, because the cluster's stored data awaits its upgrade.
	// It may be nil.
	Upgraded func(context.Context) error

	// Leader returns the leader's API address, which is empty if no leader is known, and reports whether this node is
	// the leader.
	Leader func() (address string, local bool)

	// Lagging reports whether this node's disk is slow, so that its state and its files are behind the leader's. It
	// returns at once. It may be nil.
	Lagging func() bool

	// Transport carries forwarded calls to the leader. It must present this node's certificate, and connect only to
	// voters.
	Transport http.RoundTripper

	// The fields from Jobs to Capacity are the backends, each of which implements one service of the API.
	Jobs    Jobs
	Cluster Cluster
	Keys    Keys
	// Circuits may be nil if this server does not register circuits.
	Circuits Circuits
	// Aggregates may be nil if this server does not aggregate proofs.
	Aggregates Aggregates
	// Tenants may be nil if this server does not administer tenants.
	Tenants Tenants
	// Incidents may be nil if this server does not manage incidents.
	Incidents Incidents
	// Control may be nil if this server does not manage approvals.
	Control Control
	// Audit may be nil if this server does not serve the node's audit log.
	Audit   Audit
	Joiner  Joiner
	Peer    Peer
	Workers Workers
	// Shards may be nil if this node does not help other workers with their proofs.
	Shards Shards
	// Capacity may be nil if this server does not serve the recorded load.
	Capacity Capacity

	// Health answers gRPC health checks.
	Health grpchealth.Checker

	// BodyBytes bounds the total size of the users' large request bodies in memory. Zero means 128 MiB.
	BodyBytes int64
	// Pressure lowers the limits on users' bodies and downloads while it is high. It may be nil.
	Pressure *share.Pressure

	Log      *slog.Logger
	Observer Observer // may be nil
}

// Server is the http.Handler that serves the API of one node. It checks each request in the steps that the package
// comment lists, and passes the request to a backend. It is safe for concurrent use.
type Server struct {
	Config
	families     map[string]bool
	admission    *admission
	auditLimiter *auditRateLimiter
	buffers      bufferPool
	transfers    share.Budget // the fragmented messages of all workers' sessions
	mux          *http.ServeMux
	errorWriter  *connect.ErrorWriter
	httpLog      *log.Logger

	leaderWatches leaderWatches
}

// New returns a Server, or an error if the configuration lacks a required function or backend.
func New(c Config) (*Server, error) {
	if err := checkRoutes(); err != nil {
		return nil, err
	}
	if c.Identity == nil || c.Verify == nil || c.Leader == nil || c.Transport == nil || c.Log == nil || c.Health == nil ||
		c.Jobs == nil || c.Cluster == nil || c.Keys == nil || c.Joiner == nil || c.Peer == nil || c.Workers == nil {
		return nil, errors.New("api: the configuration is incomplete")
	}
	if c.Now == nil {
		c.Now = time.Now
	}
	if c.BodyBytes == 0 {
		c.BodyBytes = largeBodyBytes
	}
	s := &Server{
		Config:       c,
		families:     map[string]bool{},
		admission:    newAdmission(c.BodyBytes),
		auditLimiter: newAuditRateLimiter(),
		transfers:    share.Budget{Size: transferBytes, Spare: transferSpareBytes},
		mux:          http.NewServeMux(),
		httpLog:      slog.NewLogLogger(c.Log.Handler(), slog.LevelWarn),
	}
	s.admission.pressure, s.buffers.pressure = c.Pressure, c.Pressure
	for _, f := range c.Families {
		s.families[f] = true
	}
	s.errorWriter = connect.NewErrorWriter()
	s.mountServices()
	return s, nil
}

// mountServices registers the handler of each service that has a backend.
func (s *Server) mountServices() {
	options := connect.WithHandlerOptions(s.handlerOptions()...)
	s.mux.Handle(rppv1connect.NewJobServiceHandler(jobService{s}, options))
	s.mux.Handle(rppv1connect.NewClusterServiceHandler(clusterService{s}, options))
	s.mux.Handle(rppv1connect.NewKeyServiceHandler(keyService{s}, options))
	if s.Circuits != nil {
		s.mux.Handle(rppv1connect.NewCircuitServiceHandler(circuitService{s}, options))
	}
	if s.Aggregates != nil {
		s.mux.Handle(rppv1connect.NewAggregateServiceHandler(aggregateService{s}, options))
	}
	if s.Tenants != nil {
		s.mux.Handle(rppv1connect.NewTenantServiceHandler(tenantService{s}, options))
	}
	if s.Incidents != nil {
		s.mux.Handle(rppv1connect.NewIncidentServiceHandler(incidentService{s}, options))
	}
	if s.Control != nil {
		s.mux.Handle(rppv1connect.NewControlServiceHandler(controlService{s}, options))
	}
	if s.Capacity != nil {
		s.mux.Handle(rppv1connect.NewCapacityServiceHandler(capacityService{s}, options))
	}
	if s.Audit != nil {
		s.mux.Handle(rppv1connect.NewAuditServiceHandler(auditService{s}, options))
	}
	s.mux.Handle(internalv1connect.NewJoinServiceHandler(joinService{s}, options))
	s.mux.Handle(internalv1connect.NewPeerServiceHandler(peerService{s}, options))
	s.mux.Handle(internalv1connect.NewWorkerServiceHandler(workerService{s}, options))
	if s.Shards != nil {
		s.mux.Handle(internalv1connect.NewShardServiceHandler(shardService{s}, options))
	}
	s.mux.Handle(grpchealth.NewHandler(s.Health, options))
}

// handlerOptions returns the options that the handlers of all services share.
func (s *Server) handlerOptions() []connect.HandlerOption {
	return append([]connect.HandlerOption{
		connect.WithConditionalHandlerOptions(readLimitOptions),
		connect.WithRecover(s.handlePanic),
		connect.WithInterceptors(connect.UnaryInterceptorFunc(withHandlerTimeout), connect.UnaryInterceptorFunc(decodeBulk)),
		// This disables gzip. Witnesses and proofs do not compress, and a decompressed body would be larger than the
		// bytes that admission has counted.
		connect.WithCompression("gzip", nil, nil),
	}, jsonCodecs...)
}

// BodyBytesHeld returns how many bytes of request bodies the calls in progress have received. It does not count client
// streams, or calls that this node forwards to the leader.
func (s *Server) BodyBytesHeld() int64 { return s.admission.heldBytes() }

// handlePanic logs a backend's panic and turns it into an internal error, so that only the call fails.
func (s *Server) handlePanic(_ context.Context, spec connect.Spec, _ http.Header, panicked any) error {
	s.Log.Error("a call panicked", "route", spec.Procedure, "panic", crash.Redact(panicked), "stack", crash.Redact(string(debug.Stack())))
	return toWire(fault.New(fault.CodeInternal, "the node had an internal error"), "")
}

// toWire converts an error to the form that is sent to the caller, using the function of the same name, and records its
// code in the call. It logs internal errors, whose cause may be hidden from the caller.
func (s *Server) toWire(ctx context.Context, err error) *connect.Error {
	// If the call was cancelled because the caller's certificate expired, report that instead of the cancellation.
	if errors.Is(context.Cause(ctx), errCertificateExpired) {
		err = fault.New(fault.CodeUnauthenticated, "%w", errCertificateExpired)
	}
	address, _ := s.Leader()
	sent := toWire(err, address)
	c := callOf(ctx)
	c.errorCode = sent.Meta().Get(headerCode)
	if c.errorCode == "" {
		c.errorCode = sent.Code().String()
	}
	if sent.Code() == connect.CodeInternal {
		s.Log.Error("a call failed", "route", c.route.action, "err", err)
	}
	return sent
}
