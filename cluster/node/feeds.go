package node

import (
	"context"
	"net"

	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
)

// accepting returns a loop that passes each connection of a listener to serve, in a goroutine of its own.
func (n *Node) accepting(l net.Listener, serve func(context.Context, net.Conn, identity.Identity)) func(context.Context) {
	return func(ctx context.Context) {
		defer context.AfterFunc(ctx, func() { l.Close() })()
		for {
			c, err := l.Accept()
			if err != nil {
				return // the only error is that the listener is closed
			}
			if !n.tasks.Go(func(ctx context.Context) { serve(ctx, c, transport.IdentityOf(c)) }) {
				transport.Tunnel(c).Close()
			}
		}
	}
}
