package transport

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"math"
	"net"
	"slices"
	"time"

	"rpp-node/cluster/network/identity"
)

// Relay connects a member to a voter that it cannot dial itself, for example because it reaches
// the voters only through a load balancer. The relay copies bytes. The two ends run their own
// TLS handshake through it, so the relaying voter can neither read their traffic nor speak for
// either of them. docs/formats/feed.md has the bytes.
type Relay struct {
	// Target says whether an address is a voter's, and whether that voter is this node.
	Target func(address string) (voter, self bool)
	// Dial connects below TLS.
	Dial func(ctx context.Context, address string) (net.Conn, error)
}

// MayUseRelay reports whether a role needs to reach a particular voter. Operators and auditors read each voter's
// audit log and metrics.
func MayUseRelay(r identity.Role) bool {
	return r.Node() || r == identity.Operator || r == identity.Auditor
}

// The answers of a relay.
const (
	relayConnected byte = iota
	relayNoVoter
	relayUnreachable
)

const (
	// relayDialTimeout is how long a relay tries to connect to the target.
	relayDialTimeout = 2 * time.Second
	// directHeadStart is how long a direct connection may take before a relay is tried as well.
	directHeadStart = 300 * time.Millisecond
)

// relay serves a connection that negotiated ProtocolRelay. setup bounds the request and its
// answer. After an error the caller closes the connection.
func (l *Listener) relay(setup context.Context, caller *tls.Conn) error {
	stop := context.AfterFunc(setup, func() { caller.NetConn().Close() })
	defer stop()
	address, err := readRelayRequest(caller)
	if err != nil {
		return fmt.Errorf("relay: %w", err)
	}
	voter, self := l.cfg.Relay.Target(address)
	if !voter {
		_, _ = caller.Write([]byte{relayNoVoter}) // the connection ends in any case
		return fmt.Errorf("relay: %q is not the address of a voter", address)
	}
	var target net.Conn
	if !self {
		ctx, cancel := context.WithTimeout(setup, relayDialTimeout)
		defer cancel()
		if target, err = l.cfg.Relay.Dial(ctx, address); err != nil {
			_, _ = caller.Write([]byte{relayUnreachable}) // the connection ends in any case
			return fmt.Errorf("relay: %w", err)
		}
		defer target.Close()
	}
	if _, err := caller.Write([]byte{relayConnected}); err != nil {
		return fmt.Errorf("relay: %w", err)
	}
	if !stop() {
		return fmt.Errorf("relay: %w", setup.Err())
	}
	if self {
		l.take(tunnel{caller}, "")
	} else {
		Splice(l.ctx, tunnel{caller}, target)
	}
	return nil
}

func readRelayRequest(r io.Reader) (address string, err error) {
	var size [1]byte
	if _, err := io.ReadFull(r, size[:]); err != nil {
		return "", err
	}
	b := make([]byte, size[0])
	_, err = io.ReadFull(r, b)
	return string(b), err
}

// tunnel is a relayed connection, below the TLS of its two ends. Closing it sends no alert,
// which could block behind a write.
type tunnel struct{ *tls.Conn }

func (t tunnel) Close() error { return t.NetConn().Close() }

// Splice copies in both directions until either connection or ctx ends, and closes both.
func Splice(ctx context.Context, a, b net.Conn) {
	end := func() { a.Close(); b.Close() }
	defer context.AfterFunc(ctx, end)()
	done := make(chan struct{})
	go func() {
		defer close(done)
		_, _ = io.Copy(a, b) // the two ends see the failure themselves
		end()
	}()
	_, _ = io.Copy(b, a)
	end()
	<-done
}

// askRelay asks the voter on a connection for a tunnel to address.
func askRelay(ctx context.Context, c *tls.Conn, address string) error {
	if len(address) > math.MaxUint8 {
		return fmt.Errorf("the address has %d bytes, but the relay's limit is %d", len(address), math.MaxUint8)
	}
	stop := context.AfterFunc(ctx, func() { c.NetConn().Close() })
	defer stop()
	if _, err := c.Write(append([]byte{byte(len(address))}, address...)); err != nil {
		return err
	}
	var answer [1]byte
	if _, err := io.ReadFull(c, answer[:]); err != nil {
		return err
	}
	switch answer[0] {
	case relayConnected:
		return nil
	case relayNoVoter:
		return fmt.Errorf("the relay knows no voter at %s", address)
	}
	return fmt.Errorf("the relay cannot connect to %s", address)
}

// dialRelayed connects to address directly or through one of the relays, whichever completes
// its handshake first. If all fail, the error is that of the direct attempt.
func (d *Dialer) dialRelayed(ctx context.Context, address, protocol string, want Want) (*tls.Conn, error) {
	routes := slices.Concat([]string{address}, d.cfg.Relays)
	t, _, failures := race(ctx, len(routes), directHeadStart, func(ctx context.Context, i int) (*tls.Conn, error) {
		if i == 0 {
			return d.dialOver(ctx, d.cfg.Base, address, protocol, want)
		}
		return d.dialOver(ctx, d.through(routes[i]), address, protocol, want)
	})
	if t == nil {
		return nil, fmt.Errorf("%w (through %s: %v)", failures[0], routes[1], failures[1])
	}
	return t, nil
}

// through is a Base that connects through the voter that answers at relay.
func (d *Dialer) through(relay string) func(context.Context, string) (net.Conn, error) {
	return func(ctx context.Context, address string) (net.Conn, error) {
		t, err := d.dialOver(ctx, d.cfg.Base, relay, ProtocolRelay, WantRole(identity.Voter))
		if err != nil {
			return nil, err
		}
		if err := askRelay(ctx, t, address); err != nil {
			tunnel{t}.Close()
			return nil, err
		}
		return tunnel{t}, nil
	}
}
