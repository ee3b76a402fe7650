package peers

import (
	"context"
	"maps"
	"slices"

	"rpp-node/cluster/fsm"
	"rpp-node/cluster/identity"
)

// CloseRevoked closes the connections of removed nodes and users, whose certificates were checked only at the
// handshake. It must be called repeatedly, to catch connections whose handshake was in progress.
func (pl *Pool) CloseRevoked() {
	var removed []fsm.NodeID
	if pl.Machine != nil {
		pl.Machine.View(func(s *fsm.State) {
			for _, r := range s.Revocations() {
				removed = append(removed, r.ID)
			}
		})
	} else if t := pl.View.Told(); t != nil {
		removed = slices.Collect(maps.Keys(t.Revoked))
	}
	anyRevoked := len(removed) > 0
	for _, id := range pl.Listener.Connected(identity.Worker) {
		if !pl.View.OnRoster(id) {
			removed = append(removed, fsm.NodeID(id))
		}
	}
	for _, id := range removed {
		if count := pl.Listener.Disconnect(identity.NodeID(id)); count > 0 {
			pl.Self.Log.Info("closed the connections of a removed node", "id", id, "count", count)
		}
		pl.forget(id)
	}
	if anyRevoked {
		pl.closeUnderRemovedIssuers()
	}
}

// closeUnderRemovedIssuers closes the connections whose certificates were made with the issuer of a removed voter,
// unless they belong to members. CloseRevoked has already closed those of workers that are not members.
func (pl *Pool) closeUnderRemovedIssuers() {
	unknown := func(id identity.Identity) bool { return id.Role != identity.Worker && !pl.View.IsMember(id) }
	if count := pl.Listener.VerifyAgain(unknown); count > 0 {
		pl.Self.Log.Info("closed connections whose certificates are no longer accepted", "count", count)
	}
}

// WatchRemovals calls CloseRevoked on a voter until ctx is done. It has its own loop, so that it never
// waits for a Raft commit.
func (pl *Pool) WatchRemovals(ctx context.Context) {
	for {
		pl.CloseRevoked()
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
