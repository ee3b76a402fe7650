package node

import (
	"context"
	"net"
	"sync/atomic"
)

// packetBytesMax is the largest write that passes a link that drops large packets.
const packetBytesMax = 1400

// limitPackets subjects a node's connections to h.dropsLarge.
func (h *host) limitPackets(c *Config) {
	dial, listen := c.Dial, c.Listen
	c.Dial = func(ctx context.Context, to string) (net.Conn, error) {
		conn, err := dial(ctx, to)
		if err != nil {
			return nil, err
		}
		return &lossyConn{Conn: conn, drops: &h.dropsLarge}, nil
	}
	c.Listen = func(address string) (net.Listener, error) {
		l, err := listen(address)
		return lossyListener{l, &h.dropsLarge}, err
	}
}

// lossyConn delivers nothing after a lost packet, because TCP would send that packet again and again.
type lossyConn struct {
	net.Conn
	drops *atomic.Bool
	stuck atomic.Bool
}

func (c *lossyConn) Write(b []byte) (int, error) {
	if c.drops.Load() && (c.stuck.Load() || len(b) > packetBytesMax) {
		c.stuck.Store(true)
		return len(b), nil
	}
	if c.stuck.Load() { // The lost bytes are gone, so the connection cannot recover.
		c.Close()
	}
	return c.Conn.Write(b)
}

type lossyListener struct {
	net.Listener
	drops *atomic.Bool
}

func (l lossyListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &lossyConn{Conn: c, drops: l.drops}, nil
}
