package devices

import (
	"context"
	"net"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/feed"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
	"rpp-node/cluster/worker"
)

// ServeLink serves a connection from another participant of a split proof.
func (dh *Host) ServeLink(ctx context.Context, c net.Conn, caller identity.Identity) {
	feed.ServeLink(ctx, transport.Tunnel(c), func(l *feed.Link) error {
		w := dh.started().worker
		if w == nil {
			return fault.New(fault.CodeNoLease, "this node has no devices")
		}
		return w.ServePeer(ctx, caller.ID, l)
	})
}

// participants connects to the workers that a grant names, and checks the identity of each.
type participants struct{ dh *Host }

// OpenLink implements worker.Peers.
func (p participants) OpenLink(ctx context.Context, to *internalv1.Seat) (worker.Link, error) {
	if len(to.Node) != len(identity.NodeID{}) || to.Address == "" {
		return nil, fault.New(fault.CodeNoMember, "the worker of %s has no address", to.Device)
	}
	l, err := feed.DialLink(ctx, p.dh.Dialer, to.Address, transport.WantNode(identity.NodeID(to.Node)))
	if err != nil {
		return nil, err
	}
	return l, nil
}
