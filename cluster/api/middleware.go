package api

import (
	"cmp"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"strings"
	"time"

	"connectrpc.com/connect/v2"
	"connectrpc.com/connect/v2/connecthttp"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/stack"
	"rpp-node/cluster/internal/redact"
	"rpp-node/cluster/network/identity"
)

// errCertificateExpired is the cause with which a stream is cancelled when the caller's certificate expires.
var errCertificateExpired = errors.New("certificate expired")

// ServeHTTP handles one request in the steps that the package comment lists, and reports its outcome to the Observer.
func (s *Server) ServeHTTP(out http.ResponseWriter, r *http.Request) {
	stack.Reserve()
	// A client marks a repeated call, which may already have taken effect, with a suffix on the path.
	r, resent := trimResentSuffix(r)
	rt := routes[r.URL.Path]
	if rt == nil {
		http.NotFound(out, r)
		return
	}
	started := time.Now()
	w := newResponseWriter(out, rt.class == classStream)
	c := &call{route: rt, resent: resent}
	r = r.WithContext(context.WithValue(r.Context(), callKey{}, c))
	if err := s.serve(w, r, c); err != nil {
		s.writeError(w, r, err)
	}
	// The leader records the outcome of a forwarded call. This node cannot always see it, because streams and gRPC have
	// no error code in their headers.
	if c.forwardedToLeader && c.errorCode == "" {
		return
	}
	code := cmp.Or(c.errorCode, w.errorCode, "ok")
	if s.Observer != nil {
		s.Observer.Requested(r.URL.Path, code, time.Since(started))
	}
	if code != "ok" {
		s.Log.Debug("a call ended with an error", "route", r.URL.Path, "code", code)
	}
}

// serve authenticates, authorises and admits a call, and then forwards it to the leader or runs its handler. It returns
// an error, which the caller must write, if it refuses the call before either of these.
func (s *Server) serve(w *responseWriter, r *http.Request, c *call) error {
	rt := c.route
	caller, err := s.authenticate(r, rt)
	if err != nil {
		return err
	}
	c.caller = caller
	if err := s.checkCertificateDates(caller, rt); err != nil {
		return err
	}
	// A role without any right to the action is refused here, and Allow builds the error. The handler checks the tenant
	// later, when the message has been decoded.
	if identity.ScopeOf(caller.Role, rt.action) == identity.None {
		return identity.Allow(caller.Identity, rt.action, "")
	}
	permit, err := s.admission.acquire(rt.class, caller.Identity)
	if err != nil {
		return err
	}
	defer permit.release()
	// The handler may take a further slot and memory for a large answer (AdmitLargeAnswer, ReserveAnswer).
	c.admission = s.admission
	defer c.releaseAnswer()

	ctx, cancel := s.withCertificateDeadline(r.Context(), rt, caller)
	defer cancel()
	r = r.WithContext(ctx)
	w.largeFrames = caller.Role.Node() && (s.LargeFrames == nil || s.LargeFrames(ctx))
	w.reportProgress(r, rt, caller)
	c.reporter = w.reporter
	defer w.reporter.stop()
	address, mustForward, err := s.destination(rt, caller, r.Header)
	if err != nil {
		return err
	}
	if mustForward {
		return s.serveByForwarding(w, r, c, address)
	}
	return s.serveLocally(w, r, c, permit)
}

// serveByForwarding forwards a call to the leader at address. Unless the call is a stream, it bounds the size of the
// body and the time without progress.
func (s *Server) serveByForwarding(w *responseWriter, r *http.Request, c *call, address string) error {
	rt := c.route
	if limit := rt.bodyLimit(r.Header.Get("Content-Type")); rt.class != classStream {
		if r.ContentLength > limit {
			return tooBigError(limit)
		}
		r.Body = &limitedBody{ReadCloser: r.Body, remainingBytes: limit, limitBytes: limit}
		var stop func()
		r, stop = withForwardingTimeout(w, r, rt.timeout)
		defer stop()
	}
	c.forwardedToLeader, w.forwarded = true, true
	return s.forward(w, r, rt, c.caller, address)
}

// serveLocally runs the handler of an admitted call on this node. It returns an error if it refuses the call first.
func (s *Server) serveLocally(w *responseWriter, r *http.Request, c *call, permit *permit) error {
	rt, caller := c.route, c.caller
	// The header tells the forwarding voter that the answer is already filtered for the caller (see checkFiltered).
	if caller.Forwarded {
		w.Header().Set(redact.Header, "1")
	}
	if s.Upgraded != nil && rt.awaitsUpgrade() {
		if err := s.Upgraded(r.Context()); err != nil {
			return err
		}
	}
	if err := s.identifyRequest(r, c); err != nil {
		return err
	}
	isSingleRequest := !rt.isClientStream()
	if isSingleRequest {
		if err := limitBody(w, r, rt, permit); err != nil {
			return err
		}
	}
	// Cheap calls that add a record to the audit log are rate-limited, so that they cannot fill the disk.
	refund := func() {}
	charge := func() (err error) {
		refund, err = s.auditLimiter.charge(rt.action, caller.Identity, s.Now())
		return err
	}
	if rt.chargesLate {
		c.chargeRecord = charge
	} else if err := charge(); err != nil {
		return err
	}
	// Read a large or secret body into a buffer of our own. This follows the charge, so that a refused body is not read.
	if isSingleRequest {
		c.readBulk(r, &s.buffers)
	}
	s.mux.ServeHTTP(w, r)
	if c.errorCode != "" { // A failed call normally adds no audit record.
		refund()
	}
	return nil
}

// authenticate identifies the caller by the connection's certificate or, for a forwarded call, by the certificate that
// the forwarding voter has put into the headers.
func (s *Server) authenticate(r *http.Request, rt *route) (Caller, error) {
	id := s.Identity(r.Context())
	if isForwarded(r.Header) {
		return s.authenticateForwarded(r, id, rt)
	}
	if err := s.checkAccess(id); err != nil {
		return Caller{}, err
	}
	return Caller{Identity: id, Origin: parseOrigin(r.RemoteAddr)}, nil
}

// checkCertificateDates returns an error if the dates of the caller's certificate do not allow a call of rt. The
// handshake checks the dates too, but the connection may be much older than the request.
func (s *Server) checkCertificateDates(caller Caller, rt *route) error {
	if err := caller.CheckRenewalPeriod(s.Now()); err != nil {
		return err
	}
	// A certificate outside its period of validity is good for at most one action, its own renewal.
	if caller.Premature && rt.action != identity.PeerRenew {
		return fault.New(fault.CodeUnauthenticated, "the certificate is not valid yet, because the issuer's clock was ahead or this node's clock is behind: it"+
			" can only be used for renewal ('rpp-node renew')")
	}
	if caller.Ended(s.Now()) && rt.action != identity.PeerRenew {
		return fault.New(fault.CodeUnauthenticated, "the certificate expired at %s: it can only be used for renewal ('rpp-node renew')", caller.NotAfter.Format(time.RFC3339))
	}
	return nil
}

// checkAccess returns an error if id has lost its access since the TLS handshake of its connection.
func (s *Server) checkAccess(id identity.Identity) error {
	switch {
	case id.Role == identity.Anonymous:
		return nil
	case s.Revoked != nil && s.Revoked(id.ID):
		return fault.New(fault.CodeRevoked, "%s %s was removed from the cluster", id.Role, id.ID.Short())
	case s.Admit != nil:
		return s.Admit(id)
	}
	return nil
}

// withCertificateDeadline returns a context that, for a stream, ends when the caller's certificate expires. Other calls
// need no such deadline, because withHandlerTimeout or withForwardingTimeout bounds them.
func (s *Server) withCertificateDeadline(ctx context.Context, rt *route, c Caller) (context.Context, context.CancelFunc) {
	if rt.class == classStream && !c.NotAfter.IsZero() {
		return context.WithTimeoutCause(ctx, c.NotAfter.Sub(s.Now()), errCertificateExpired)
	}
	return context.WithCancel(ctx)
}

// destination decides where a call runs. It returns the leader's address and true if this node must forward the call,
// and false if this node handles it. It returns a CodeNoLeader error if the call needs another node but cannot be
// forwarded.
func (s *Server) destination(rt *route, c Caller, h http.Header) (address string, mustForward bool, err error) {
	if rt.target == anyNode {
		return "", false, nil
	}
	if rt.target == anyVoter && s.Role == identity.Voter {
		address = s.fasterLeader(rt, c, h)
		return address, address != "", nil
	}
	address, local := s.Leader()
	switch {
	case local:
		return "", false, nil
	case c.Forwarded: // A call is forwarded at most once.
		return "", false, fault.New(fault.CodeNoLeader, "this node is no longer the leader").After(electionRetry)
	case address == "" && s.Role != identity.Voter:
		e := fault.New(fault.CodeNoLeader, "this node is a worker and does not know the leader").After(electionRetry)
		e.Remedy = "send the call to a voter"
		return "", false, e
	case address == "":
		return "", false, fault.New(fault.CodeNoLeader, "no leader is known").After(electionRetry)
	case rt.target == leaderDirect || c.Role.Node(): // A node's calls are never forwarded; see authenticateForwarded.
		return "", false, redirectToLeader("only the leader handles this call", address)
	}
	return address, true, nil
}

// headerWillVerify lets a slow follower pass on a proof that it has not verified. A malicious leader can release an
// invalid proof, so a client without this header waits for the follower.
const headerWillVerify = "Rpp-Will-Verify"

// fasterLeader returns the leader's address if a user's call would wait for the slow disk of this follower, and otherwise
// an empty string.
func (s *Server) fasterLeader(rt *route, c Caller, h http.Header) string {
	if rt.action == identity.JobFetchProof && h.Get(headerWillVerify) != "1" {
		return ""
	}
	if !rt.readsRecent || c.Forwarded || c.Role.Node() || s.Lagging == nil || !s.Lagging() {
		return ""
	}
	address, local := s.Leader()
	if local {
		return ""
	}
	return address
}

// writeError sends an error in the caller's protocol, unless the response has already begun.
func (s *Server) writeError(w *responseWriter, r *http.Request, err error) {
	if w.wrote {
		return
	}
	sent := s.toWire(r.Context(), err)
	headers := errorHeaders(sent)
	w.errorCode = detailOf(sent).GetCode()
	// errorWriter sends no headers of its own, so they are added where the caller's protocol expects them.
	var out http.ResponseWriter = w
	contentType, isPost := strings.ToLower(r.Header.Get("Content-Type")), r.Method == http.MethodPost
	switch {
	case isPost && strings.HasPrefix(contentType, "application/grpc") && !strings.HasPrefix(contentType, "application/grpc-web"):
		for name, values := range headers {
			w.Header()[http.TrailerPrefix+name] = values
		}
	case isPost && strings.HasPrefix(contentType, "application/connect+") && s.errorWriter.IsSupported(r):
		out = lastMessageWriter{w, headers}
		fallthrough
	default:
		maps.Copy(w.Header(), headers)
	}
	s.errorWriter.Write(out, r, asOwn(sent))
}

// lastMessageWriter adds trailers to the last message of a Connect stream, which it must get in a single Write.
type lastMessageWriter struct {
	http.ResponseWriter
	trailers http.Header
}

func (w lastMessageWriter) Write(envelope []byte) (int, error) {
	const prefixBytes = 5 // the flags and the length
	last := struct {
		Error    json.RawMessage `json:"error"`
		Metadata http.Header     `json:"metadata,omitempty"`
	}{Metadata: w.trailers}
	if err := json.Unmarshal(envelope[prefixBytes:], &last); err != nil {
		return 0, err
	}
	text, err := json.Marshal(last)
	if err == nil {
		_, err = w.ResponseWriter.Write(append(binary.BigEndian.AppendUint32([]byte{envelope[0]}, uint32(len(text))), text...))
	}
	return len(envelope), err
}

// isClientStream reports whether the caller sends a stream of messages. Each message is then bounded, but the whole
// body is not.
func (r *route) isClientStream() bool {
	return r.action == identity.ClusterRestore || r.action == identity.WorkerSession
}

// readLimitOptions bounds the size of each message that the connect library reads. The content type is not known here,
// so it uses the larger limit, which is that of JSON.
func readLimitOptions(spec connect.Spec) []connecthttp.Option {
	rt := routes[spec.Procedure]
	return []connecthttp.Option{connecthttp.WithReadMaxBytes(int(rt.bodyLimit("json")))}
}
