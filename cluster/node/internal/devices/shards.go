package devices

import (
	"context"
	"sync"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/api/proto/rpp/internalv1/internalv1connect"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/transport"
	"rpp-node/cluster/worker"
)

// Conduct serves a coordinator's stream, on which this node helps with a sharded proof.
func (dh *Host) Conduct(ctx context.Context, caller api.Caller, stream api.ShardStream) error {
	if dh.started().worker == nil {
		return fault.New(fault.CodeNoLease, "this node has no devices")
	}
	return dh.started().worker.ServePeer(ctx, caller.ID, stream)
}

// helpers connects to the workers that a grant names, and checks the identity of each.
type helpers struct{ dh *Host }

// OpenLink opens a stream from this coordinator to a helper.
func (h helpers) OpenLink(ctx context.Context, to *internalv1.Seat) (worker.Link, error) {
	if len(to.Node) != len(identity.NodeID{}) || to.Address == "" {
		return nil, fault.New(fault.CodeNoMember, "the worker of %s has no address", to.Device)
	}
	id := identity.NodeID(to.Node)
	client := h.dh.Peers.At(id.String(), to.Address, transport.WantNode(id))
	if err := client.Greet(ctx); err != nil {
		return nil, api.FromError(err)
	}
	open, cancel := context.WithCancel(h.dh.Tasks.Context())
	stream, err := client.Shards.Conduct(open)
	if err != nil {
		cancel()
		return nil, api.FromError(err)
	}
	return &link{stream: stream, cancel: cancel}, nil
}

// link is a coordinator's end of a stream to a helper.
type link struct {
	stream internalv1connect.ShardServiceConductClientStream
	cancel context.CancelFunc
	closed sync.Once
}

// Send sends a piece to the helper.
func (l *link) Send(m *internalv1.Piece) error { return l.stream.Send(m) }

// Receive returns the next piece from the helper. Its data is reused (see pieces.ReuseBuffers).
func (l *link) Receive() (*internalv1.Piece, error) {
	m, err := l.stream.Receive()
	if err != nil {
		return nil, api.FromError(err)
	}
	return m, nil
}

// linger is how long a helper has to read the end of a stream before the stream is reset.
const linger = time.Second

// Close closes the sending side immediately, and resets the stream after linger.
func (l *link) Close() {
	l.closed.Do(func() {
		time.AfterFunc(linger, func() {
			l.cancel()           // ends a Receive that is waiting
			_ = l.stream.Close() // releases the connection's flow-control window
		})
		_ = l.stream.CloseSend() // the reset ends it in any case
	})
}
