package api

import (
	"context"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"net/http"
	"net/http/httputil"
	"net/netip"
	"net/url"
	"strings"
	"time"

	"connectrpc.com/connect"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/identity"
)

// Headers of a call that a voter passes on. From anybody else they are refused, not
// ignored: whoever sends them tries something.
const (
	headerForwarded = "Rpp-Forwarded"    // always "1": a second hop is refused
	headerChain     = "Rpp-Caller-Chain" // base64 of DER certificates, leaf first
	headerOrigin    = "Rpp-Caller-Origin"
)

const forwardedOnce = "1"

// encodeChain writes the certificates that a caller showed. The root is the receiver's own.
func encodeChain(chain []*x509.Certificate) string {
	var der []byte
	for _, c := range chain {
		der = append(der, c.Raw...)
	}
	return base64.StdEncoding.EncodeToString(der)
}

// decodeChain reads what encodeChain wrote. It says nothing about who signed it.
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

// authenticateForwarded reads the caller that a voter has passed on. Certificates are no secret, so a
// voter can name whoever has ever called it: that is for people only, whose voters they
// chose. What nodes say of themselves (sessions, addresses, heads of audit logs) counts on
// their own connections alone, and they are sent to the leader as if they had asked a worker.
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

// parseOrigin keeps an address and nothing else.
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

// isForwarded says whether a request claims to be passed on.
func isForwarded(h http.Header) bool {
	return h.Values(headerForwarded) != nil || h.Values(headerChain) != nil || h.Values(headerOrigin) != nil
}

// forward passes a call on to the leader, streams and trailers as they come.
func (s *Server) forward(w *responseWriter, r *http.Request, rt *route, c Caller, address string) error {
	if s.Role != identity.Voter { // nobody would believe it
		return redirectToLeader("this node cannot forward calls", address)
	}
	var chain []*x509.Certificate
	if r.TLS != nil {
		chain = r.TLS.PeerCertificates
	}
	if len(chain) == 0 && rt.action != identity.Join {
		return fault.New(fault.CodeUnauthenticated, "the connection has no client certificate to forward")
	}
	var grace time.Duration
	hardToRepeat := rt.safety == dedupedByRequestID || rt.safety == unrepeatable
	if hardToRepeat && rt.class != classStream {
		grace = formerLeaderGrace
	}
	ctx, cancel := s.cancelOnLeaderChange(r.Context(), address, grace)
	defer cancel()
	r = r.WithContext(ctx)
	target := &url.URL{Scheme: "https", Host: address}
	proxy := httputil.ReverseProxy{
		Transport: s.Transport,
		Rewrite: func(p *httputil.ProxyRequest) {
			p.SetURL(target)
			if callOf(ctx).resent {
				p.Out.URL.Path += resentSuffix
			}
			p.Out.Header.Set(headerForwarded, forwardedOnce)
			if len(chain) > 0 {
				p.Out.Header.Set(headerChain, encodeChain(chain))
			}
			p.Out.Header.Set(headerOrigin, c.Origin)
		},
		ModifyResponse: func(res *http.Response) error { return s.filterForwarded(res, rt.action, c) },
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

// redirectToLeader sends a caller to the leader. There is one, so the usual remedy of the code, to wait
// for an election, would be wrong.
func redirectToLeader(why, address string) error {
	e := fault.New(fault.CodeNoLeader, "%s: ask %s", why, address)
	e.Remedy = "send the call to the leader at " + address
	return e
}

// errLeaderChanged ends the calls that were passed on to a leader when there is another one.
var errLeaderChanged = errors.New("another node is now the leader")

// cancelOnLeaderChange returns a context that ends a grace period after another node has replaced the leader at an address.
// A paused leader keeps its connections open, so a call would otherwise wait until its deadline.
func (s *Server) cancelOnLeaderChange(ctx context.Context, address string, grace time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	go func() {
		ticker := time.NewTicker(leaderCheckInterval)
		defer ticker.Stop()
		for {
			select {
			case <-ctx.Done():
				return
			case <-ticker.C:
			}
			current, local := s.Leader()
			movedElsewhere := current != "" && current != address
			if local || movedElsewhere {
				time.AfterFunc(grace, func() { cancel(errLeaderChanged) })
				return
			}
		}
	}()
	return ctx, func() { cancel(nil) }
}

// forwardingError says whether the leader may have acted: a client repeats a call that
// did not reach it, and thinks before it repeats another.
func forwardingError(err error, address string) error {
	var bodyErr *connect.Error // the body's
	if errors.As(err, &bodyErr) {
		return bodyErr
	}
	if wasNeverSent(err) {
		return fault.New(fault.CodeNoLeader, "the leader at %s cannot be reached: %w", address, err)
	}
	return fault.New(fault.CodeUnreachable, "the connection to the leader at %s was lost: %w", address, err)
}
