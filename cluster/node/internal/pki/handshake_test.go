package pki

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/internal/membership/trust"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
	"rpp-node/cluster/node/internal/lifecycle"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// The handshake of a refresh meets an unknown worker, and so asks for a refresh itself.
func TestUnknownWorkerAtTheLeadersAddressIsDialledOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		root, key := must(identity.NewRoot("test", time.Now, rand.Reader)), must(identity.NewKey(rand.Reader))
		roots := []*x509.Certificate{root.Root()}
		chain := must(root.Issue(must(identity.NewCSR(key)), identity.Grant{Role: identity.Worker}))
		worker := &tls.Config{
			Certificates: []tls.Certificate{*must(identity.NewCredential("test", key, chain, roots)).Certificate()},
			NextProtos:   []string{transport.ProtocolHTTP2},
		}

		own := &Identity{Tasks: lifecycle.NewGroup(t.Context())}
		admit := func(id identity.Identity) error {
			if own.confirm(func() bool { return false }) {
				return nil
			}
			return trust.Unknown.Err(id)
		}
		var dials atomic.Int64
		client := transport.NewDialer(transport.DialerConfig{
			Verifier: identity.NewVerifier(identity.Trust{Cluster: "test", Roots: roots, Now: time.Now, Admit: admit}),
			Base: func(context.Context, string) (net.Conn, error) {
				if dials.Add(1) >= 20 {
					return nil, net.ErrClosed
				}
				near, far := net.Pipe()
				go func() {
					defer far.Close()
					_ = tls.Server(far, worker).Handshake()
				}()
				return near, nil
			},
		}).HTTPClient(transport.WantRole(identity.Voter))
		own.RefreshWith(func(ctx context.Context) bool {
			ctx, cancel := context.WithTimeout(ctx, time.Second)
			defer cancel()
			_, err := client.Do(must(http.NewRequestWithContext(ctx, http.MethodGet, "https://leader.invalid/", nil)))
			return err == nil
		})

		for want := int64(1); want <= 2; want++ {
			accepted := admit(identity.Identity{}) == nil
			time.Sleep(time.Hour)
			if accepted || dials.Load() != want {
				t.Fatalf("%d checks made %d dials; accepted: %t", want, dials.Load(), accepted)
			}
		}
	})
}

func TestMembersThatJoinDuringARefreshShareTheNextRefresh(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		own := &Identity{Tasks: lifecycle.NewGroup(t.Context())}
		var joined, known, refreshes atomic.Int64
		own.RefreshWith(func(context.Context) bool {
			refreshes.Add(1)
			answer := joined.Load()
			time.Sleep(100 * time.Millisecond)
			known.Store(answer)
			return true
		})
		var handshakes sync.WaitGroup
		for range 10 {
			member := joined.Add(1)
			handshakes.Go(func() {
				if !own.confirm(func() bool { return known.Load() >= member }) {
					t.Errorf("member %d was refused", member)
				}
			})
			synctest.Wait()
		}
		if handshakes.Wait(); refreshes.Load() != 2 {
			t.Errorf("%d refreshes, want 2", refreshes.Load())
		}
	})
}

func TestMemberThatBecomesKnownDuringAFailedRefreshIsAccepted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		own := &Identity{Tasks: lifecycle.NewGroup(t.Context())}
		var known atomic.Bool
		own.RefreshWith(func(context.Context) bool {
			time.Sleep(100 * time.Millisecond)
			known.Store(true)
			return false
		})
		go own.refreshView()
		synctest.Wait()
		if !own.confirm(known.Load) {
			t.Error("the member was refused")
		}
	})
}
