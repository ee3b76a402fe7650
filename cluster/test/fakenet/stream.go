package fakenet

import (
	"net"
	"time"
)

// RaftStream is one node's end for the library's own network transport, which adds pipelines and deadlines. It
// implements the Stream of package raft.
type RaftStream struct{ t *RaftTransport }

// Stream connects an address, as Transport does.
func (n *Raft) Stream(address string) RaftStream { return RaftStream{n.Transport(address)} }

// Accept waits for a connection.
func (s RaftStream) Accept() (net.Conn, error) {
	select {
	case c := <-s.t.streams:
		return c, nil
	case <-s.t.closed:
		return nil, net.ErrClosed
	}
}

// Dial connects to an address.
func (s RaftStream) Dial(_, address string, timeout time.Duration) (net.Conn, error) {
	return s.t.net.dial(s.t, address, timeout)
}

// Addr is where others reach this end.
func (s RaftStream) Addr() net.Addr { return addr(s.t.address) }

// Close ends Accept.
func (s RaftStream) Close() error { return s.t.Close() }
