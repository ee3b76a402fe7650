package transport

import (
	"context"
	"net"
	"net/http"
)

// HTTPClient makes calls over HTTP/2 to nodes as wanted. Connections are shared by all
// calls to an address, and a dead one is found out by pings; a call's own deadline is its
// context's. CloseIdleConnections ends what it keeps.
func (d *Dialer) HTTPClient(want Want) *http.Client {
	return &http.Client{
		Transport: &generations{
			credentials: d.cfg.Credentials, now: d.cfg.Now,
			make: func(g *generation) *http.Transport { return d.httpTransport(g, want) },
		},
		// A node redirects nobody to another: its answer would be believed under the
		// wrong name.
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
}

// httpTransport is that of a generation of connections.
func (d *Dialer) httpTransport(g *generation, want Want) *http.Transport {
	var protocols http.Protocols
	protocols.SetHTTP2(true)
	return &http.Transport{
		DialTLSContext: func(ctx context.Context, _, address string) (net.Conn, error) {
			t, err := d.dial(ctx, address, ProtocolHTTP2, want)
			if err != nil {
				return nil, err
			}
			g.opened(d.cfg.Now(), endOf(t))
			return t, nil
		},
		Protocols:              &protocols,
		MaxIdleConnsPerHost:    idleConnsPerHost,
		MaxConnsPerHost:        d.cfg.ConnectionsPerHost,
		IdleConnTimeout:        idleTimeout,
		MaxResponseHeaderBytes: maxHeaderBytes,
		DisableCompression:     true,
		HTTP2: &http.HTTP2Config{
			MaxReadFrameSize:          frameBytes,
			MaxReceiveBufferPerStream: nodeWindows.streamBytes, // the window of the connection is 1 GiB
			SendPingTimeout:           pingAfter,
			PingTimeout:               pingTimeout,
			WriteByteTimeout:          writeByteTimeout,
		},
	}
}
