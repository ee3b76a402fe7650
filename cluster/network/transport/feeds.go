package transport

import (
	"context"
	"crypto/tls"
	"net"

	"rpp-node/cluster/network/identity"
)

// Feeds has the connections that negotiated ProtocolFeed.
func (l *Listener) Feeds() net.Listener { return l.feeds }

// FeedRelays has the connections that negotiated ProtocolFeedRelay. Only a listener with a Relay
// offers that protocol.
func (l *Listener) FeedRelays() net.Listener { return l.feedRelays }

// Links has the connections that negotiated ProtocolLink. All are nodes'.
func (l *Listener) Links() net.Listener { return l.links }

// actionOf returns the right that a caller needs for a feed or a link. It reports false for any other protocol.
func actionOf(protocol string, caller identity.Role) (identity.Action, bool) {
	switch {
	case protocol == ProtocolLink:
		return identity.LinkOpen, true
	case protocol == ProtocolFeedRelay && caller.Node():
		return identity.FeedOffer, true
	}
	return identity.FeedSend, protocol == ProtocolFeed || protocol == ProtocolFeedRelay
}

// AcceptFeed serves a connection that this node opened to a relay as if a caller had opened it to
// the port, with the same checks and limits. The caller can only negotiate ProtocolFeed on it.
func (l *Listener) AcceptFeed(relayed net.Conn) { l.take(Tunnel(relayed), ProtocolFeed) }

// IdentityOf returns the identity that opened a connection from Feeds, FeedRelays or Links. It is
// Anonymous for a connection that no Listener has verified.
func IdentityOf(c net.Conn) identity.Identity {
	return PeerOf(ConnContext(context.Background(), c))
}

// Tunnel returns c with a Close that never blocks, because it sends no TLS alert.
func Tunnel(c net.Conn) net.Conn {
	if t, ok := c.(*tls.Conn); ok {
		return tunnel{t}
	}
	return c
}

// DialInside is Dial for the node at the other end of a relayed connection. The relay sees only
// the ciphertext. The address names the relay in errors. After an error, relayed is closed.
func (d *Dialer) DialInside(ctx context.Context, relayed net.Conn, address, protocol string, want Want) (net.Conn, error) {
	t, err := d.dialOver(ctx, func(context.Context, string) (net.Conn, error) { return Tunnel(relayed), nil }, address, protocol, want)
	if err != nil {
		return nil, err
	}
	return t, nil
}
