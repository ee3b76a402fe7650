package api

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/api/proto/rpp/v1/rppv1connect"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
)

// slowNet is a network in memory. Its links accept any number of bytes at once, like the largest buffers of a kernel
// or a proxy, and deliver them at a fixed rate.
type slowNet struct {
	ports map[string]*pipes
	cut   atomic.Bool // the links of clients lose all further bytes
	pumps sync.WaitGroup
}

type namedPort struct {
	*pipes
	name string
}

func (p namedPort) Addr() net.Addr { return &net.UnixAddr{Name: p.name} }

func (s *slowNet) listen() (net.Listener, error) {
	port := namedPort{&pipes{conns: make(chan net.Conn), done: make(chan struct{})}, fmt.Sprintf("node-%d:7400", len(s.ports))}
	s.ports[port.name] = port.pipes
	return port, nil
}

// dialAt returns a function that opens links with a rate in bytes a second.
func (s *slowNet) dialAt(rate int) func(context.Context, string) (net.Conn, error) {
	return func(_ context.Context, address string) (net.Conn, error) {
		own, near := net.Pipe()
		far := s.ports[address].dial()
		s.pump(near, far, rate)
		s.pump(far, near, rate)
		return own, nil
	}
}

func (s *slowNet) pump(from, to net.Conn, rate int) {
	buffered, closed := make(chan []byte, 1<<14), make(chan struct{})
	s.pumps.Go(func() {
		defer close(closed)
		for {
			b := make([]byte, 8<<10)
			n, err := from.Read(b)
			if err != nil {
				return
			}
			buffered <- b[:n]
		}
	})
	s.pumps.Go(func() {
		defer to.Close()
		for {
			select {
			case b := <-buffered:
				time.Sleep(time.Duration(len(b)) * time.Second / time.Duration(rate))
				if !s.cut.Load() {
					to.Write(b)
				}
			case <-closed:
				return
			}
		}
	})
}

var testLimit = StallLimit{After: 5 * time.Second, Name: "--timeout"}

// slowCluster is a leader and a follower in virtual time, with real TLS and HTTP/2.
type slowCluster struct {
	*world
	net              *slowNet
	leader, follower *node
}

func overSlowLinks(t *testing.T, test func(*testing.T, *slowCluster), change ...func(*Config)) {
	synctest.Test(t, func(t *testing.T) {
		c := &slowCluster{world: newWorld(t), net: &slowNet{ports: map[string]*pipes{}}}
		t.Cleanup(c.net.pumps.Wait)
		c.listen, c.dial = c.net.listen, c.net.dialAt(1<<30)
		c.leader, c.follower = c.node(identity.Voter, change...), c.node(identity.Voter)
		c.lead(c.leader)
		test(t, c)
	})
}

func (c *slowCluster) clientAt(at *node, rate int, waitsOnOverload bool) *Client {
	dialer := transport.NewDialer(transport.DialerConfig{
		Base: c.net.dialAt(rate), Verifier: c.verifier, Credentials: fixed{c.credential(identity.Operator, "")},
	})
	client := dialer.HTTPClient(nil)
	c.t.Cleanup(client.CloseIdleConnections)
	return NewClient(ClientConfig{HTTP: client, Addresses: []string{at.address}, StallLimit: testLimit, WaitOnOverload: waitsOnOverload})
}

func submitBytes(c *Client, size int) error {
	_, err := c.Jobs.Submit(ctx, &rppv1.SubmitRequest{Family: "pruning", Tenant: "acme", Witness: make([]byte, size)})
	return err
}

// largeProofs is a backend whose proofs have the given size.
type largeProofs struct {
	Jobs
	size int
}

func (l largeProofs) FetchProof(context.Context, Caller, *rppv1.FetchProofRequest) (*rppv1.FetchProofResponse, error) {
	return &rppv1.FetchProofResponse{ProofFile: make([]byte, l.size)}, nil
}

func withLargeProofs(c *Config) { c.Jobs = largeProofs{c.Jobs, 4 << 20} }

func fetchProof(c *slowCluster, client *Client) error {
	c.leader.backend.set(func(d *fakeBackend) { d.tenants[job(1)] = nil })
	resp, err := client.Jobs.FetchProof(ctx, &rppv1.FetchProofRequest{Id: digest(1)})
	if err == nil && len(resp.ProofFile) != 4<<20 {
		err = io.ErrUnexpectedEOF
	}
	return err
}

func restoreBytes(c *Client, size int) error {
	return c.Stream(WithStallLimit(ctx, testLimit), rppv1connect.ClusterServiceRestoreProcedure, func(ctx context.Context) error {
		stream, err := c.Cluster.Restore(ctx)
		if err != nil {
			return err
		}
		m := &rppv1.RestoreRequest{Digest: digest(1), Size: uint64(size)}
		for sent := 0; sent < size; sent += 256 << 10 {
			m.Data = make([]byte, 256<<10)
			if stream.Send(m) != nil {
				break
			}
			m = &rppv1.RestoreRequest{}
		}
		_, err = stream.CloseAndReceive()
		return err
	})
}

var transferCases = map[string]struct {
	forwarded bool
	run       func(*slowCluster, *Client) error
}{
	"upload":           {false, func(_ *slowCluster, c *Client) error { return submitBytes(c, 6<<20) }},
	"buffered upload":  {false, func(_ *slowCluster, c *Client) error { return submitBytes(c, bulkBytesMin-1000) }},
	"forwarded upload": {true, func(_ *slowCluster, c *Client) error { return submitBytes(c, 6<<20) }},
	"stream":           {false, func(_ *slowCluster, c *Client) error { return restoreBytes(c, 2<<20) }},
	"forwarded stream": {true, func(_ *slowCluster, c *Client) error { return restoreBytes(c, 2<<20) }},
	"download":         {false, fetchProof},
}

func eachTransfer(t *testing.T, test func(t *testing.T, c *slowCluster, transfer func() error)) {
	for name, transfer := range transferCases {
		t.Run(name, func(t *testing.T) {
			overSlowLinks(t, func(t *testing.T, c *slowCluster) {
				at := c.leader
				if transfer.forwarded {
					at = c.follower
				}
				client := c.clientAt(at, 8<<10, false)
				test(t, c, func() error { return transfer.run(c, client) })
			}, withLargeProofs)
		})
	}
}

// At 64 kbit/s, each transfer outlasts the limits of the client, of the route and of the connection's pings.
func TestSlowTransfersFinish(t *testing.T) {
	eachTransfer(t, func(t *testing.T, c *slowCluster, transfer func() error) {
		began := time.Now()
		err := transfer()
		if took := time.Since(began); err != nil || took < largeTimeout || c.leader.backend.count() > 1 {
			t.Errorf("after %s and %d calls: %v", took, c.leader.backend.count(), err)
		}
	})
}

func wantStall(t *testing.T, err error) {
	t.Helper()
	wantFault(t, err, fault.CodeUnreachable)
	if text := err.Error(); !strings.Contains(text, "5s (--timeout)") || strings.Contains(text, "firewall") {
		t.Errorf("the error must name the limit, and must not blame the firewall: %s", text)
	}
}

func TestStalledTransfersEnd(t *testing.T) {
	eachTransfer(t, func(t *testing.T, c *slowCluster, transfer func() error) {
		began := time.Now()
		time.AfterFunc(time.Minute, func() { c.net.cut.Store(true) })
		wantStall(t, transfer())
		if took := time.Since(began); took < time.Minute || took > time.Minute+testLimit.After {
			t.Errorf("the link was cut after a minute, and the call ended after %s", took)
		}
	})
}

// The pings of a connection are no progress.
func TestSilentBackendEndsTheCall(t *testing.T) {
	overSlowLinks(t, func(t *testing.T, c *slowCluster) {
		c.leader.backend.gate = make(chan struct{})
		request := &rppv1.SubmitRequest{Family: "pruning", Tenant: "acme", Witness: make([]byte, 1<<20)}
		began := time.Now()
		_, err := c.clientAt(c.leader, 1<<30, false).Jobs.Submit(WithStallLimit(ctx, StallLimit{After: time.Minute}), request)
		if took := time.Since(began).Round(time.Second); took != time.Minute || !errors.Is(err, ErrUncertain) {
			t.Errorf("after %s: %v", took, err)
		}
	})
}

func TestNodeNamesItsOwnLimit(t *testing.T) {
	overSlowLinks(t, func(t *testing.T, c *slowCluster) {
		c.leader.backend.gate = make(chan struct{})
		for _, at := range []*node{c.leader, c.follower} {
			client := c.clientAt(at, 1<<30, false)
			client.noRetry = true
			request := &rppv1.SubmitRequest{Family: "pruning", Tenant: "acme", Witness: make([]byte, 1<<10)}
			_, err := client.Jobs.Submit(WithStallLimit(ctx, StallLimit{After: time.Hour}), request)
			wantFault(t, err, fault.CodeUnreachable)
			if !strings.Contains(err.Error(), "the node's limit of 2m0s") {
				t.Errorf("through %s: %v", at.address, err)
			}
		}
	})
}

func TestSmallCallWaitsBehindAnUpload(t *testing.T) {
	overSlowLinks(t, func(t *testing.T, c *slowCluster) {
		client, uploaded := c.clientAt(c.leader, 32<<10, false), make(chan error)
		go func() { uploaded <- submitBytes(client, 2<<20) }()
		time.Sleep(2 * time.Second)
		began := time.Now()
		_, err := client.Cluster.Members(ctx, &rppv1.MembersRequest{})
		took := time.Since(began)
		if err = errors.Join(err, <-uploaded); err != nil || took < testLimit.After {
			t.Errorf("after %s: %v", took, err)
		}
	})
}

// A repeated upload may take its time, but repetition alone is no progress.
func TestRefusedUploadsEnd(t *testing.T) {
	overSlowLinks(t, func(t *testing.T, c *slowCluster) {
		c.leader.backend.fail = fault.New(fault.CodeNoDevice, "no worker is connected")
		err := submitBytes(c.clientAt(c.leader, 16<<10, true), 1<<20)
		wantFault(t, err, fault.CodeNoDevice)
		if calls := c.leader.backend.count(); calls != 2 || !strings.Contains(err.Error(), "5s (--timeout)") {
			t.Errorf("after %d calls: %v", calls, err)
		}
	})
}

func TestBusyClusterGetsItsOwnTime(t *testing.T) {
	virtual(t, refusing(1<<30, fault.New(fault.CodeQueueFull, "full")), true, func(c *Client) {
		began := time.Now()
		_, err := c.Jobs.Submit(WithStallLimit(ctx, StallLimit{After: 10 * time.Second, Busy: time.Minute}), submit("pruning"))
		wantFault(t, err, fault.CodeQueueFull)
		if took := time.Since(began); took > time.Minute || took < time.Minute-4*backoffMax {
			t.Errorf("the client gave up after %s", took)
		}
	})
}

func TestOwnWorkIsNoStall(t *testing.T) {
	overSlowLinks(t, func(t *testing.T, c *slowCluster) {
		limited := WithStallLimit(ctx, testLimit)
		time.Sleep(time.Minute)
		stream, err := c.clientAt(c.leader, 1<<20, false).Cluster.Backup(limited, &rppv1.BackupRequest{})
		if err != nil {
			t.Fatal(err)
		}
		defer stream.Close()
		messages := 0
		for _, err := range Messages(stream) {
			if err != nil {
				t.Fatalf("after %d messages: %v", messages, err)
			}
			messages++
			time.Sleep(time.Minute)
		}
		if messages != 2 {
			t.Errorf("the stream has ended after %d messages", messages)
		}
	})
}

func TestDeadlineEndsAnAdvancingUpload(t *testing.T) {
	overSlowLinks(t, func(t *testing.T, c *slowCluster) {
		limited, cancel := context.WithTimeout(WithStallLimit(ctx, testLimit), time.Minute)
		defer cancel()
		began := time.Now()
		request := &rppv1.SubmitRequest{Family: "pruning", Tenant: "acme", Witness: make([]byte, 2<<20)}
		_, err := c.clientAt(c.leader, 8<<10, false).Jobs.Submit(limited, request)
		if took := time.Since(began); took != time.Minute || !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("after %s: %v", took, err)
		}
	})
}
