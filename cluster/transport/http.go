package transport

import (
	"context"
	"log/slog"
	"net"
	"net/http"

	"rpp-node/cluster/crash"
)

// NewServer serves a handler on Listener.HTTP; Serve it there. Handlers learn from
// PeerOf who calls. Bodies and streams have no deadline of the server's: handlers bound
// them.
func NewServer(h http.Handler, log *slog.Logger) *http.Server {
	return &http.Server{
		Handler:           h,
		ConnContext:       ConnContext,
		ReadHeaderTimeout: headerTimeout,
		IdleTimeout:       idleTimeout,
		MaxHeaderBytes:    maxHeaderBytes,
		ErrorLog:          crash.ServerLog(log, slog.LevelDebug),
		HTTP2: &http.HTTP2Config{
			MaxConcurrentStreams: streamsPerConn,
			MaxReadFrameSize:     frameBytes,
			SendPingTimeout:      pingAfter,
			PingTimeout:          pingTimeout,
			WriteByteTimeout:     writeByteTimeout,
		},
	}
}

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
		IdleConnTimeout:        idleTimeout,
		MaxResponseHeaderBytes: maxHeaderBytes,
		DisableCompression:     true,
		HTTP2: &http.HTTP2Config{
			MaxReadFrameSize: frameBytes,
			SendPingTimeout:  pingAfter,
			PingTimeout:      pingTimeout,
			WriteByteTimeout: writeByteTimeout,
		},
	}
}
