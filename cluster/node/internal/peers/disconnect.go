package peers

import (
	"context"
	"maps"
	"slices"

	"rpp-node/cluster/fsm"
	"rpp-node/cluster/identity"
)

// CloseRevoked ends the connections of nodes and people that were removed: on those that stood
// nobody has asked since. It does so again and again, for those in a handshake meanwhile.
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
	for _, id := range pl.Listener.Connected(identity.Worker) {
		if !pl.View.OnRoster(id) {
			removed = append(removed, fsm.NodeID(id))
		}
	}
	for _, id := range removed {
		if count := pl.Listener.Disconnect(identity.NodeID(id)); count > 0 {
			pl.Self.Log.Info("connections of a removed node closed", "id", id, "count", count)
		}
		pl.forget(id)
	}
}

// CloseExpired ends connections when a certificate does that one of the two sides has shown.
// Who has renewed it has moved on to others.
func (pl *Pool) CloseExpired(ctx context.Context) {
	for {
		if count := pl.Listener.CloseEnded() + pl.Dialer.CloseEnded(pl.Self.Now()); count > 0 {
			pl.Self.Log.Info("connections closed whose certificates have ended", "count", count)
		}
		select {
		case <-ctx.Done():
			return
		case <-pl.Tasks.Next(endedPause):
		}
	}
}
