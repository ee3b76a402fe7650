package remote

import (
	"context"
	"fmt"
	"net"
	"sync"
	"time"

	"rpp-node/cluster/network/transport"
)

// silenceWarningDelay is how long a new connection may stay silent before the command says so.
const silenceWarningDelay = 2 * time.Second

var silenceNoted sync.Once

type dialFunc = func(ctx context.Context, address string) (net.Conn, error)

// Dial connects to a node for a command. A node that hangs, or a firewall that drops packets, causes no error for a
// long time, so Dial prints one line to standard error if the node does not answer soon.
func Dial(ctx context.Context, address string) (net.Conn, error) {
	return dialWatched(ctx, transport.TCP, address, func() {
		silenceNoted.Do(func() { note(fmt.Sprintf("%s has not answered for %s; still waiting", address, silenceWarningDelay)) })
	})
}

// dialWatched calls silent if the connection has neither received a byte nor ended within silenceWarningDelay.
func dialWatched(ctx context.Context, dial dialFunc, address string, silent func()) (net.Conn, error) {
	timer := time.AfterFunc(silenceWarningDelay, silent)
	c, err := dial(ctx, address)
	if err != nil {
		timer.Stop()
		return nil, err
	}
	return &watchedConn{Conn: c, stopWatching: sync.OnceValue(timer.Stop)}, nil
}

type watchedConn struct {
	net.Conn
	stopWatching func() bool
}

func (c *watchedConn) Read(b []byte) (int, error) {
	defer c.stopWatching()
	return c.Conn.Read(b)
}

func (c *watchedConn) Close() error {
	c.stopWatching()
	return c.Conn.Close()
}
