package peers

import (
	"context"

	"rpp-node/cluster/internal/membership/trust"
	"rpp-node/cluster/network/identity"
)

// closeRevoked closes the connections of removed nodes and users, whose certificates were checked only at the
// handshake. It must be called repeatedly, to catch connections whose handshake was in progress.
func (pl *Pool) closeRevoked() {
	refused := func(id identity.Identity) bool { return pl.View.Decide(id) != trust.Admitted }
	if count := pl.Listener.Disconnect(refused); count > 0 {
		pl.Self.Log.Info("closed the connections of removed members", "count", count)
	}
	pl.forgetRemoved()
}

// WatchRemovals calls closeRevoked until ctx is done. It has its own loop, so that it never
// waits for a Raft commit.
func (pl *Pool) WatchRemovals(ctx context.Context) {
	for {
		pl.closeRevoked()
		select {
		case <-ctx.Done():
			return
		case <-pl.Tasks.Next(removalsPause):
		}
	}
}

// CloseExpired closes each connection when the certificate of either side expires, until ctx is done. A peer that
// has renewed its certificate already uses new connections.
func (pl *Pool) CloseExpired(ctx context.Context) {
	for {
		if count := pl.Listener.CloseEnded() + pl.Dialer.CloseEnded(pl.Self.Now()); count > 0 {
			pl.Self.Log.Info("closed connections with expired certificates", "count", count)
		}
		select {
		case <-ctx.Done():
			return
		case <-pl.Tasks.Next(endedPause):
		}
	}
}
