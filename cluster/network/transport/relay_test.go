package transport_test

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
)

func TestClientWithoutALPNSpeaksHTTP1(t *testing.T) {
	p := open(t, transport.Limits{}, nil)
	conn := must(tls.Dial("tcp", p.address, &tls.Config{
		InsecureSkipVerify: true, Certificates: []tls.Certificate{*credential(t, p.root, 3, worker).Certificate()},
	}))(t)
	defer conn.Close()
	io.WriteString(conn, "GET / HTTP/1.1\r\nHost: alpha\r\nConnection: close\r\n\r\n")
	if answer, err := io.ReadAll(io.LimitReader(conn, 4<<10)); err != nil || !strings.Contains(string(answer), "/worker/") {
		t.Errorf("%q, %v", answer, err)
	}
}

func TestRelay(t *testing.T) {
	p := open(t, transport.Limits{}, nil)
	other := open(t, transport.Limits{}, nil) // listens, but is no voter's address
	own := credential(t, p.root, 4, voter)
	relay := transport.Listen(must(net.Listen("tcp", "127.0.0.1:0"))(t), transport.Config{
		Credentials: own, Verifier: p.verifier(), Now: time.Now, Log: quiet,
		Relay: &transport.Relay{Dial: transport.TCP, Target: func(a string) (bool, bool) {
			return a == p.address || a == "itself:1", a == "itself:1"
		}},
	})
	defer relay.Close()
	entrance := relay.Addr().String()
	outside := func(c transport.Credentials) *transport.Dialer {
		return transport.NewDialer(transport.DialerConfig{
			Credentials: c, Verifier: p.verifier(), Relays: []string{entrance},
			Base: func(ctx context.Context, address string) (net.Conn, error) {
				if address != entrance {
					return nil, errors.New("no route")
				}
				return transport.TCP(ctx, address)
			},
		})
	}
	node := credential(t, p.root, 3, worker)

	client := outside(node).HTTPClient(transport.WantNode(p.keeper.Identity().ID))
	defer client.CloseIdleConnections()
	if who, err := get(client, p.address); err != nil || who != node.Identity().String() {
		t.Errorf("the target saw %q, want the worker itself: %v", who, err)
	}
	must(outside(node).Dial(t.Context(), "itself:1", transport.ProtocolHTTP2, transport.WantNode(own.Identity().ID)))(t).Close()

	for name, c := range map[string]struct {
		as transport.Credentials
		to string
	}{
		"to an address that is no voter's": {node, other.address},
		"without a certificate":            {nil, p.address},
		"for a validator":                  {credential(t, p.root, 5, identity.Grant{Role: identity.Validator, Tenant: "acme"}), p.address},
	} {
		if conn, err := outside(c.as).Dial(t.Context(), c.to, transport.ProtocolHTTP2, nil); err == nil {
			conn.Close()
			t.Errorf("a connection was relayed %s", name)
		}
	}
}

// The bytes are those of docs/formats/feed.md.
func TestRelayFormat(t *testing.T) {
	p := open(t, transport.Limits{}, nil)
	relay := transport.Listen(must(net.Listen("tcp", "127.0.0.1:0"))(t), transport.Config{
		Credentials: p.keeper, Verifier: p.verifier(), Now: time.Now, Log: quiet,
		Relay: &transport.Relay{
			Target: func(a string) (bool, bool) { return a != "10.0.0.2:7400", a == "10.0.0.1:7400" },
			Dial:   func(context.Context, string) (net.Conn, error) { return nil, errors.New("no route") },
		},
	})
	defer relay.Close()
	for want, request := range []string{"\x0d10.0.0.1:7400", "\x0d10.0.0.2:7400", "\x0d10.0.0.3:7400"} {
		conn := must(p.dialer(credential(t, p.root, 3, worker)).Dial(t.Context(), relay.Addr().String(), "rpp-relay/1", nil))(t)
		io.WriteString(conn, request)
		var answer [1]byte
		if _, err := io.ReadFull(conn, answer[:]); err != nil || int(answer[0]) != want {
			t.Errorf("%q: answer %d, %v; want %d", request, answer[0], err, want)
		}
		conn.Close()
	}
}
