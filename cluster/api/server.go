package api

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"log"
	"log/slog"
	"net/http"
	"runtime/debug"
	"time"

	"connectrpc.com/connect/v2"
	"connectrpc.com/connect/v2/connecthttp"

	"rpp-node/cluster/api/proto/rpp/internalv1/internalv1connect"
	"rpp-node/cluster/api/proto/rpp/v1/rppv1connect"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/share"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/process/crash"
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
	// Capacity may be nil if this server does not serve the recorded load.
	Capacity Capacity

	// Health answers gRPC health checks.
	Health Health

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
	errorWriter  *connecthttp.ErrorWriter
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
	s.errorWriter = connecthttp.NewErrorWriter()
	s.mountServices()
	return s, nil
}

// mountServices registers the handler of each service that has a backend.
func (s *Server) mountServices() {
	server := connect.NewServer(sendErrors, s.recoverPanics, withHandlerTimeout)
	rppv1connect.RegisterJobServiceHandler(server, jobService{s})
	rppv1connect.RegisterClusterServiceHandler(server, clusterService{s})
	rppv1connect.RegisterKeyServiceHandler(server, keyService{s})
	if s.Circuits != nil {
		rppv1connect.RegisterCircuitServiceHandler(server, circuitService{s})
	}
	if s.Aggregates != nil {
		rppv1connect.RegisterAggregateServiceHandler(server, aggregateService{s})
	}
	if s.Tenants != nil {
		rppv1connect.RegisterTenantServiceHandler(server, tenantService{s})
	}
	if s.Incidents != nil {
		rppv1connect.RegisterIncidentServiceHandler(server, incidentService{s})
	}
	if s.Control != nil {
		rppv1connect.RegisterControlServiceHandler(server, controlService{s})
	}
	if s.Capacity != nil {
		rppv1connect.RegisterCapacityServiceHandler(server, capacityService{s})
	}
	if s.Audit != nil {
		rppv1connect.RegisterAuditServiceHandler(server, auditService{s})
	}
	internalv1connect.RegisterJoinServiceHandler(server, joinService{s})
	internalv1connect.RegisterPeerServiceHandler(server, peerService{s})
	internalv1connect.RegisterWorkerServiceHandler(server, workerService{s})
	registerHealth(server, s.Health)
	connecthttp.Mount(s.mux, server,
		connecthttp.WithConditionalOptions(readLimitOptions),
		connecthttp.WithCodecs(&binaryCodec{}, strictJSON{}),
		// This disables gzip. Witnesses and proofs do not compress, and a decompressed body would be larger than the
		// bytes that admission has counted.
		connecthttp.WithCompressors(),
	)
}

// BodyBytesHeld returns how many bytes of request bodies the calls in progress have received. It does not count client
// streams, or calls that this node forwards to the leader.
func (s *Server) BodyBytesHeld() int64 { return s.admission.heldBytes() }

// sendErrors is an interceptor that makes the connect library send a handler's error in full, and with its headers.
func sendErrors(next connect.ServerFunc) connect.ServerFunc {
	return func(ctx context.Context, spec connect.Spec, stream connect.ServerStream) error {
		err := next(ctx, spec, stream)
		sent, ok := errors.AsType[*connect.Error](err)
		if !ok {
			return err
		}
		info, _ := connect.CallInfoForServerContext(ctx)
		to := info.ResponseTrailer()
		if info.Protocol == connect.ProtocolNameConnect && spec.StreamType == connect.StreamTypeUnary {
			to = info.ResponseHeader()
		}
		for name, values := range errorHeaders(sent) {
			to.SetValues(name, values)
		}
		return asOwn(sent)
	}
}

// recoverPanics is an interceptor that logs a backend's panic and turns it into an internal error, so that only the
// call fails.
func (s *Server) recoverPanics(next connect.ServerFunc) connect.ServerFunc {
	return func(ctx context.Context, spec connect.Spec, stream connect.ServerStream) (err error) {
		defer func() {
			switch panicked := recover(); panicked {
			case nil:
			case http.ErrAbortHandler:
				panic(panicked)
			default:
				s.Log.Error("a call panicked", "route", spec.Procedure, "panic", crash.Redact(panicked), "stack", crash.Redact(string(debug.Stack())))
				err = toWire(fault.New(fault.CodeInternal, "the node had an internal error"), "")
			}
		}()
		return next(ctx, spec, stream)
	}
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
	c.errorCode = cmp.Or(detailOf(sent).GetCode(), sent.Code().String())
	if sent.Code() == connect.CodeInternal {
		s.Log.Error("a call failed", "route", c.route.action, "err", err)
	}
	return sent
}
