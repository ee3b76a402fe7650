package harness

import (
	"context"
	"net"
	"sync"

	"rpp-node/cluster/network/transport"
)

// network carries what the nodes say to each other, and can cut one off: nothing that is sent
// to it or by it arrives any more, and nobody is told.
type network struct {
	mu    sync.Mutex
	links map[*link]struct{} // guarded by mu
	alone string             // node that is cut off; guarded by mu
	where string             // its address; guarded by mu
	heals chan struct{}      // closed when it is not cut off any more; guarded by mu
}

// link is a connection between two nodes.
type link struct {
	net.Conn
	network  *network
	from, to string // a node, and an address
}

// dial connects a node to an address, once neither is cut off.
func (n *network) dial(ctx context.Context, from, to string) (net.Conn, error) {
	for {
		n.mu.Lock()
		cut, heals := n.cuts(from, to), n.heals
		n.mu.Unlock()
		if !cut {
			break
		}
		select {
		case <-heals:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	c, err := transport.TCP(ctx, to)
	if err != nil {
		return nil, err
	}
	l := &link{Conn: c, network: n, from: from, to: to}
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.links == nil {
		n.links = map[*link]struct{}{}
	}
	n.links[l] = struct{}{}
	return l, nil
}

func (n *network) cuts(from, to string) bool {
	return n.alone != "" && (from == n.alone || to == n.where)
}

// cut cuts off a node.
func (n *network) cut(name, address string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.alone, n.where, n.heals = name, address, make(chan struct{})
}

// heal lets it come back. Connections from which something has been lost end.
func (n *network) heal() {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.alone == "" {
		return
	}
	for l := range n.links {
		if n.cuts(l.from, l.to) {
			l.Conn.Close()
		}
	}
	n.alone, n.where = "", ""
	close(n.heals)
}

func (l *link) cut() bool {
	l.network.mu.Lock()
	defer l.network.mu.Unlock()
	return l.network.cuts(l.from, l.to)
}

// Read loses what arrives while the link is cut.
func (l *link) Read(b []byte) (int, error) {
	for {
		if n, err := l.Conn.Read(b); err != nil || !l.cut() {
			return n, err
		}
	}
}

// Write loses what is sent meanwhile.
func (l *link) Write(b []byte) (int, error) {
	if l.cut() {
		return len(b), nil
	}
	return l.Conn.Write(b)
}

// Close ends the connection.
func (l *link) Close() error {
	l.network.mu.Lock()
	delete(l.network.links, l)
	l.network.mu.Unlock()
	return l.Conn.Close()
}
