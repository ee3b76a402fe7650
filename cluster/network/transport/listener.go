package transport

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"rpp-node/cluster/internal/base/share"
	"rpp-node/cluster/network/identity"
)

// Credentials holds the certificate to show, which may change between handshakes.
type Credentials interface {
	Certificate() *tls.Certificate
}

// Verifier decides who a peer is from the certificates that it showed, leaf first.
type Verifier interface {
	Client(chain []*x509.Certificate) (identity.Identity, error)
	// Returning is Client for a certificate that may have ended.
	Returning(chain []*x509.Certificate) (identity.Identity, error)
	Server(chain []*x509.Certificate) (identity.Identity, error)
}

// Config is what a Listener works with.
type Config struct {
	Credentials Credentials
	Verifier    Verifier
	Limits      Limits
	Now         func() time.Time
	Log         *slog.Logger
	// Relay lets nodes reach the voters through this one. Nil refuses them.
	Relay *Relay
	// Pressure lowers the limit on connections while it is high. It may be nil.
	Pressure *share.Pressure
}

// Listener shares one port between Raft, HTTP, feeds and links. Safe for concurrent use.
type Listener struct {
	base       net.Listener
	cfg        Config
	tls        *tls.Config
	raft, http *queue
	feeds      *queue
	feedRelays *queue
	links      *queue
	handshakes *handshakes
	refused    *handshakes // the connections that wait to be told their Refusal; they make way as handshakes do
	peers      *peers
	counts     counts
	lastLog    atomic.Int64 // nanoseconds since 1970 of the last refusal that was logged

	ctx    context.Context // ends with Close
	cancel context.CancelFunc
	done   sync.WaitGroup // the goroutines
}

// Listen serves the connections of base, which it owns from now on.
func Listen(base net.Listener, cfg Config) *Listener {
	cfg.Limits = cfg.Limits.orDefault()
	l := &Listener{
		base:       base,
		cfg:        cfg,
		raft:       newQueue(base.Addr()),
		http:       newQueue(base.Addr()),
		feeds:      newQueue(base.Addr()),
		feedRelays: newQueue(base.Addr()),
		links:      newQueue(base.Addr()),
		handshakes: newHandshakes(cfg.Limits.Handshakes, cfg.Limits.HandshakesPerHost),
		refused:    newHandshakes(refusedMax, refusedPerHostMax),
		peers:      newPeers(cfg.Limits),
	}
	l.peers.pressure = cfg.Pressure
	l.ctx, l.cancel = context.WithCancel(context.Background())
	l.tls = &tls.Config{
		MinVersion: tls.VersionTLS13,
		NextProtos: []string{ProtocolRaft, ProtocolHTTP2, ProtocolHTTP1, ProtocolFeed, ProtocolLink},
		// Asked for, not required: VerifyConnection knows what for.
		ClientAuth: tls.RequestClientCert,
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
			return cfg.Credentials.Certificate(), nil
		},
		SessionTicketsDisabled: true, // see doc.go
	}
	if keeper, ok := cfg.Credentials.(*identity.Keeper); ok {
		l.tls.GetCertificate = keeper.GetCertificate
	}
	if cfg.Relay != nil {
		l.tls.NextProtos = append(l.tls.NextProtos, ProtocolRelay, ProtocolFeedRelay)
	}
	l.done.Go(l.accept)
	return l
}

// Raft has the connections that negotiated ProtocolRaft: all are voters'.
func (l *Listener) Raft() net.Listener { return l.raft }

// HTTP has the connections that negotiated HTTP, as *tls.Conn. A client that offers no
// protocol (no ALPN) speaks HTTP/1.1.
func (l *Listener) HTTP() net.Listener { return l.http }

// Addr is the address of the port.
func (l *Listener) Addr() net.Addr { return l.base.Addr() }

// Disconnect closes the connections of the identities that have lost their access, and returns the number of those
// connections. refused must not block.
func (l *Listener) Disconnect(refused func(identity.Identity) bool) int {
	list := l.peers.matching(func(c *conn) bool { return c.identity.Role != identity.Anonymous && refused(c.identity) })
	for _, c := range list {
		c.Close()
	}
	return len(list)
}

// CloseEnded closes the connections whose peers' certificates have ended, and says how many
// there were: TLS has looked at them once, when the connection was opened.
func (l *Listener) CloseEnded() int {
	now := l.cfg.Now()
	list := l.peers.matching(func(c *conn) bool { return !c.brief && c.identity.Ended(now) })
	for _, c := range list {
		c.Close()
	}
	return len(list)
}

// Close stops listening, ends the handshakes under way and waits for them. Connections
// that were accepted are left to those who accepted them.
func (l *Listener) Close() error {
	err := l.base.Close()
	l.cancel()
	for _, c := range l.handshakes.close() {
		c.Close()
	}
	l.raft.Close()
	l.http.Close()
	l.feeds.Close()
	l.feedRelays.Close()
	l.links.Close()
	l.done.Wait()
	return err
}

func (l *Listener) accept() {
	pause := acceptPauseMin
	for {
		base, err := l.base.Accept()
		if err != nil {
			if l.ctx.Err() != nil || errors.Is(err, net.ErrClosed) {
				return
			}
			// Out of file descriptors, most likely: closing ones will help.
			l.cfg.Log.Warn("accept failed", "error", err, "again_in", pause)
			select {
			case <-l.ctx.Done():
				return
			case <-time.After(pause):
			}
			pause = min(2*pause, acceptPauseMax)
			continue
		}
		pause = acceptPauseMin
		if !l.take(base, "") {
			return
		}
	}
}

// take begins the handshake of a new connection, which may negotiate any protocol if only is empty.
// It reports false if the listener is closed.
func (l *Listener) take(base net.Conn, only string) bool {
	l.counts.accepted.Add(1)
	c := newConn(base, l.cfg.Now)
	c.only = only
	shed, ok := l.handshakes.add(c)
	if !ok {
		c.Close()
		return false
	}
	if shed != nil {
		l.counts.shed.Add(1)
		shed.Close()
	}
	l.done.Go(func() { l.serve(c) })
	return true
}

// serve takes one connection through its handshake and hands it over.
func (l *Listener) serve(c *conn) {
	ctx, cancel := context.WithTimeout(l.ctx, l.cfg.Limits.HandshakeTimeout)
	defer cancel()
	t := tls.Server(c, l.configFor(c))
	err := t.HandshakeContext(ctx)
	if !l.handshakes.remove(c) { // shed: it is closed already
		l.counts.refused.Add(1)
		return
	}
	if err == nil {
		err = l.handOver(ctx, c, t)
	}
	if err != nil {
		c.Close()
		l.noteRefusal(c, err)
	}
}

// handOver admits a connection after its handshake, and passes it to the owner of its protocol. After an error, the caller
// closes the connection.
func (l *Listener) handOver(ctx context.Context, c *conn, t *tls.Conn) error {
	protocol := t.ConnectionState().NegotiatedProtocol
	c.http2, c.link = protocol == ProtocolHTTP2, protocol == ProtocolLink
	c.relay = protocol == ProtocolRelay || protocol == ProtocolFeedRelay
	if c.link || protocol == ProtocolFeed {
		c.Conn = &readAhead{Conn: c.Conn} // before anybody else has it
	}
	if c.link || c.http2 && !c.brief {
		c.Conn = &wire{Conn: c.Conn} // before anybody else has it
	}
	switch refusal := l.admit(c); {
	case refusal != nil && isHTTP(protocol):
		l.explain(ctx, c, t, refusal)
		return nil
	case refusal != nil:
		return refusal
	}
	switch protocol {
	case ProtocolRelay:
		return l.relay(ctx, t)
	case ProtocolRaft:
		return l.raft.put(ctx, t)
	case ProtocolFeed:
		return l.feeds.put(ctx, t)
	case ProtocolFeedRelay:
		return l.feedRelays.put(ctx, t)
	case ProtocolLink:
		return l.links.put(ctx, t)
	}
	return l.http.put(ctx, t)
}

func isHTTP(protocol string) bool {
	return protocol == "" || protocol == ProtocolHTTP1 || protocol == ProtocolHTTP2
}

// configFor is the configuration of one connection's handshake.
func (l *Listener) configFor(c *conn) *tls.Config {
	cfg := l.tls.Clone()
	cfg.VerifyConnection = func(s tls.ConnectionState) (err error) {
		if c.only != "" && s.NegotiatedProtocol != c.only {
			return fmt.Errorf("this connection may only use the protocol %s", c.only)
		}
		c.identity, err = l.verify(s)
		c.brief = c.identity.Role == identity.Anonymous || c.identity.Ended(l.cfg.Now())
		return err
	}
	return cfg
}

func (l *Listener) verify(s tls.ConnectionState) (id identity.Identity, err error) {
	if len(s.PeerCertificates) > 0 {
		verify := l.cfg.Verifier.Returning // HTTP's handlers ask PeerOf, for whom it is nobody
		if !isHTTP(s.NegotiatedProtocol) {
			verify = l.cfg.Verifier.Client
		}
		if id, err = verify(s.PeerCertificates); err != nil {
			return identity.Identity{}, err
		}
	}
	if s.NegotiatedProtocol == ProtocolRaft {
		if err := identity.Allow(id, identity.RaftStream, ""); err != nil {
			return identity.Identity{}, err
		}
	}
	if s.NegotiatedProtocol == ProtocolRelay && !MayUseRelay(id.Role) {
		return identity.Identity{}, errors.New("only nodes, operators and auditors may use the relay")
	}
	if action, ok := actionOf(s.NegotiatedProtocol, id.Role); ok {
		// The handler checks the lease, which the handshake does not name.
		if err := identity.AllowHolder(id, action, true); err != nil {
			return identity.Identity{}, err
		}
	}
	return id, nil
}

func (l *Listener) admit(c *conn) *Refusal {
	c.onClose = func() { l.peers.release(c) } // before Disconnect can see it
	if refusal := l.peers.admit(c); refusal != nil {
		return refusal
	}
	if c.brief {
		c.expiry = time.AfterFunc(l.cfg.Limits.AnonymousLifetime, func() { c.Conn.Close() })
	}
	return nil
}

// noteRefusal counts a refused connection and logs why, but not as often as a flood would like.
func (l *Listener) noteRefusal(c *conn, err error) {
	l.counts.refused.Add(1)
	now := l.cfg.Now().UnixNano()
	last := l.lastLog.Load()
	if now-last < int64(refusalLogSpacing) || !l.lastLog.CompareAndSwap(last, now) {
		return
	}
	l.cfg.Log.Info("connection refused", "remote", c.RemoteAddr(), "tenant", c.identity.Tenant, "error", err, "refused_count", l.counts.refused.Load())
}
