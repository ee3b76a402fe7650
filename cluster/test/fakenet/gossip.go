package fakenet

import (
	"bytes"
	"fmt"
	"net"
	"time"

	"github.com/hashicorp/memberlist"
)

const queueCount = 256

// Gossip carries packets and streams between memberlist transports.
type Gossip struct {
	*network[*GossipTransport]
	count int                                  // guarded by mu
	tap   func(from, to string, packet []byte) // guarded by mu
}

// NewGossip returns a network without delay or loss.
func NewGossip(seed uint64) *Gossip { return &Gossip{network: newNetwork[*GossipTransport](seed)} }

// Transport makes a transport with an address of its own.
func (n *Gossip) Transport() *GossipTransport {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.count++
	return n.add(net.IPv4(10, 0, byte(n.count>>8), byte(n.count)))
}

// Again makes a transport that takes the place of another, such as one that was killed.
func (n *Gossip) Again(t *GossipTransport) *GossipTransport {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.add(t.ip)
}

const port = 7946

func (n *Gossip) add(ip net.IP) *GossipTransport {
	t := &GossipTransport{
		net: n, ip: ip, endpoint: newEndpoint(fmt.Sprintf("%v:%d", ip, port)),
		packets: make(chan *memberlist.Packet, queueCount),
	}
	n.nodes[t.address] = t
	return t
}

// Tap shows every packet that is sent.
func (n *Gossip) Tap(f func(from, to string, packet []byte)) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.tap = f
}

// GossipTransport is one node's end: a memberlist.Transport.
type GossipTransport struct {
	endpoint
	net     *Gossip
	ip      net.IP
	packets chan *memberlist.Packet
}

var _ memberlist.Transport = (*GossipTransport)(nil)

type addr string

func (a addr) Network() string { return "fakenet" }
func (a addr) String() string  { return string(a) }

// Address is where others reach it.
func (t *GossipTransport) Address() string { return t.address }

// FinalAdvertiseAddr implements memberlist.Transport.
func (t *GossipTransport) FinalAdvertiseAddr(string, int) (net.IP, int, error) {
	return t.ip, port, nil
}

// WriteTo implements memberlist.Transport.
func (t *GossipTransport) WriteTo(b []byte, to string) (time.Time, error) {
	t.net.mu.Lock()
	tap := t.net.tap
	t.net.mu.Unlock()
	if tap != nil {
		tap(t.address, to, b)
	}
	now := time.Now()
	peer, delay := t.net.route(t, to, true)
	if peer == nil {
		return now, nil
	}
	p := &memberlist.Packet{Buf: bytes.Clone(b), From: addr(t.address)}
	if delay == 0 {
		peer.deliver(p)
	} else {
		time.AfterFunc(delay, func() { peer.deliver(p) })
	}
	return now, nil
}

func (t *GossipTransport) deliver(p *memberlist.Packet) {
	p.Timestamp = time.Now()
	select {
	case t.packets <- p:
	default: // as a socket's buffer
	}
}

// PacketCh implements memberlist.Transport.
func (t *GossipTransport) PacketCh() <-chan *memberlist.Packet { return t.packets }

// StreamCh implements memberlist.Transport.
func (t *GossipTransport) StreamCh() <-chan net.Conn { return t.streams }

// DialTimeout implements memberlist.Transport.
func (t *GossipTransport) DialTimeout(to string, timeout time.Duration) (net.Conn, error) {
	return t.net.dial(t, to, timeout)
}

// Shutdown implements memberlist.Transport.
func (t *GossipTransport) Shutdown() error {
	t.net.mu.Lock()
	defer t.net.mu.Unlock()
	t.dead = true
	return nil
}
