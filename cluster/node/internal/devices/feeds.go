package devices

import (
	"context"
	"net"

	"rpp-node/cluster/internal/feed"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
)

// Feed serves a connection on which a caller sends attached traces. A node without devices closes it.
func (dh *Host) Feed(ctx context.Context, c net.Conn, caller identity.Identity) {
	if c = transport.Tunnel(c); dh.started().worker == nil {
		c.Close()
		return
	}
	dh.started().worker.Feed(ctx, caller.ID, c)
}

// offers lets callers reach this node's worker through the voters.
func (dh *Host) offers() *feed.Offers {
	return feed.NewOffers(dh.Dialer, dh.View.VoterAddresses, dh.Listener.AcceptFeed)
}
