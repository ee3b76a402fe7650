package transport

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"slices"
	"strings"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
)

// Want says why an identity is not the one that was to answer; nil means any node will do.
type Want func(identity.Identity) error

// WantNode wants one node.
func WantNode(id identity.NodeID) Want {
	return func(got identity.Identity) error {
		if got.ID != id {
			return fault.New(fault.CodeUnreachable, "connected to node %s, but expected node %s", got.ID.Short(), id.Short())
		}
		return nil
	}
}

// ErrRole says that a node of another role answered.
var ErrRole = errors.New("the node at this address has the wrong role")

// WantRole wants a node of one of the roles.
func WantRole(roles ...identity.Role) Want {
	var names []string
	for _, r := range roles {
		names = append(names, r.String())
	}
	return func(got identity.Identity) error {
		if !slices.Contains(roles, got.Role) {
			return fault.New(fault.CodeUnreachable, "%w: it is a %s, but must be a %s", ErrRole, got.Role, strings.Join(names, " or a "))
		}
		return nil
	}
}

// DialerConfig is what a Dialer works with.
type DialerConfig struct {
	// TokenRoot is the digest of the root that a joining member needs the server to present. It is zero for members.
	TokenRoot [32]byte

	// Base connects below TLS.
	Base func(ctx context.Context, address string) (net.Conn, error)
	// Credentials is nil for a client that has no certificate yet: it can join.
	Credentials Credentials
	Verifier    Verifier
	// Now is the clock that certificates are judged by while connections stand; nil is the
	// machine's.
	Now func() time.Time
	// Relays are addresses at which some voter answers, such as a load balancer's. A voter that
	// cannot be dialled directly is reached through them.
	Relays []string
	// ConnectionsPerHost bounds the connections of an HTTP client to one address that can take another call. Zero is no limit.
	ConnectionsPerHost int
}

// Dialer connects to the ports of other nodes. Safe for concurrent use.
type Dialer struct {
	cfg  DialerConfig
	open dialed
}

// NewDialer dials by cfg.
func NewDialer(cfg DialerConfig) *Dialer {
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	return &Dialer{cfg: cfg}
}

// Dial connects to a node for a protocol and returns, after the handshake, a *tls.Conn.
// That the node takes our certificate shows with the first read: its refusal comes after the
// handshake is over for us.
func (d *Dialer) Dial(ctx context.Context, address, protocol string, want Want) (net.Conn, error) {
	t, err := d.dial(ctx, address, protocol, want)
	if err != nil {
		return nil, err // not a nil *tls.Conn in an interface
	}
	return t, nil
}

func (d *Dialer) dial(ctx context.Context, address, protocol string, want Want) (*tls.Conn, error) {
	if len(d.cfg.Relays) > 0 && !slices.Contains(d.cfg.Relays, address) {
		return d.dialRelayed(ctx, address, protocol, want)
	}
	return d.dialOver(ctx, d.cfg.Base, address, protocol, want)
}

// dialOver runs the handshake over a connection that connect opens.
func (d *Dialer) dialOver(ctx context.Context, connect func(context.Context, string) (net.Conn, error), address, protocol string, want Want) (*tls.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	base, err := connect(ctx, address)
	if err != nil {
		return nil, fault.New(fault.CodeUnreachable, "%s: %w", address, err)
	}
	tracked := &outgoing{Conn: base, of: &d.open}
	base = tracked
	if protocol == ProtocolLink {
		base = &readAhead{Conn: base}
	}
	if protocol == ProtocolHTTP2 || protocol == ProtocolFeed || protocol == ProtocolFeedRelay || protocol == ProtocolLink {
		base = &wire{Conn: base}
	}
	t := tls.Client(base, d.config(protocol, want))
	if err := t.HandshakeContext(ctx); err != nil {
		base.Close()
		var known *fault.Error
		if errors.As(err, &known) {
			return nil, err
		}
		return nil, fault.New(fault.CodeUnreachable, "%s: %w", address, err)
	}
	d.open.add(tracked, endOf(t))
	return t, nil
}

// endOf is when the certificate that the other side showed ends.
func endOf(t *tls.Conn) time.Time { return t.ConnectionState().PeerCertificates[0].NotAfter }

func (d *Dialer) config(protocol string, want Want) *tls.Config {
	cfg := &tls.Config{
		MinVersion: tls.VersionTLS13,
		NextProtos: []string{protocol},
		// It stands for the check of DNS names only: VerifyConnection checks the chain
		// against the cluster's roots, and the URI name.
		InsecureSkipVerify: true,
		VerifyConnection: func(s tls.ConnectionState) error {
			if s.NegotiatedProtocol != protocol {
				return fault.New(fault.CodeUnreachable, "the node does not support the protocol %s", protocol)
			}
			id, err := d.cfg.Verifier.Server(s.PeerCertificates)
			if err != nil {
				return err
			}
			if want != nil {
				return want(id)
			}
			return nil
		},
	}
	if d.cfg.TokenRoot != [32]byte{} {
		cfg.NextProtos = append(cfg.NextProtos, identity.RootProtocol(d.cfg.TokenRoot))
	}
	if d.cfg.Credentials != nil {
		cfg.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
			return d.cfg.Credentials.Certificate(), nil
		}
	}
	return cfg
}

// TCP is the Base of a Dialer outside tests.
func TCP(ctx context.Context, address string) (net.Conn, error) {
	d := net.Dialer{KeepAlive: 15 * time.Second}
	return d.DialContext(ctx, "tcp", address)
}
