package feed

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/x509"
	"errors"
	"log/slog"
	"maps"
	"net"
	"slices"
	"sync"
	"testing"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
	"rpp-node/cluster/test/poll"
)

// member is an identity of the test's cluster.
type member struct {
	*identity.Credential
	*transport.Dialer
	id identity.NodeID
}

// world is a voter with a relay and a worker that waits for one blob, on the loopback interface.
type world struct {
	t      *testing.T
	ca     *identity.CA
	trust  *identity.Verifier
	tasks  sync.WaitGroup
	relay  *Relay
	voters []string
	port   *transport.Listener // the worker's

	worker, feeder member
	target         Target // without the worker's address
	blob           []byte

	mu       sync.Mutex
	seen     map[net.Conn][]byte // all that the relay has read, after its own TLS
	received [][]byte            // by the worker
}

func newWorld(t *testing.T) *world {
	t.Parallel()
	w := &world{t: t, ca: must(identity.NewRoot("alpha", time.Now, rand.Reader)), relay: NewRelay(), blob: noise(chunkBytes + 100)}
	w.trust = identity.NewVerifier(identity.Trust{Cluster: "alpha", Roots: []*x509.Certificate{w.ca.Root()}, Now: time.Now})
	w.seen = map[net.Conn][]byte{}
	t.Cleanup(w.tasks.Wait)
	w.worker, w.feeder = w.member(identity.Worker, ""), w.member(identity.Validator, "acme")
	w.target = Target{Job: [32]byte{1}, Fence: Fence{2, 3}, Worker: w.worker.id}

	voter := w.listen(w.member(identity.Voter, ""), &transport.Relay{})
	w.voters = []string{voter.Addr().String()}
	w.accept(voter.FeedRelays(), func(c net.Conn) {
		w.relay.Serve(t.Context(), tapped{transport.Tunnel(c), w}, transport.IdentityOf(c))
	})
	w.port = w.listen(w.worker, nil)
	w.accept(w.port.Feeds(), w.receive)
	return w
}

func (w *world) member(role identity.Role, tenant string) member {
	key := must(identity.NewKey(rand.Reader))
	chain := must(w.ca.Issue(must(identity.NewCSR(key)), identity.Grant{Role: role, Tenant: tenant}))
	c := must(identity.NewCredential("alpha", key, chain, []*x509.Certificate{w.ca.Root()}))
	return member{c, transport.NewDialer(transport.DialerConfig{Base: transport.TCP, Credentials: c, Verifier: w.trust}), c.Identity().ID}
}

func (w *world) listen(m member, relay *transport.Relay) *transport.Listener {
	l := transport.Listen(must(net.Listen("tcp", "127.0.0.1:0")),
		transport.Config{Credentials: m.Credential, Verifier: w.trust, Now: time.Now, Log: slog.New(slog.DiscardHandler), Relay: relay})
	w.t.Cleanup(func() { l.Close() })
	return l
}

func (w *world) accept(l net.Listener, serve func(net.Conn)) {
	w.tasks.Go(func() {
		for c, err := l.Accept(); err == nil; c, err = l.Accept() {
			w.tasks.Go(func() { serve(c) })
		}
	})
}

// receive notes a blob before the sender learns the result.
func (w *world) receive(c net.Conn) {
	defer c.Close()
	r, err := ReadRequest(c)
	var got bytes.Buffer
	if err == nil {
		err = Receive(c, r, witnessOf(w.blob), &got, DefaultPace)
	}
	w.mu.Lock()
	w.received = append(w.received, got.Bytes())
	w.mu.Unlock()
	Answer(c, err)
}

// offer has a worker offer the job to the relay, and returns when the relay has the offer.
func (w *world) offer(worker member, accept func(net.Conn)) (withdraw func()) {
	ctx, withdraw := context.WithCancel(w.t.Context())
	offers := NewOffers(worker.Dialer, func() []string { return w.voters }, accept)
	w.tasks.Go(func() { offers.Offer(ctx, Terms{w.target.Job, w.target.Fence, []identity.NodeID{w.feeder.id}}) })
	poll.True(w.t, "the relay has the offer", func() bool { return w.offers() > 0 })
	return withdraw
}

func (w *world) offers() int {
	w.relay.mu.Lock()
	defer w.relay.mu.Unlock()
	return len(w.relay.offers)
}

func (w *world) send(from member, to Target) error {
	return Send(w.t.Context(), from.Dialer, w.voters, to, Blob{Pieces: [][]byte{w.blob}, Compress: true})
}

// tapped records what the relay reads. The relay writes nothing else, besides its answers.
type tapped struct {
	net.Conn
	w *world
}

func (c tapped) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	c.w.mu.Lock()
	defer c.w.mu.Unlock()
	c.w.seen[c.Conn] = append(c.w.seen[c.Conn], b[:n]...)
	return n, err
}

// leaked counts the 16-byte blocks of the blob that the relay has seen, at any offset.
func (w *world) leaked() (count int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	seen := slices.Concat(slices.Collect(maps.Values(w.seen))...)
	if len(seen) < len(w.blob) || len(w.received) != 1 || !bytes.Equal(w.received[0], w.blob) {
		w.t.Fatalf("the relay saw %d bytes, and the worker got %d feeds; want the whole blob once", len(seen), len(w.received))
	}
	blocks := map[[16]byte]bool{}
	for b := w.blob; len(b) >= 16; b = b[16:] {
		blocks[[16]byte(b)] = true
	}
	for b := seen; len(b) >= 16; b = b[1:] {
		if blocks[[16]byte(b)] {
			count++
		}
	}
	return count
}

func TestRelayCannotReadTheTraces(t *testing.T) {
	w := newWorld(t)
	w.offer(w.worker, w.port.AcceptFeed)
	if err := w.send(w.feeder, w.target); err != nil {
		t.Fatal(err)
	}
	if n := w.leaked(); n != 0 {
		t.Errorf("the relay saw %d blocks of the traces", n)
	}
}

// This is the control of the test above: the same feed without the inner TLS is readable.
func TestRelayCouldReadPlainText(t *testing.T) {
	w := newWorld(t)
	w.offer(w.worker, func(c net.Conn) { w.tasks.Go(func() { w.receive(c) }) })
	c := must(w.feeder.Dial(t.Context(), w.voters[0], transport.ProtocolFeedRelay, nil))
	defer c.Close()
	b := Blob{Pieces: [][]byte{w.blob}, Compress: true}
	if err := errors.Join(askRelay(t.Context(), c, w.target), send(c, Request{Size: b.size()}, b)); err != nil {
		t.Fatal(err)
	}
	if n := w.leaked(); n != len(w.blob)/16 {
		t.Errorf("the relay saw %d of %d blocks", n, len(w.blob)/16)
	}
}

func TestOnlyTheLeasedWorkerGetsTheTraces(t *testing.T) {
	w := newWorld(t)
	other := w.listen(w.member(identity.Worker, ""), nil)
	w.accept(other.Feeds(), func(c net.Conn) { t.Error("another worker got a feed"); c.Close() })

	// The relayed connection ends at another node, as it would behind a relay that lies.
	withdraw := w.offer(w.worker, other.AcceptFeed)
	if err := w.send(w.feeder, w.target); !fault.Is(err, fault.CodeUnreachable) {
		t.Errorf("a relay to another worker: %v", err)
	}
	withdraw()
	direct := w.target
	direct.Address = w.port.Addr().String()
	if err := w.send(w.feeder, direct); err != nil {
		t.Errorf("the worker's own address, without an offer: %v", err)
	}
	// Behind NAT, a worker's address can be that of another worker.
	poll.True(t, "the offer is withdrawn", func() bool { return w.offers() == 0 })
	w.offer(w.worker, w.port.AcceptFeed)
	direct.Address = other.Addr().String()
	if err := w.send(w.feeder, direct); err != nil {
		t.Errorf("another worker's address, with an offer: %v", err)
	}
}

func TestRelayServesOnlyTheFeederOfTheLease(t *testing.T) {
	w := newWorld(t)
	w.offer(w.worker, func(c net.Conn) { t.Error("a caller was passed to the worker"); c.Close() })
	var tries sync.WaitGroup
	try := func(name string, from member, change func(*Target), code fault.Code) {
		to := w.target
		change(&to)
		tries.Go(func() {
			if err := w.send(from, to); !fault.Is(err, code) {
				t.Errorf("%s: %v, want %s", name, err, code)
			}
		})
	}
	same := func(*Target) {}
	try("another user of the tenant", w.member(identity.Validator, "acme"), same, fault.CodeNoLease)
	try("another tenant", w.member(identity.Validator, "other"), same, fault.CodeNoLease)
	try("an operator", w.member(identity.Operator, ""), same, fault.CodeNoLease)
	try("an older fence", w.feeder, func(to *Target) { to.Fence.Sequence-- }, fault.CodeNoLease)
	try("another job", w.feeder, func(to *Target) { to.Job[0]++ }, fault.CodeNoLease)
	try("another worker", w.feeder, func(to *Target) { to.Worker[0]++ }, fault.CodeNoLease)
	// These fail in the handshake, at the worker and at the relay.
	direct := func(to *Target) { to.Address = w.port.Addr().String() }
	anonymous := member{Dialer: transport.NewDialer(transport.DialerConfig{Base: transport.TCP, Verifier: w.trust})}
	for name, from := range map[string]member{"an auditor": w.member(identity.Auditor, ""), "no certificate": anonymous} {
		try(name, from, same, fault.CodeUnreachable)
		try(name+", directly", from, direct, fault.CodeUnreachable)
	}
	try("a node, directly", w.member(identity.Voter, ""), direct, fault.CodeUnreachable)
	tries.Wait()
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.received) > 0 || w.offers() != 1 {
		t.Error("the worker got traces, or lost its offer")
	}
}

func TestRelayedConnectionReachesOnlyFeeds(t *testing.T) {
	w := newWorld(t)
	w.offer(w.worker, w.port.AcceptFeed)
	c := must(w.feeder.Dial(t.Context(), w.voters[0], transport.ProtocolFeedRelay, nil))
	if err := askRelay(t.Context(), c, w.target); err != nil {
		t.Fatal(err)
	}
	// In TLS 1.3, a client learns of its refusal with its first read.
	inner := must(w.feeder.DialInside(t.Context(), c, "relay", transport.ProtocolHTTP2, nil))
	defer inner.Close()
	if _, err := await(inner); err == nil || err.Error() != "remote error: tls: bad certificate" {
		t.Errorf("HTTP through the relay: %v", err)
	}
}

func TestRelaysAreBoundedPerTenant(t *testing.T) {
	w := newWorld(t)
	w.offer(w.worker, w.port.AcceptFeed)
	for range maxRelaysPerTenant {
		w.relay.enter("acme")
	}
	if err := w.send(w.feeder, w.target); !fault.Is(err, fault.CodeOverload) || !errors.Is(err, ErrNotWaiting) {
		t.Errorf("beyond the limit: %v", err)
	}
	if !w.relay.enter("other") {
		t.Error("another tenant is refused")
	}
	w.relay.leave("acme")
	if err := w.send(w.feeder, w.target); err != nil {
		t.Errorf("within the limit: %v", err)
	}
}
