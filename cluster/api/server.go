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
)

// Observer is told how each request ended: the metrics.
type Observer interface {
	Requested(route, code string, took time.Duration)
}

// Config is what a Server needs. Every field is required, unless it is Observer or its comment allows nil.
type Config struct {
	// Role of this node: a worker sends callers to the leader, a voter passes them on.
	Role identity.Role

	// Families are the circuit families that requests may name.
	Families []string

	// Identity finds who is at the other end of a request's connection: the identity of
	// the certificate that the handshake verified, or the anonymous one.
	// Its certificate may have ended: then it may have it renewed, and nothing else.
	Identity func(context.Context) identity.Identity

	// Now is the clock that certificates are judged by; nil is the machine's.
	Now func() time.Time

	// Verify checks a chain that a voter has passed on as a handshake does: signatures up
	// to the cluster's roots, times, revocation.
	Verify func([]*x509.Certificate) (identity.Identity, error)

	// Revoked reports whether the holder of a certificate was removed from the cluster. It may be nil.
	Revoked func(identity.NodeID) bool

	// Admit returns an error if the holder of a certificate may not send a request. If both Admit and Revoked are nil,
	// a removal has no effect on open connections.
	Admit func(identity.Identity) error

	// Requests may be nil if this server does not remember requests.
	Requests Requests

	// Leader is the API address of the leader, empty if none is known, and whether it is
	// this node.
	Leader func() (address string, local bool)

	// Transport reaches the leader, and only a voter, with this node's certificate.
	Transport http.RoundTripper

	Jobs    Jobs
	Cluster Cluster
	Keys    Keys
	// Circuits may be nil if this server does not register circuits.
	Circuits Circuits
	// Aggregates may be nil if this server does not aggregate proofs.
	Aggregates Aggregates
	// Tenants may be nil if this server does not administer tenants.
	Tenants Tenants
	// Incidents may be nil: then nobody contains any here.
	Incidents Incidents
	// Control may be nil: then nobody approves anything here.
	Control Control
	// Audit may be nil: then nobody reads the node's log through it.
	Audit   Audit
	Joiner  Joiner
	Peer    Peer
	Workers Workers
	// Shards may be nil: then nobody helps here.
	Shards Shards
	// Capacity may be nil: then nobody reads the recorded load here.
	Capacity Capacity

	// Health answers gRPC health checks.
	Health grpchealth.Checker

	// BodyBytes bounds the request bodies of clients in memory, 0 means 128 MiB.
	BodyBytes int64

	Log      *slog.Logger
	Observer Observer
}

// Server is the edge of one node. It is an http.Handler.
type Server struct {
	Config
	families     map[string]bool
	admission    *admission
	auditLimiter *auditRateLimiter
	buffers      bufferPool
	mux          *http.ServeMux
	errorWriter  *connect.ErrorWriter
	httpLog      *log.Logger
}

// New makes the edge of a node.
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
		mux:          http.NewServeMux(),
		httpLog:      slog.NewLogLogger(c.Log.Handler(), slog.LevelWarn),
	}
	for _, f := range c.Families {
		s.families[f] = true
	}
	handlers := append([]connect.HandlerOption{
		connect.WithConditionalHandlerOptions(readLimitOptions),
		connect.WithRecover(s.handlePanic),
		connect.WithInterceptors(connect.UnaryInterceptorFunc(withHandlerTimeout), connect.UnaryInterceptorFunc(decodeBulk)),
		// Witnesses and proofs do not compress, and a body's size is what was counted.
		connect.WithCompression("gzip", nil, nil),
	}, jsonCodecs...)
	s.errorWriter = connect.NewErrorWriter()
	all := connect.WithHandlerOptions(handlers...)
	s.mux.Handle(rppv1connect.NewJobServiceHandler(jobService{s}, all))
	s.mux.Handle(rppv1connect.NewClusterServiceHandler(clusterService{s}, all))
	s.mux.Handle(rppv1connect.NewKeyServiceHandler(keyService{s}, all))
	if c.Circuits != nil {
		s.mux.Handle(rppv1connect.NewCircuitServiceHandler(circuitService{s}, all))
	}
	if c.Aggregates != nil {
		s.mux.Handle(rppv1connect.NewAggregateServiceHandler(aggregateService{s}, all))
	}
	if c.Tenants != nil {
		s.mux.Handle(rppv1connect.NewTenantServiceHandler(tenantService{s}, all))
	}
	if c.Incidents != nil {
		s.mux.Handle(rppv1connect.NewIncidentServiceHandler(incidentService{s}, all))
	}
	if c.Control != nil {
		s.mux.Handle(rppv1connect.NewControlServiceHandler(controlService{s}, all))
	}
	if c.Capacity != nil {
		s.mux.Handle(rppv1connect.NewCapacityServiceHandler(capacityService{s}, all))
	}
	if c.Audit != nil {
		s.mux.Handle(rppv1connect.NewAuditServiceHandler(auditService{s}, all))
	}
	s.mux.Handle(internalv1connect.NewJoinServiceHandler(joinService{s}, all))
	s.mux.Handle(internalv1connect.NewPeerServiceHandler(peerService{s}, all))
	s.mux.Handle(internalv1connect.NewWorkerServiceHandler(workerService{s}, all))
	if c.Shards != nil {
		s.mux.Handle(internalv1connect.NewShardServiceHandler(shardService{s}, all))
	}
	s.mux.Handle(grpchealth.NewHandler(c.Health, all))
	return s, nil
}

// BodyBytesHeld is how many bytes of request bodies are in memory.
func (s *Server) BodyBytesHeld() int64 { return s.admission.heldBytes() }

// handlePanic turns a panic of a backend into an error: one call fails, not the node.
func (s *Server) handlePanic(_ context.Context, spec connect.Spec, _ http.Header, panicked any) error {
	s.Log.Error("a call panicked", "route", spec.Procedure, "panic", crash.Redact(panicked), "stack", crash.Redact(string(debug.Stack())))
	return toWire(fault.New(fault.CodeInternal, "the node had an internal error"), "")
}

// toWire is the error that a call ends with. It logs what the caller is not told.
func (s *Server) toWire(ctx context.Context, err error) *connect.Error {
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
