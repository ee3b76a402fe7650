package transport_test

import (
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
)

// endless is a body that counts what is read of it.
type endless struct{ read atomic.Int64 }

func (e *endless) Read(b []byte) (int, error) {
	n := min(len(b), 64<<10)
	e.read.Add(int64(n))
	return n, nil
}

// settledMiB returns how much has been read once the sender is blocked.
func (e *endless) settledMiB() int64 {
	time.Sleep(time.Second)
	return e.read.Load() >> 20
}

// stalling is a port in a bubble, at which the bodies of /unread and /download are never read.
type stalling struct {
	*port
	t        *testing.T
	network  *memNet
	download endless
}

func withStalling(t *testing.T, test func(*stalling)) {
	synctest.Test(t, func(t *testing.T) {
		s := &stalling{t: t, network: newMemNet()}
		s.port = openOn(t, s.network, transport.Limits{}, func(w http.ResponseWriter, r *http.Request) {
			switch r.URL.Path {
			case "/unread":
				<-r.Context().Done()
			case "/download":
				io.Copy(w, &s.download)
			default:
				io.Copy(io.Discard, r.Body)
			}
		})
		test(s)
	})
}

// connect returns a client with a connection of its own. Without a role, it has no certificate.
func (s *stalling) connect(g identity.Grant) *http.Client {
	config := transport.DialerConfig{Base: s.network.dial, Verifier: s.verifier()}
	if g.Role != identity.Anonymous {
		config.Credentials = credential(s.t, s.root, 3, g)
	}
	client := transport.NewDialer(config).HTTPClient(nil)
	must(get(client, s.address))(s.t)
	return client
}

// uploadMiB returns how much a client can send to a handler that reads nothing.
func (s *stalling) uploadMiB(client *http.Client) int64 {
	body := new(endless)
	go client.Post("https://"+s.address+"/unread", "", body)
	return body.settledMiB()
}

func userOf(tenant string) identity.Grant {
	return identity.Grant{Role: identity.Validator, Tenant: tenant}
}

// A round trip carries what can be sent before the other end has read anything.
func TestBytesPerRoundTrip(t *testing.T) {
	withStalling(t, func(s *stalling) {
		for want, g := range map[int64]identity.Grant{16: worker, 4: userOf("acme"), 1: {}} {
			if got := s.uploadMiB(s.connect(g)); got != want {
				s.t.Errorf("%s: %d MiB of an upload, want %d", g.Role, got, want)
			}
		}
		answer := must(s.connect(worker).Get("https://" + s.address + "/download"))(s.t)
		defer answer.Body.Close()
		if got := s.download.settledMiB(); got != 16 {
			s.t.Errorf("%d MiB of a download, want 16", got)
		}
	})
}

// A helper whose device is paused does not read its stream. Other calls between the same two nodes must continue.
func TestUnreadStreamBlocksNoOtherCall(t *testing.T) {
	withStalling(t, func(s *stalling) {
		for _, g := range []identity.Grant{worker, userOf("acme")} {
			client := s.connect(g)
			s.uploadMiB(client)
			shortTimeoutClient := http.Client{Transport: client.Transport, Timeout: time.Second}
			must(shortTimeoutClient.Post("https://"+s.address, "", strings.NewReader("a small call")))(s.t).Body.Close()
		}
	})
}

func TestUsersShareTheLargerWindows(t *testing.T) {
	withStalling(t, func(s *stalling) {
		var idle []*http.Client
		var got []int64
		for tenant := range 4 {
			for range 4 {
				idle = append(idle, s.connect(userOf(fmt.Sprint("tenant", tenant))))
			}
			got = append(got, s.uploadMiB(s.connect(userOf(fmt.Sprint("tenant", tenant)))))
		}
		got = append(got, s.uploadMiB(s.connect(userOf("late"))))
		idle[0].CloseIdleConnections()
		synctest.Wait()
		got = append(got, s.uploadMiB(s.connect(userOf("late"))))
		if want := []int64{1, 1, 1, 1, 1, 4}; !slices.Equal(got, want) {
			s.t.Errorf("the windows have %v MiB, want %v", got, want)
		}
	})
}
