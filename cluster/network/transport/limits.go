package transport

import (
	"time"

	"rpp-node/cluster/internal/base/stretch"
)

// The protocols of the port, as ALPN names them.
const (
	ProtocolRaft  = "rpp-raft/1"
	ProtocolRelay = "rpp-relay/1"
	ProtocolHTTP2 = "h2"
	ProtocolHTTP1 = "http/1.1"

	// ProtocolFeed carries attached traces to a worker, and ProtocolFeedRelay carries such a
	// connection through a voter (docs/formats/feed.md).
	ProtocolFeed      = "rpp-feed/1"
	ProtocolFeedRelay = "rpp-feed-relay/1"
	// ProtocolLink connects two workers that share a proof.
	ProtocolLink = "rpp-link/1"
)

// Limits bound what strangers and peers can make a node hold. A field that is not
// positive stands for its default.
type Limits struct {
	// HandshakeTimeout is from accepting a connection to its last handshake message.
	HandshakeTimeout time.Duration
	// Handshakes is how many may be under way, HandshakesPerHost from one address.
	Handshakes, HandshakesPerHost int
	// Connections is how many may be open after their handshake, ConnectionsPerPeer of
	// one identity.
	Connections, ConnectionsPerPeer int
	// LinksPerPeer is how many connections with ProtocolLink one node may have beside those.
	LinksPerPeer int
	// Anonymous is how many of these may have no certificate, AnonymousPerHost from one
	// address. AnonymousLifetime ends them: a join is one call.
	Anonymous, AnonymousPerHost int
	AnonymousLifetime           time.Duration
	// LargeFrames is how many connections of workers have nodeWindows. Further ones have workerWindows.
	LargeFrames int
}

// DefaultLimits serve a cluster of some hundred nodes.
var DefaultLimits = Limits{
	HandshakeTimeout:   5 * time.Second,
	Handshakes:         512,
	HandshakesPerHost:  128,
	Connections:        4096,
	ConnectionsPerPeer: 64,
	LinksPerPeer:       256, // A worker has at most 64 devices, and each needs two links to another worker.
	Anonymous:          128,
	AnonymousPerHost:   16,
	AnonymousLifetime:  30 * time.Second,
	LargeFrames:        32,
}

func (l Limits) orDefault() Limits {
	d := DefaultLimits
	for _, f := range []struct{ field, standard *int }{
		{&l.Handshakes, &d.Handshakes},
		{&l.HandshakesPerHost, &d.HandshakesPerHost},
		{&l.Connections, &d.Connections},
		{&l.ConnectionsPerPeer, &d.ConnectionsPerPeer},
		{&l.LinksPerPeer, &d.LinksPerPeer},
		{&l.Anonymous, &d.Anonymous},
		{&l.AnonymousPerHost, &d.AnonymousPerHost},
		{&l.LargeFrames, &d.LargeFrames},
	} {
		if *f.field <= 0 {
			*f.field = *f.standard
		}
	}
	if l.HandshakeTimeout <= 0 {
		l.HandshakeTimeout = stretch.Timeout(d.HandshakeTimeout)
	}
	if l.AnonymousLifetime <= 0 {
		l.AnonymousLifetime = d.AnonymousLifetime
	}
	return l
}

// So many refused connections may wait to be told the reason, in all and from one address, each for at most
// refusedLifetime.
const (
	refusedMax, refusedPerHostMax = 128, 64
	refusedLifetime               = 5 * time.Second
)

// Of HTTP.
const (
	headerTimeout     = 10 * time.Second
	idleTimeout       = 2 * time.Minute
	maxHeaderBytes    = 64 << 10
	streamsPerConn    = 64
	pingAfter         = 15 * time.Second
	pingTimeout       = 10 * time.Second
	writeByteTimeout  = 30 * time.Second
	idleConnsPerHost  = 4
	dialTimeout       = 10 * time.Second
	acceptPauseMin    = 5 * time.Millisecond
	acceptPauseMax    = time.Second
	refusalLogSpacing = time.Second
)

// serverIdleTimeout exceeds a client's idleTimeout, because a connection already counts as idle while its last answer
// is still in the buffers of a slow link. Closing the connection then would discard that answer.
const serverIdleTimeout = 10 * time.Minute

// windows are the bytes that an HTTP/2 peer may send before a handler reads them. They bound both the bytes of one
// round trip and the memory that the peer can occupy. Where the window of the connection is the larger, an
// unread stream does not block the others. frameBytes is the largest frame that the peer may send.
type windows struct{ streamBytes, connectionBytes, frameBytes int }

// Go documents only windows below 4 MiB, but accepts larger ones. TestBytesPerRoundTrip checks that.
var (
	nodeWindows   = windows{16 << 20, 64 << 20, frameBytes}
	workerWindows = windows{16 << 20, 64 << 20, smallFrameBytes}
	userWindows   = windows{4 << 20, 8 << 20, frameBytes}
	smallWindows  = windows{1 << 20, 1 << 20, smallFrameBytes}
)

// So many connections have userWindows, in all and of one tenant. Further connections of users have smallWindows, like
// those without a certificate.
const userWindowsCount, userWindowsPerTenant = 16, 4

// While the node is short of memory and has shortConnections, tenants cannot open further ones. They can always have
// shortTenantConnections, however many workers there are. Each can have shortConnectionsEach, so that one tenant cannot
// lock out the others.
const shortConnections, shortTenantConnections, shortConnectionsEach = 1280, 256, 4

// Of carrying a proof, some 340 KiB, with few system calls.
const (
	// frameBytes lets a proof be one frame of HTTP/2; a client of net/http would have it in
	// frames of 16 KiB. A connection keeps a buffer for the largest frame that it has read,
	// and one for the largest written, so most connections must do with smallFrameBytes.
	frameBytes      = 512 << 10
	smallFrameBytes = 16 << 10
	// heldCount is how many records of TLS go out in one system call, 128 KiB, and heldMax
	// how long any of them may wait. Only a connection that is writing holds some, and a
	// stranger's never: a peer that reads nothing on its 64 makes us keep 8 MiB.
	heldCount = 8
	heldMax   = 10 * time.Millisecond
)
