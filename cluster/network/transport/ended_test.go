package transport_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"io"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
	"rpp-node/cluster/test/poll"
)

// jumping is a clock that tests set forward.
type jumping struct{ ahead atomic.Int64 }

func (j *jumping) now() time.Time       { return time.Now().Add(time.Duration(j.ahead.Load())) }
func (j *jumping) jump(d time.Duration) { j.ahead.Add(int64(d)) }

// A certificate that ends takes the connections along that it has opened, on both sides. New
// ones are for having it renewed.
func TestCertificatesEndOnOpenConnections(t *testing.T) {
	clock := &jumping{}
	root := ca(t, "alpha", 1, clock.now)
	trust := identity.NewVerifier(identity.Trust{Cluster: "alpha", Roots: []*x509.Certificate{root.Root()}, Now: clock.now})
	base := must(net.Listen("tcp", "127.0.0.1:0"))(t)
	server := &bareKeeper{}
	server.hold(credential(t, root, 2, voter))
	l := transport.Listen(base, transport.Config{Credentials: server, Verifier: trust, Now: clock.now, Log: quiet})
	h := transport.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		io.WriteString(w, transport.PeerOf(r.Context()).Role.String()+" "+transport.HolderOf(r.Context()).Role.String())
	}), tooMany, quiet)
	served := make(chan struct{})
	go func() { h.Serve(l.HTTP()); close(served) }()
	t.Cleanup(func() { h.Close(); l.Close(); <-served })

	mine := &bareKeeper{}
	mine.hold(credential(t, root, 3, worker))
	dial := func(now func() time.Time) (*transport.Dialer, *http.Client) {
		d := transport.NewDialer(transport.DialerConfig{Base: transport.TCP, Credentials: mine, Verifier: trust, Now: now})
		c := d.HTTPClient(nil)
		t.Cleanup(c.CloseIdleConnections)
		return d, c
	}
	start := time.Now()
	_, stays := dial(func() time.Time { return start }) // it never thinks of another connection
	d, moves := dial(clock.now)
	want := func(what string, c *http.Client, answer string) {
		t.Helper()
		got, err := get(c, base.Addr().String())
		if err != nil || got != answer {
			t.Errorf("%s: %q, %v, want %q", what, got, err, answer)
		}
	}
	want("at first", stays, "worker worker")
	want("at first", moves, "worker worker")

	clock.jump(25 * time.Hour)
	server.hold(credential(t, root, 2, voter))
	want("over the old connection", stays, "anonymous worker")
	if n := d.CloseEnded(clock.now()); n != 1 {
		t.Errorf("%d connections closed by the node that called, want 1", n)
	}
	if n := l.CloseEnded(); n == 0 {
		t.Error("no connection closed by the node that was called")
	}
	poll.True(t, "a new connection", func() bool { // the end of the old one may come in between
		got, err := get(stays, base.Addr().String())
		return err == nil && got == "anonymous worker"
	})
	if n := l.CloseEnded(); n != 0 {
		t.Errorf("%d connections closed that are there to renew", n)
	}
	if c, err := d.Dial(context.Background(), base.Addr().String(), transport.ProtocolRaft, nil); err == nil {
		if err := speak(c); err == nil {
			t.Error("Raft speaks with a certificate that has ended")
		}
		c.Close()
	}
	mine.hold(credential(t, root, 3, worker))
	want("renewed", moves, "worker worker")

	clock.jump(time.Hour)
	mine.hold(credential(t, root, 3, worker))
	clock.jump(-time.Hour)
	want("with a certificate that is not valid yet", moves, "anonymous worker")
}

// Calls move on to new connections when this side has another certificate, and when half of
// what was left to the other side's is over.
func TestCallsMoveOn(t *testing.T) {
	clock := &jumping{}
	p := open(t, transport.Limits{}, func(w http.ResponseWriter, r *http.Request) { io.WriteString(w, r.RemoteAddr) })
	mine := &bareKeeper{}
	mine.hold(credential(t, p.root, 3, worker))
	c := transport.NewDialer(transport.DialerConfig{Base: transport.TCP, Credentials: mine, Verifier: p.verifier(), Now: clock.now}).HTTPClient(nil)
	t.Cleanup(c.CloseIdleConnections)
	last := must(get(c, p.address))(t)
	for _, s := range []struct {
		what  string
		do    func()
		moves bool
	}{
		{"nothing happens", func() {}, false},
		{"ten hours pass", func() { clock.jump(10 * time.Hour) }, false},
		{"three more pass", func() { clock.jump(3 * time.Hour) }, true},
		{"the certificate is renewed", func() { mine.hold(credential(t, p.root, 3, worker)) }, true},
	} {
		s.do()
		now := must(get(c, p.address))(t)
		if moved := !strings.EqualFold(now, last); moved != s.moves {
			t.Errorf("%s: another connection is %v, want %v", s.what, moved, s.moves)
		}
		last = now
	}
}

// bareKeeper shows what it is told to.
type bareKeeper struct {
	c atomic.Pointer[identity.Credential]
}

func (b *bareKeeper) hold(c *identity.Credential)   { b.c.Store(c) }
func (b *bareKeeper) Certificate() *tls.Certificate { return b.c.Load().Certificate() }
