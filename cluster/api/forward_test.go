package api

import (
	"context"
	"crypto/rand"
	"crypto/x509"
	"encoding/base64"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	internalv1 "rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/api/proto/rpp/v1/rppv1connect"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/redact"
	"rpp-node/cluster/network/identity"
)

func submit(family string) *rppv1.SubmitRequest {
	return &rppv1.SubmitRequest{Family: family, Witness: []byte("w")}
}

// A follower passes calls and streams on in every protocol; the leader knows who asked.
func TestFollowerPassesOn(t *testing.T) {
	w, leader := solo(t)
	follower := w.node(identity.Voter)
	leader.backend.tenants[job(1)] = []string{"one"}
	client := w.http(identity.Validator, "one")
	for name, option := range protocols {
		jobs := rppv1connect.NewJobServiceClient(plainClient(client, follower, option))
		if _, err := jobs.Submit(context.Background(), submit("pruning")); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		c := leader.backend.lastCaller()
		if !c.Forwarded || c.Role != identity.Validator || c.Tenant != "one" || c.Via == (identity.NodeID{}) || c.Via == c.ID {
			t.Errorf("%s: the leader saw %+v", name, c)
		}
		if !strings.HasPrefix(c.Origin, "127.0.0.1:") || strings.HasSuffix(c.Origin, leader.address) {
			t.Errorf("%s: origin %q", name, c.Origin)
		}
		stream, err := jobs.Watch(context.Background(), &rppv1.WatchRequest{Id: digest(1)})
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if count, err := drain(stream); err != nil || count != 1 {
			t.Errorf("%s: %d messages, %v", name, count, err)
		}
		stream.Close()

		// The leader decides about rights and fields; its errors arrive whole.
		_, err = jobs.Submit(context.Background(), submit("nothing"))
		wantFault(t, FromError(err), fault.CodeFamily)
	}
	if follower.backend.count() != 0 {
		t.Error("the follower acted itself")
	}
}

// withoutFilterHeader makes a leader's answers look like those of a release that does not filter them.
type withoutFilterHeader struct{ http.RoundTripper }

func (w withoutFilterHeader) RoundTrip(r *http.Request) (*http.Response, error) {
	res, err := w.RoundTripper.RoundTrip(r)
	if err == nil {
		res.Header.Del(redact.Header)
	}
	return res, err
}

func TestTenantGetsNoUnfilteredAnswer(t *testing.T) {
	w, leader := solo(t)
	follower := w.node(identity.Voter, func(c *Config) { c.Transport = withoutFilterHeader{c.Transport} })
	leader.backend.tenants[job(1)] = []string{"one"}
	for name, option := range protocols {
		t.Run(name, func(t *testing.T) {
			jobs := rppv1connect.NewJobServiceClient(plainClient(w.http(identity.Validator, "one"), follower, option))
			_, err := jobs.Get(t.Context(), &rppv1.GetRequest{Id: digest(1)})
			wantFault(t, FromError(err), fault.CodeOldRelease)
			// The leader's errors still arrive, also where the protocol sends them with the status 200.
			_, err = jobs.Submit(t.Context(), submit("nothing"))
			wantFault(t, FromError(err), fault.CodeFamily)
			for id, want := range map[byte]fault.Code{1: fault.CodeOldRelease, 2: fault.CodeNoJob} {
				stream, err := jobs.Watch(t.Context(), &rppv1.WatchRequest{Id: digest(id)})
				if err != nil {
					t.Fatal(err)
				}
				m, err := stream.Receive()
				if err == nil {
					t.Errorf("the tenant has got %v", m)
				}
				wantFault(t, FromError(err), want)
				stream.Close()
			}
			operator := rppv1connect.NewJobServiceClient(plainClient(w.http(identity.Operator, ""), follower, option))
			if _, err := operator.Get(t.Context(), &rppv1.GetRequest{Id: digest(1)}); err != nil {
				t.Errorf("an operator, who may read everything: %v", err)
			}
		})
	}
}

func TestFollowerAnswersWhatItCan(t *testing.T) {
	w, leader := solo(t)
	follower := w.node(identity.Voter)
	client := w.client(identity.Operator, "", follower)
	if _, err := client.Cluster.Status(context.Background(), &rppv1.StatusRequest{}); err != nil {
		t.Fatal(err)
	}
	if follower.backend.count() != 1 || leader.backend.count() != 0 {
		t.Error("the status was not answered where it was asked")
	}
}

// Restore streams requests through the follower.
func TestFollowerPassesOnStreamsOfRequests(t *testing.T) {
	w, leader := solo(t)
	follower := w.node(identity.Voter)
	client := w.client(identity.Operator, "", follower)
	stream, err := client.Cluster.Restore(context.Background())
	if err != nil {
		t.Fatal(err)
	}
	for i, data := range []string{"ab", "cd"} {
		m := &rppv1.RestoreRequest{Data: []byte(data)}
		if i == 0 {
			m.Digest, m.Size = digest(1), 4
		}
		if err := stream.Send(m); err != nil {
			t.Fatal(err)
		}
	}
	res, err := stream.CloseAndReceive()
	if err != nil || res.Jobs != 7 || string(leader.backend.blob) != "abcd" {
		t.Errorf("answer %v, %v; received %q", res, err, leader.backend.blob)
	}
}

// Who joins has no certificate: the call is passed on without one.
func TestFollowerPassesOnAJoin(t *testing.T) {
	w, leader := solo(t)
	follower := w.node(identity.Voter)
	client := w.client(identity.Anonymous, "", follower)
	if _, err := client.Join.Join(context.Background(), goodJoin); err != nil {
		t.Fatal(err)
	}
	if c := leader.backend.lastCaller(); !c.Forwarded || c.Role != identity.Anonymous {
		t.Errorf("the leader saw %+v", c)
	}
}

// The headers of a passed-on call count from a voter only, whoever they name.
func TestForgedForwardingIsRefused(t *testing.T) {
	w, n := solo(t)
	operator := encodeChain([]*x509.Certificate{mustParse(t, w.credential(identity.Operator, "").Certificate().Certificate[0])})
	const path = string(identity.ClusterListTokens)
	for _, role := range everyRole {
		tenant := ""
		if role == identity.Validator {
			tenant = "one"
		}
		client := w.http(role, tenant)
		for _, header := range [][]string{
			{headerForwarded, "1", headerChain, operator},
			{headerChain, operator},
			{headerForwarded, "1"},
			{headerOrigin, "10.0.0.1:1"},
		} {
			whole := len(header) == 4
			_, code, _ := post(t, client, n, path, "{}", header...)
			switch {
			case role == identity.Voter && whole:
				if code != "" || n.backend.lastCaller().Role != identity.Operator {
					t.Errorf("a voter passes an operator's call on: %s", code)
				}
			case code != string(fault.CodeDenied) && code != string(fault.CodeUnauthenticated):
				t.Errorf("%s with %v: code %q, want a refusal", role, header[0], code)
			}
		}
	}
}

// The handshake admits a voter's certificate of any age, so that the voter can renew it.
func TestVoterWithAnExpiredCertificateCannotForward(t *testing.T) {
	w, _ := solo(t)
	operator := encodeChain([]*x509.Certificate{mustParse(t, w.credential(identity.Operator, "").Certificate().Certificate[0])})
	n := w.node(identity.Voter, func(c *Config) {
		c.Leader = func() (string, bool) { return "", true }
		c.Now = func() time.Time { return time.Now().Add(identity.NodeLifetimeMax + time.Hour) }
	})
	_, code, _ := post(t, w.http(identity.Voter, ""), n, string(identity.ClusterListTokens), "{}", headerForwarded, "1", headerChain, operator)
	if code != string(fault.CodeNoLeader) || n.backend.count() != 0 {
		t.Errorf("code %q after %d calls of the backend, want %s and no call", code, n.backend.count(), fault.CodeNoLeader)
	}
}

// A removal counts from the next request, before the node closes the connection.
func TestRemovedCallerIsRefusedOnAnOpenConnection(t *testing.T) {
	w, _ := solo(t)
	operator := encodeChain([]*x509.Certificate{mustParse(t, w.credential(identity.Operator, "").Certificate().Certificate[0])})
	var removed atomic.Bool
	n := w.node(identity.Voter, func(c *Config) {
		c.Leader = func() (string, bool) { return "", true }
		c.Revoked = func(identity.NodeID) bool { return removed.Load() }
	})
	for _, c := range []struct {
		role    identity.Role
		header  []string
		refusal fault.Code
	}{
		{identity.Operator, nil, fault.CodeRevoked},
		{identity.Voter, []string{headerForwarded, "1", headerChain, operator}, fault.CodeNoLeader},
	} {
		client := w.http(c.role, "")
		for _, want := range []fault.Code{"", c.refusal} {
			removed.Store(want != "")
			if _, code, _ := post(t, client, n, string(identity.ClusterListTokens), "{}", c.header...); code != string(want) {
				t.Errorf("%s: code %q, want %q", c.role, code, want)
			}
		}
	}
}

// A voter that names a node, whose certificate any handshake shows, is not believed: not for
// a session, nor for a report, nor for anything else that nodes may do.
func TestNobodySpeaksForANode(t *testing.T) {
	w, n := solo(t)
	voter := w.http(identity.Voter, "")
	for _, role := range []identity.Role{identity.Voter, identity.Worker} {
		seen := encodeChain([]*x509.Certificate{mustParse(t, w.credential(role, "").Certificate().Certificate[0])})
		for path, rt := range routes {
			if identity.ScopeOf(role, rt.action) == identity.None || rt.isClientStream() {
				continue
			}
			if _, code, _ := post(t, voter, n, path, "{}", headerForwarded, "1", headerChain, seen); code != string(fault.CodeNoLeader) {
				t.Errorf("%s in the name of a %s: code %q, want %s", path, role, code, fault.CodeNoLeader)
			}
		}
	}
	if n.backend.count() != 0 {
		t.Error("the backend was called")
	}
}

// A node that asks a follower what only the leader takes is sent there, and asks itself.
func TestNodesCallTheLeaderThemselves(t *testing.T) {
	w, leader := solo(t)
	follower := w.node(identity.Voter)
	for _, role := range []identity.Role{identity.Voter, identity.Worker} {
		client := w.client(role, "", follower)
		if _, err := client.Peer.Report(context.Background(), &internalv1.ReportRequest{Version: "v1"}); err != nil {
			t.Fatal(err)
		}
		if c := leader.backend.lastCaller(); c.Forwarded || c.Role != role {
			t.Errorf("the leader saw %+v", c)
		}
	}
}

func TestBadForwardedCertificates(t *testing.T) {
	w, n := solo(t)
	other, err := identity.NewRoot("test", time.Now, rand.Reader) // same name, another key
	if err != nil {
		t.Fatal(err)
	}
	key, _ := identity.NewKey(rand.Reader)
	csr, _ := identity.NewCSR(key)
	foreign, err := other.Issue(csr, identity.Grant{Role: identity.Operator})
	if err != nil {
		t.Fatal(err)
	}
	good := mustParse(t, w.credential(identity.Operator, "").Certificate().Certificate[0])
	many := make([]*x509.Certificate, chainLengthMax+1)
	for i := range many {
		many[i] = good
	}
	voter := w.http(identity.Voter, "")
	for name, chain := range map[string]string{
		"empty":       "",
		"not base64":  "?",
		"not DER":     base64.StdEncoding.EncodeToString([]byte("certificate")),
		"truncated":   base64.StdEncoding.EncodeToString(good.Raw[:len(good.Raw)-1]),
		"trailing":    base64.StdEncoding.EncodeToString(append(append([]byte{}, good.Raw...), 0)),
		"too many":    encodeChain(many),
		"too long":    base64.StdEncoding.EncodeToString(make([]byte, chainBytesMax+1)),
		"another CA":  encodeChain(foreign),
		"the root":    encodeChain([]*x509.Certificate{w.ca.Root()}),
		"not its key": base64.StdEncoding.EncodeToString(flip(good.Raw)),
	} {
		_, code, _ := post(t, voter, n, string(identity.ClusterListTokens), "{}", headerForwarded, "1", headerChain, chain)
		if code != string(fault.CodeUnauthenticated) {
			t.Errorf("%s: code %q, want %s", name, code, fault.CodeUnauthenticated)
		}
	}
	_, code, _ := post(t, voter, n, string(identity.ClusterListTokens), "{}", headerForwarded, "2", headerChain, encodeChain([]*x509.Certificate{good}))
	if code != string(fault.CodeUnauthenticated) {
		t.Errorf("second hop: code %q", code)
	}
	if n.backend.count() != 0 {
		t.Error("the backend was called")
	}
}

func flip(der []byte) []byte {
	out := append([]byte{}, der...)
	out[len(out)-1] ^= 1 // of the signature
	return out
}

func mustParse(t testing.TB, der []byte) *x509.Certificate {
	c, err := x509.ParseCertificate(der)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// Two nodes that each take the other for the leader do not pass a call round.
func TestNoSecondHop(t *testing.T) {
	w := newWorld(t)
	var a, b *node
	a = w.node(identity.Voter, func(c *Config) { c.Leader = func() (string, bool) { return b.address, false } })
	b = w.node(identity.Voter, func(c *Config) { c.Leader = func() (string, bool) { return a.address, false } })
	_, code, _ := post(t, w.http(identity.Operator, ""), a, string(identity.ClusterListTokens), "{}")
	if code != string(fault.CodeNoLeader) {
		t.Errorf("code %q, want %s", code, fault.CodeNoLeader)
	}
}

func TestLeaderThatCannotBeReached(t *testing.T) {
	w := newWorld(t)
	a := w.node(identity.Voter, func(c *Config) { c.Leader = func() (string, bool) { return "127.0.0.1:1", false } })
	_, code, body := post(t, w.http(identity.Operator, ""), a, string(identity.ClusterListTokens), "{}")
	if code != string(fault.CodeNoLeader) { // it certainly did nothing
		t.Errorf("code %q, want %s: %s", code, fault.CodeNoLeader, body)
	}
}

// A leader that stands still, its connections open, is given up when there is another.
func TestLeaderThatStandsStill(t *testing.T) {
	w := newWorld(t)
	still, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer still.Close()
	var next atomic.Bool
	a := w.node(identity.Voter, func(c *Config) {
		c.Leader = func() (string, bool) {
			if next.Load() {
				return "127.0.0.1:1", false
			}
			return still.Addr().String(), false
		}
	})
	go func() {
		c, err := still.Accept()
		if err != nil {
			return
		}
		defer c.Close()
		next.Store(true) // the call is on its way
		io.Copy(io.Discard, c)
	}()
	_, code, body := post(t, w.http(identity.Operator, ""), a, string(identity.ClusterListTokens), "{}")
	if code != string(fault.CodeUnreachable) || !strings.Contains(body, "another node is now the leader") {
		t.Errorf("code %q, want %s: %s", code, fault.CodeUnreachable, body)
	}
}

// The former leader answers a transfer of leadership only after the other nodes know its successor.
func TestFormerLeaderAnswersATransfer(t *testing.T) {
	w := newWorld(t)
	var transferred atomic.Bool
	noticed := make(chan struct{})
	notice := sync.OnceFunc(func() { close(noticed) })
	former := w.node(identity.Voter, func(c *Config) {
		c.Leader = func() (string, bool) {
			transferred.Store(true) // the forwarded call has arrived
			<-noticed
			return "", true
		}
	})
	a := w.node(identity.Voter, func(c *Config) {
		c.Leader = func() (string, bool) {
			if transferred.Load() {
				notice()
				return "127.0.0.1:1", false
			}
			return former.address, false
		}
	})
	if _, code, body := post(t, w.http(identity.Operator, ""), a, string(identity.ClusterTransferLeadership), "{}"); code != "" {
		t.Errorf("code %q: %s", code, body)
	}
}

// Whoever watches a job through a follower goes on watching when another node leads.
func TestWatchOutlivesItsLeader(t *testing.T) {
	w := newWorld(t)
	leads := func(c *Config) { c.Leader = func() (string, bool) { return "", true } }
	first, second := w.node(identity.Voter, leads), w.node(identity.Voter, leads)
	for _, n := range []*node{first, second} {
		n.backend.tenants[job(1)] = nil
		n.backend.watch = make(chan *rppv1.WatchResponse, 1)
	}
	var next atomic.Bool
	follower := w.node(identity.Voter, func(c *Config) {
		c.Leader = func() (string, bool) {
			if next.Load() {
				return second.address, false
			}
			return first.address, false
		}
	})
	first.backend.watch <- &rppv1.WatchResponse{Job: &rppv1.Job{Id: digest(1), State: rppv1.JobState_JOB_STATE_RUNNING}}
	second.backend.watch <- &rppv1.WatchResponse{Job: &rppv1.Job{Id: digest(1), State: rppv1.JobState_JOB_STATE_RELEASED}}
	last, err := w.client(identity.Operator, "", follower).Watch(context.Background(), job(1), func(*rppv1.Job) error {
		next.Store(true)
		return nil
	})
	if err != nil || last.State != rppv1.JobState_JOB_STATE_RELEASED {
		t.Errorf("ended with %v, %v", last, err)
	}
}

// A worker's word about a caller counts for nothing, so it sends the caller on.
func TestWorkerSendsCallersToTheLeader(t *testing.T) {
	w, leader := solo(t)
	worker := w.node(identity.Worker)
	client := w.client(identity.Validator, "one", worker)
	if _, err := client.Jobs.Submit(context.Background(), submit("pruning")); err != nil {
		t.Fatal(err)
	}
	if c := leader.backend.lastCaller(); c.Forwarded || c.Tenant != "one" {
		t.Errorf("the leader saw %+v", c)
	}
	if client.Address() != leader.address {
		t.Errorf("the next call goes to %s", client.Address())
	}
}

func TestSessionIsWithTheLeaderOnly(t *testing.T) {
	w, leader := solo(t)
	follower := w.node(identity.Voter)
	client := w.client(identity.Worker, "", follower)
	open := func() error {
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		s, err := client.Workers.Session(ctx)
		if err != nil {
			return err
		}
		s.Send(&internalv1.WorkerMessage{Of: &internalv1.WorkerMessage_Hello{Hello: &internalv1.Hello{Version: "v1"}}})
		_, err = s.Receive()
		s.CloseSend()
		s.Close()
		return err
	}
	err := open()
	wantFault(t, err, fault.CodeNoLeader)
	if got := LeaderIn(err); got != leader.address {
		t.Fatalf("advised %q, want %s", got, leader.address)
	}
	client.Avoid(follower.address, LeaderIn(err))
	if err := open(); err != nil {
		t.Fatal(err)
	}
}

func TestOriginIsAnAddressOrNothing(t *testing.T) {
	for header, want := range map[string]string{
		"10.0.0.1:5": "10.0.0.1:5", "[::1]:5": "[::1]:5", "": "", "host:5": "", "10.0.0.1": "",
		"[fe80::1%" + strings.Repeat("z", originBytesMax) + "]:5": "", "10.0.0.1:5\nx": "",
	} {
		if got := parseOrigin(header); got != want {
			t.Errorf("parseOrigin(%q) = %q, want %q", header, got, want)
		}
	}
}

func FuzzForwardedChain(f *testing.F) {
	w := newWorld(f)
	chain := []*x509.Certificate{mustParse(f, w.credential(identity.Operator, "").Certificate().Certificate[0]), w.ca.Root()}
	f.Add(encodeChain(chain))
	f.Add("\r\n" + encodeChain(chain))
	f.Add("")
	f.Add("MAA=")
	f.Fuzz(func(t *testing.T, header string) {
		got, err := decodeChain(header)
		if err != nil {
			if !fault.Is(err, fault.CodeUnauthenticated) {
				t.Fatalf("error %v", err)
			}
			return
		}
		if encodeChain(got) != header {
			t.Fatalf("%q is not what its certificates encode to", header)
		}
	})
}

func TestSlowFollowerPassesOnOnlyProofsThatTheClientVerifies(t *testing.T) {
	w, leader := solo(t)
	follower := w.node(identity.Voter, func(c *Config) { c.Lagging = func() bool { return true } })
	leader.backend.tenants[job(1)] = []string{"one"}
	follower.backend.tenants[job(1)] = []string{"one"}
	jobs, req := w.client(identity.Validator, "one", follower).Jobs, &rppv1.FetchProofRequest{Id: digest(1)}
	if _, err := jobs.FetchProof(t.Context(), req); err != nil || follower.backend.lastCaller().Tenant != "one" {
		t.Errorf("the follower has not answered a client that trusts it: %v", err)
	}
	if _, err := jobs.FetchProof(WillVerify(t.Context()), req); err != nil || !leader.backend.lastCaller().Forwarded {
		t.Errorf("the leader has not answered a client that verifies: %v", err)
	}
}
