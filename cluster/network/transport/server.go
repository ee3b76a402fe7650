package transport

import (
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"sync"

	"rpp-node/cluster/process/crash"
)

// Server serves HTTP on Listener.HTTP. It consists of one http.Server for each size of windows, because
// net/http cannot choose them for a connection.
type Server struct {
	byWindows map[windows]*http.Server
}

// NewServer returns a server for a handler, which learns from PeerOf who calls. The server sets no deadline
// for bodies and streams, so the handler must bound them. Requests on connections beyond a limit go to refuse instead.
func NewServer(h http.Handler, refuse RefusalHandler, log *slog.Logger) *Server {
	s := &Server{byWindows: map[windows]*http.Server{}}
	for _, w := range []windows{smallWindows, userWindows, workerWindows, nodeWindows} {
		s.byWindows[w] = &http.Server{
			Handler:           withRefusals(h, refuse),
			ConnContext:       ConnContext,
			ReadHeaderTimeout: headerTimeout,
			IdleTimeout:       serverIdleTimeout,
			MaxHeaderBytes:    maxHeaderBytes,
			ErrorLog:          crash.ServerLog(log, slog.LevelDebug),
			HTTP2: &http.HTTP2Config{
				MaxConcurrentStreams:          streamsPerConn,
				MaxReadFrameSize:              w.frameBytes,
				MaxReceiveBufferPerStream:     w.streamBytes,
				MaxReceiveBufferPerConnection: w.connectionBytes,
				SendPingTimeout:               pingAfter,
				PingTimeout:                   pingTimeout,
				WriteByteTimeout:              writeByteTimeout,
			},
		}
	}
	return s
}

// Serve is like http.Server.Serve. Its error wraps http.ErrServerClosed after Shutdown or Close.
func (s *Server) Serve(l net.Listener) error {
	queues := map[windows]*queue{}
	for w := range s.byWindows {
		queues[w] = newQueue(l.Addr())
	}
	var accepting sync.WaitGroup
	defer accepting.Wait()
	accepting.Go(func() { distribute(l, queues) })
	return s.each(func(w windows, server *http.Server) error {
		defer l.Close()
		return server.Serve(queues[w])
	})
}

// distribute passes each connection to the queue for its windows, and closes the queues when the listener has ended.
func distribute(l net.Listener, queues map[windows]*queue) {
	for c, err := l.Accept(); err == nil; c, err = l.Accept() {
		if queues[windowsOf(c)].put(context.Background(), c) != nil {
			Tunnel(c).Close()
		}
	}
	for _, q := range queues {
		q.Close()
	}
}

// windowsOf returns the windows that the Listener has given a connection.
func windowsOf(c net.Conn) windows {
	if t, ok := c.(*tls.Conn); ok {
		if below, ok := t.NetConn().(*conn); ok {
			return below.windows
		}
	}
	return smallWindows
}

// Shutdown is like http.Server.Shutdown.
func (s *Server) Shutdown(ctx context.Context) error {
	return s.each(func(_ windows, server *http.Server) error { return server.Shutdown(ctx) })
}

// Close is like http.Server.Close.
func (s *Server) Close() error {
	return s.each(func(_ windows, server *http.Server) error { return server.Close() })
}

// each calls a function for all servers at the same time, and waits for the results.
func (s *Server) each(do func(windows, *http.Server) error) (err error) {
	results := make(chan error)
	for w, server := range s.byWindows {
		go func() { results <- do(w, server) }()
	}
	for range s.byWindows {
		err = errors.Join(err, <-results)
	}
	return err
}
