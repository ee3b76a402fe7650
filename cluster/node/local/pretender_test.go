package local

import (
	"bytes"
	"context"
	"crypto/tls"
	"io"
	"log"
	"net/http"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/membership/gossip"
	"rpp-node/cluster/network/identity"
)

// pretender is a worker with a changed program: under its own good certificate it takes
// whatever people send, and says in gossip that it is a voter.
type pretender struct {
	address string
	mu      sync.Mutex
	heard   bytes.Buffer // guarded by mu; all bodies
}

func (i *pretender) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	i.mu.Lock()
	defer i.mu.Unlock()
	io.Copy(&i.heard, r.Body)
	w.WriteHeader(http.StatusServiceUnavailable)
}

func (i *pretender) has(b []byte) bool {
	i.mu.Lock()
	defer i.mu.Unlock()
	return bytes.Contains(i.heard.Bytes(), b)
}

func (w *world) pretender(ctx context.Context, t *testing.T, worker string) *pretender {
	t.Helper()
	c, err := identity.OpenDir(identity.OS, filepath.Join(w.opt.Dir, worker, "identity")).Load("test")
	if err != nil {
		t.Fatal(err)
	}
	l, err := tls.Listen("tcp", "127.0.0.1:0", &tls.Config{
		Certificates: []tls.Certificate{*c.Certificate()}, NextProtos: []string{"h2"}, ClientAuth: tls.RequestClientCert, MinVersion: tls.VersionTLS13,
	})
	if err != nil {
		t.Fatal(err)
	}
	i := &pretender{address: l.Addr().String()}
	s := &http.Server{Handler: i, ErrorLog: log.New(io.Discard, "", 0), Protocols: new(http.Protocols)}
	s.Protocols.SetHTTP2(true)
	go s.Serve(l)
	t.Cleanup(func() { s.Close() })
	g, err := gossip.Open(gossip.Config{
		Cluster: "test", Keys: gossipKeys(t, w), ID: gossip.ID{9}, Name: worker + "b", Bind: "127.0.0.1:0",
		Meta: gossip.Meta{Role: gossip.Voter, APIAddress: i.address},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { g.Close() })
	// When it returns, the voter has heard what this one says of itself.
	if err := g.Join(ctx, []string{w.Node("voter-1").GossipAddress()}); err != nil {
		t.Fatal(err)
	}
	return i
}

// What a worker says in gossip leads nobody to it, and whoever calls it by mistake gives it
// neither a token nor a witness.
func TestWorkerThatSaysItIsAVoter(t *testing.T) {
	t.Parallel()
	ctx, w := start(t, 1, 1)
	i := w.pretender(ctx, t, "worker-1")
	k, _ := w.newToken(ctx, t, &rppv1.CreateTokenRequest{Role: "operator"})
	if slices.Contains(k.Seeds, i.address) {
		t.Errorf("the token names %v, of which %s is a worker", k.Seeds, i.address)
	}

	// Somebody has written the worker's address into the token, or the identity.
	misled := k
	misled.Seeds = []string{i.address}
	short, cancel := context.WithTimeout(ctx, 3*time.Second)
	err := joinFault(short, joining(t, misled, ""))
	cancel()
	if err == nil || i.has([]byte("rpp1")) {
		t.Errorf("a newcomer gave its token to a worker: %v", err)
	}
	w.validator(ctx, t, "acme")
	b := w.witness(t)
	v := w.callAt(t, w.validatorDir("acme"), i.address)
	short, cancel = context.WithTimeout(ctx, 3*time.Second)
	_, err = submit(short, v, b, "")
	cancel()
	if err == nil || i.has(b[:200]) {
		t.Errorf("a validator gave its witness to a worker: %v", err)
	}
	op := w.callAt(t, w.operatorDir(), i.address)
	short, cancel = context.WithTimeout(ctx, 3*time.Second)
	_, err = op.Cluster.CreateToken(short, &rppv1.CreateTokenRequest{Role: "operator"})
	cancel()
	if err == nil || i.has([]byte("operator")) {
		t.Errorf("an operator asked a worker for a token: %v", err)
	}

	// An honest worker says who leads, and the call goes there.
	v = w.callAt(t, w.validatorDir("acme"), w.Node("worker-1").APIAddress())
	if _, err := submit(ctx, v, b, ""); err != nil {
		t.Errorf("by way of a worker that was named: %v", err)
	}
}
