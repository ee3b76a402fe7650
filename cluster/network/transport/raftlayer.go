package transport

import (
	"context"
	"errors"
	"net"
	"slices"
	"time"

	"rpp-node/cluster/network/identity"
)

// RaftLayer is Raft's side of the port, in the shape of hashicorp/raft's StreamLayer but
// for who is dialled: Raft's messages do not name their receiver, so the certificate has to
// be that of the member that Raft means. Whoever else has come to its address would take its
// log, and vote in its name.
type RaftLayer struct {
	net.Listener
	dialer    *Dialer
	advertise net.Addr
	elsewhere func(identity.NodeID) []string
}

// NewRaftLayer takes Raft's connections from l and dials other voters with d. The
// address is the one that others reach this node by. elsewhere lists where a voter may be
// beside the address that Raft knows; it may be nil.
func NewRaftLayer(l *Listener, d *Dialer, advertise net.Addr, elsewhere func(identity.NodeID) []string) *RaftLayer {
	if elsewhere == nil {
		elsewhere = func(identity.NodeID) []string { return nil }
	}
	return &RaftLayer{l.Raft(), d, advertise, elsewhere}
}

// Addr is the address that others reach this node by.
func (r *RaftLayer) Addr() net.Addr { return r.advertise }

// Dial connects to the voter with an identifier, in hex, wherever it answers.
func (r *RaftLayer) Dial(id, address string, timeout time.Duration) (net.Conn, error) {
	node, err := identity.ParseNodeID(id)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	addresses := []string{address}
	for _, a := range r.elsewhere(node) {
		if !slices.Contains(addresses, a) {
			addresses = append(addresses, a)
		}
	}
	c, _, err := r.dialer.DialFirst(ctx, addresses, ProtocolRaft, func(got identity.Identity) error {
		return errors.Join(WantNode(node)(got), WantRole(identity.Voter)(got))
	})
	return c, err
}
