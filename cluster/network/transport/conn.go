package transport

import (
	"container/list"
	"context"
	"crypto/tls"
	"net"
	"sync"
	"time"

	"rpp-node/cluster/network/identity"
)

// conn is what lies below a server's TLS: net/http wants to see *tls.Conn itself.
type conn struct {
	net.Conn
	host     string
	only     string // the only protocol that it may negotiate; empty for any
	now      func() time.Time
	identity identity.Identity // written by the handshake's goroutine before anybody else has it
	brief    bool              // as identity: without a certificate that counts, for one call
	http2    bool              // as identity
	link     bool              // as identity: it has negotiated ProtocolLink
	relay    bool              // as identity: it has negotiated ProtocolRelay or ProtocolFeedRelay
	windows  windows           // set when it is admitted
	refusal  *Refusal          // set instead if it is open only to be told that

	inAll, inHost *list.Element // under handshakes.mu

	closing sync.Once
	onClose func()      // set before the connection is handed over
	expiry  *time.Timer // of a brief or a refused one; set as onClose is
}

func newConn(base net.Conn, now func() time.Time) *conn {
	host, _, err := net.SplitHostPort(base.RemoteAddr().String())
	if err != nil { // not an IP network
		host = base.RemoteAddr().String()
	}
	return &conn{Conn: base, host: host, now: now}
}

func (c *conn) Close() error {
	c.closing.Do(func() {
		if c.expiry != nil {
			c.expiry.Stop()
		}
		if c.onClose != nil {
			c.onClose()
		}
	})
	return c.Conn.Close()
}

type peerKey struct{}

// calling is who opened the connection that a call came on.
type calling struct {
	identity.Identity
	now     func() time.Time
	windows windows
	refusal *Refusal
}

// ConnContext is for http.Server: it makes PeerOf work in handlers.
func ConnContext(ctx context.Context, c net.Conn) context.Context {
	if t, ok := c.(*tls.Conn); ok {
		if below, ok := t.NetConn().(*conn); ok {
			return context.WithValue(ctx, peerKey{}, calling{below.identity, below.now, below.windows, below.refusal})
		}
	}
	return ctx
}

// PeerOf says who is calling. A caller that was not verified, on whatever port, is
// Anonymous, and so is one whose certificate has ended, be it while the connection stood.
func PeerOf(ctx context.Context) identity.Identity {
	c, _ := ctx.Value(peerKey{}).(calling)
	if c.now != nil && c.Ended(c.now()) {
		return identity.Identity{}
	}
	return c.Identity
}

// HolderOf is PeerOf for who asks Identity.Ended itself: whose certificate has ended may
// have it renewed.
func HolderOf(ctx context.Context) identity.Identity {
	c, _ := ctx.Value(peerKey{}).(calling)
	return c.Identity
}

// HasLargeFrames reports whether a call's connection is one of the few on which a handler may write large frames.
func HasLargeFrames(ctx context.Context) bool {
	c, _ := ctx.Value(peerKey{}).(calling)
	return c.windows.frameBytes == frameBytes
}
