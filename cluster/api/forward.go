package api

import (
	"bufio"
	"context"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"io"
	"net/http"
	"net/http/httputil"
	"net/netip"
	"net/url"
	"strings"
	"time"

	"connectrpc.com/connect/v2"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/redact"
	"rpp-node/cluster/network/identity"
)

// A voter (a Raft member) that is not the leader acts as a reverse proxy for users' calls that need the leader. The
// voter connects with its own certificate, and puts the user's certificate chain into a header. Server.forward is the
// voter's side, and Server.authenticateForwarded is the leader's side.

// Headers of a forwarded call. If a caller other than a voter sends them, the request is refused, because that is an
// attempt at impersonation.
const (
	headerForwarded = "Rpp-Forwarded"     // always forwardedOnce; a second hop is refused
	headerChain     = "Rpp-Caller-Chain"  // base64 of DER certificates, leaf first
	headerOrigin    = "Rpp-Caller-Origin" // the caller's IP address and port
)

const forwardedOnce = "1"

// encodeChain encodes the certificates that a caller has presented, for headerChain. The receiver verifies them against
// its own root certificates.
func encodeChain(chain []*x509.Certificate) string {
	var der []byte
	for _, c := range chain {
		der = append(der, c.Raw...)
	}
	return base64.StdEncoding.EncodeToString(der)
}

// decodeChain parses the output of encodeChain. It does not verify the certificates.
func decodeChain(header string) ([]*x509.Certificate, error) {
	if len(header) > base64.StdEncoding.EncodedLen(chainBytesMax) {
		return nil, fault.New(fault.CodeUnauthenticated, "%s is longer than %d bytes", headerChain, chainBytesMax)
	}
	if strings.ContainsAny(header, "\r\n") { // Even the strict decoder skips these characters.
		return nil, fault.New(fault.CodeUnauthenticated, "%s contains a line break", headerChain)
	}
	der, err := base64.StdEncoding.Strict().DecodeString(header)
	if err != nil {
		return nil, fault.New(fault.CodeUnauthenticated, "%s: %w", headerChain, err)
	}
	chain, err := x509.ParseCertificates(der)
	if err != nil {
		return nil, fault.New(fault.CodeUnauthenticated, "%s: %w", headerChain, err)
	}
	if len(chain) == 0 || len(chain) > chainLengthMax {
		return nil, fault.New(fault.CodeUnauthenticated, "%s has %d certificates, but must have 1 to %d", headerChain, len(chain), chainLengthMax)
	}
	for _, c := range chain {
		if len(c.Raw) > certificateBytesMax {
			return nil, fault.New(fault.CodeUnauthenticated, "%s: a certificate is longer than %d bytes", headerChain, certificateBytesMax)
		}
	}
	return chain, nil
}

// authenticateForwarded returns the original caller of a call that the voter via has forwarded.
//
// Certificates are not secret, so a voter could impersonate any member that has ever called it. This is accepted only
// for users, who choose the voters that they call. A node's claims about itself, such as its session, its addresses and
// the head of its audit log, are trusted only on the node's own connection. A forwarded call of a node is therefore
// refused with CodeNoLeader, which redirects the node to the leader.
func (s *Server) authenticateForwarded(r *http.Request, via identity.Identity, rt *route) (Caller, error) {
	if err := identity.Allow(via, identity.ActFor, ""); err != nil {
		return Caller{}, err
	}
	// These two errors reach the user, whose own certificate is valid. Their code makes the user's client try again.
	if s.checkAccess(via) != nil {
		return Caller{}, fault.New(fault.CodeNoLeader, "voter %s was removed from the cluster and cannot forward calls", via.ID.Short()).After(electionRetry)
	}
	if via.Ended(s.Now()) {
		return Caller{}, fault.New(fault.CodeNoLeader, "voter %s cannot forward calls until it has renewed its certificate", via.ID.Short()).After(electionRetry)
	}
	if v := r.Header.Values(headerForwarded); len(v) != 1 || v[0] != forwardedOnce {
		return Caller{}, fault.New(fault.CodeUnauthenticated, "%s: must be %s", headerForwarded, forwardedOnce)
	}
	caller := Caller{Forwarded: true, Via: via.ID, Origin: parseOrigin(r.Header.Get(headerOrigin))}
	chains := r.Header.Values(headerChain)
	switch {
	case len(chains) == 0 && rt.action == identity.Join:
		return caller, nil // the joining node has no certificate yet
	case len(chains) != 1:
		return Caller{}, fault.New(fault.CodeUnauthenticated, "got %d %s headers, but expected one", len(chains), headerChain)
	}
	chain, err := decodeChain(chains[0])
	if err != nil {
		return Caller{}, err
	}
	caller.Identity, err = s.Verify(chain)
	if err != nil {
		return Caller{}, err
	}
	if caller.Role.Node() {
		return Caller{}, fault.New(fault.CodeNoLeader, "a %s must call the leader directly: its calls cannot be forwarded", caller.Role)
	}
	return caller, nil
}

// parseOrigin returns header in canonical form if it is an IP address with a port, and otherwise an empty string.
func parseOrigin(header string) string {
	if len(header) > originBytesMax {
		return ""
	}
	addr, err := netip.ParseAddrPort(header)
	if err != nil {
		return ""
	}
	return addr.String()
}

// isForwarded reports whether a request has any of the headers of a forwarded call.
func isForwarded(h http.Header) bool {
	return h.Values(headerForwarded) != nil || h.Values(headerChain) != nil || h.Values(headerOrigin) != nil
}

// forward proxies a call to the leader at address, and relays the response, including streams and trailers. It returns
// an error only if it refuses to forward the call. It writes later errors to w itself.
func (s *Server) forward(w *responseWriter, r *http.Request, rt *route, c Caller, address string) error {
	if s.Role != identity.Voter { // The leader accepts forwarded calls only from voters.
		return redirectToLeader("this node cannot forward calls", address)
	}
	var chain []*x509.Certificate
	if r.TLS != nil {
		chain = r.TLS.PeerCertificates
	}
	if len(chain) == 0 && rt.action != identity.Join {
		return fault.New(fault.CodeUnauthenticated, "the connection has no client certificate to forward")
	}
	ctx, cancel := s.cancelOnLeaderChange(r.Context(), address, rt.leaderChangeGrace())
	defer cancel()
	r = r.WithContext(ctx)
	target := &url.URL{Scheme: "https", Host: address}
	toLeader := s.Transport
	if rt.movesFiles() {
		toLeader = reportRelay{toLeader, ctx, w}
	}
	proxy := httputil.ReverseProxy{
		Transport: toLeader,
		Rewrite: func(p *httputil.ProxyRequest) {
			p.SetURL(target)
			if callOf(ctx).resent { // The client has marked the call as a repetition, which the leader must know too.
				p.Out.URL.Path += resentSuffix
			}
			p.Out.Header.Set(headerForwarded, forwardedOnce)
			if len(chain) > 0 {
				p.Out.Header.Set(headerChain, encodeChain(chain))
			}
			p.Out.Header.Set(headerOrigin, c.Origin)
			p.Out.Header.Del(headerProgress)
			if rt.movesFiles() {
				p.Out.Header.Set(headerProgress, progressForVoter)
			}
		},
		ModifyResponse: func(res *http.Response) error { return checkFiltered(res, c) },
		ErrorLog:       s.httpLog,
		ErrorHandler: func(_ http.ResponseWriter, r *http.Request, err error) {
			if cause := context.Cause(r.Context()); errors.Is(cause, errLeaderChanged) || errors.Is(cause, errForwardingStalled) {
				err = cause
			}
			s.writeError(w, r, forwardingError(err, address))
		},
	}
	proxy.ServeHTTP(w, r)
	return nil
}

// checkFiltered refuses to pass an answer on to a tenant, unless the leader says with redact.Header that it has removed
// what the tenant may not read. An error needs no header, because the leader refuses some calls before it sets that.
func checkFiltered(res *http.Response, c Caller) error {
	filtered := res.Header.Get(redact.Header) != ""
	res.Header.Del(redact.Header)
	if filtered || c.Tenant == "" || isOnlyAnError(res) {
		return nil
	}
	return fault.New(fault.CodeOldRelease, "the leader's release does not filter its answers for tenants, so the answer is withheld; the call may have taken effect")
}

// isOnlyAnError reports whether a response has no message. Streams and gRPC send their errors with the status 200, after
// all messages. Their first byte then has the flag of a final envelope, or the body is empty.
func isOnlyAnError(res *http.Response) bool {
	if res.StatusCode != http.StatusOK {
		return true
	}
	contentType := strings.ToLower(res.Header.Get("Content-Type"))
	if !strings.HasPrefix(contentType, "application/grpc") && !strings.HasPrefix(contentType, "application/connect+") {
		return false
	}
	body := bufio.NewReader(res.Body)
	res.Body = struct {
		io.Reader
		io.Closer
	}{body, res.Body}
	const connectEnd, grpcWebTrailers = 0x02, 0x80
	flags, err := body.Peek(1)
	return err == io.EOF || err == nil && flags[0]&(connectEnd|grpcWebTrailers) != 0
}

// leaderChangeGrace returns how long a forwarded call still waits for the former leader's answer after a change of
// leader. Most calls do not wait, because the client can repeat them at the new leader.
func (r *route) leaderChangeGrace() time.Duration {
	hardToRepeat := r.safety == dedupedByRequestID || r.safety == unrepeatable
	if hardToRepeat && r.class != classStream {
		return formerLeaderGrace
	}
	return 0
}

// redirectToLeader returns an error that tells the caller to call the leader at address. It replaces the usual remedy
// of CodeNoLeader, which is to wait for an election, because a leader exists.
func redirectToLeader(why, address string) error {
	e := fault.New(fault.CodeNoLeader, "%s: ask %s", why, address)
	e.Remedy = "send the call to the leader at " + address
	return e
}

// forwardingError converts a proxy's error to a code that tells the client whether the leader may have acted.
// CodeNoLeader means that the call was never sent, so a retry is always safe. CodeUnreachable means that the outcome is
// unknown.
func forwardingError(err error, address string) error {
	var bodyErr *connect.Error // from reading the request's body, for example because it is too long
	if errors.As(err, &bodyErr) {
		return bodyErr
	}
	if fault.Is(err, fault.CodeOldRelease) {
		return err
	}
	if wasNeverSent(err) {
		return fault.New(fault.CodeNoLeader, "the leader at %s cannot be reached: %w", address, err)
	}
	return fault.New(fault.CodeUnreachable, "the connection to the leader at %s was lost: %w", address, err)
}
