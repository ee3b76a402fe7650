package raft

import (
	"io"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	hraft "github.com/hashicorp/raft"
)

// layer makes a Stream what the library's network transport wants. It also owns the
// connections: the transport leaves those in its pool open when it closes, and its handlers
// wait for the peer to hang up.
type layer struct {
	stream  Stream
	address staticAddr    // the advertised one, which peers compare with the configuration's
	timeout time.Duration // Config.RPCTimeout

	mu       sync.Mutex
	conns    map[*conn]struct{} // nil after Close
	handlers sync.WaitGroup     // accepted connections that the transport has not closed
}

type staticAddr string

func (a staticAddr) Network() string { return "tcp" }
func (a staticAddr) String() string  { return string(a) }

func newLayer(s Stream, address string, timeout time.Duration) *layer {
	return &layer{stream: s, address: staticAddr(address), timeout: timeout, conns: map[*conn]struct{}{}}
}

func (l *layer) Addr() net.Addr { return l.address }

// Accept waits for a connection. Above the limit the newest is refused: an authenticated
// peer that opens so many is broken.
func (l *layer) Accept() (net.Conn, error) {
	for {
		c, err := l.stream.Accept()
		if err != nil {
			return nil, err
		}
		if t := l.track(&conn{Conn: c, layer: l, accepted: true}); t != nil {
			return t, nil
		}
	}
}

func (l *layer) Dial(target hraft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	id, address, _ := strings.Cut(string(target), targetSeparator)
	c, err := l.stream.Dial(id, address, timeout)
	if err != nil {
		return nil, err
	}
	if t := l.track(&conn{Conn: c, layer: l, peer: id}); t != nil {
		return t, nil
	}
	return nil, net.ErrClosed
}

// track takes a connection in, or closes it and returns nil.
func (l *layer) track(c *conn) net.Conn {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.conns == nil || c.accepted && len(l.conns) >= ConnCountMax {
		_ = c.Conn.Close()
		return nil
	}
	l.conns[c] = struct{}{}
	if c.accepted {
		l.handlers.Add(1)
	}
	return c
}

// Close ends Accept and every connection.
func (l *layer) Close() error {
	err := l.stream.Close()
	l.mu.Lock()
	conns := l.conns
	l.conns = nil
	l.mu.Unlock()
	for c := range conns {
		_ = c.Conn.Close()
	}
	return err
}

// conn is a connection that the layer knows of until its user closes it.
type conn struct {
	net.Conn
	layer    *layer
	accepted bool
	peer     string // the member that was dialled
	once     sync.Once
	// requestBegan is when an accepted connection got the first byte of the request that it has not answered yet.
	requestBegan atomic.Pointer[time.Time]
}

func (c *conn) Close() error {
	err := c.Conn.Close()
	c.once.Do(func() {
		c.layer.mu.Lock()
		delete(c.layer.conns, c)
		c.layer.mu.Unlock()
		if c.accepted {
			c.layer.handlers.Done()
		}
	})
	return err
}

// addressed is the library's network transport, but that each message goes to the member that
// it is for. The library dials an address, and keeps connections by it; what it takes for the
// address is the member's id too, which layer.Dial hands on.
type addressed struct {
	*hraft.NetworkTransport
	resolve func(id string) (string, error) // may be nil
}

// targetSeparator stands between an id, which is hex, and an address.
const targetSeparator = "@"

func (a addressed) target(id hraft.ServerID, to hraft.ServerAddress) hraft.ServerAddress {
	if a.resolve != nil {
		if address, err := a.resolve(string(id)); err == nil {
			to = hraft.ServerAddress(address)
		}
	}
	return hraft.ServerAddress(id) + targetSeparator + to
}

func (a addressed) AppendEntriesPipeline(id hraft.ServerID, to hraft.ServerAddress) (hraft.AppendPipeline, error) {
	return a.NetworkTransport.AppendEntriesPipeline(id, a.target(id, to))
}

func (a addressed) AppendEntries(id hraft.ServerID, to hraft.ServerAddress, req *hraft.AppendEntriesRequest, resp *hraft.AppendEntriesResponse) error {
	return a.NetworkTransport.AppendEntries(id, a.target(id, to), req, resp)
}

func (a addressed) RequestVote(id hraft.ServerID, to hraft.ServerAddress, req *hraft.RequestVoteRequest, resp *hraft.RequestVoteResponse) error {
	return a.NetworkTransport.RequestVote(id, a.target(id, to), req, resp)
}

func (a addressed) RequestPreVote(id hraft.ServerID, to hraft.ServerAddress, req *hraft.RequestPreVoteRequest, resp *hraft.RequestPreVoteResponse) error {
	return a.NetworkTransport.RequestPreVote(id, a.target(id, to), req, resp)
}

func (a addressed) InstallSnapshot(id hraft.ServerID, to hraft.ServerAddress, req *hraft.InstallSnapshotRequest, resp *hraft.InstallSnapshotResponse, data io.Reader) error {
	return a.NetworkTransport.InstallSnapshot(id, a.target(id, to), req, resp, data)
}

func (a addressed) TimeoutNow(id hraft.ServerID, to hraft.ServerAddress, req *hraft.TimeoutNowRequest, resp *hraft.TimeoutNowResponse) error {
	return a.NetworkTransport.TimeoutNow(id, a.target(id, to), req, resp)
}

// networkTransport builds the library's transport over a Stream.
func networkTransport(c *Config) (hraft.Transport, *layer) {
	l := newLayer(c.Stream, c.Address, c.RPCTimeout)
	return addressed{hraft.NewNetworkTransportWithConfig(&hraft.NetworkTransportConfig{
		Stream:                  l,
		MaxPool:                 connPoolCount,
		Timeout:                 c.RPCTimeout,
		Logger:                  newLogger(c.Log),
		MsgpackUseNewTimeFormat: true,
	}), c.Resolve}, l
}
