package node

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"log/slog"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/config"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/identity/identitytest"
	"rpp-node/cluster/node/bootstrap"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/test/fakedisk"
	"rpp-node/cluster/test/fakenet"
	"rpp-node/cluster/test/poll"
	"rpp-node/cluster/worker"
	"rpp-node/prover/platform/testenv"
)

// world runs nodes in the virtual time of a synctest bubble, on a network in memory. Every part of a node is real,
// and a test can call the parts directly or through the API. Only the devices are stand-ins.
type world struct {
	t      *testing.T
	dir    string
	net    *fakenet.Gossip
	adapt  []func(*config.Config)
	ahead  atomic.Int64 // how far the clocks are ahead of the bubble's time
	delay  atomic.Int64 // the longest delay of the network
	rate   atomic.Int64 // the bytes per second that the caller of a connection receives; 0 for no limit
	intake atomic.Int64 // the same for the node that has accepted a connection
	rule   atomic.Pointer[rule]
	device worker.Device // if it is set, it replaces the stand-in of the next worker
	log    journal

	startWith func(*Config) // if it is set, it changes the configuration of each start

	names []string // voters first
	hosts map[string]*host
	op    *caller.Caller
	seed  uint64 // of the latest witness

	sealedRoot []byte
}

const passphrase = "of a test's cluster"

// host is the machine of a node.
type host struct {
	api, gossip *fakenet.GossipTransport
	disk        *fakedisk.Disk // set at the first start
	dropsLarge  atomic.Bool    // the link loses full-sized packets
	node        *Node          // nil while the node is down
}

func init() {
	identitytest.SealCheaply()
	testenv.UseRecordedNonces()
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantCode(t *testing.T, what string, err error, codes ...fault.Code) {
	t.Helper()
	if !slices.ContainsFunc(codes, func(c fault.Code) bool { return fault.Is(err, c) }) {
		t.Errorf("%s: %v, want %v", what, err, codes)
	}
}

// found prepares the directory of voter-1, but does not start the node.
func found(t *testing.T, adapt ...func(*config.Config)) *world {
	w := &world{t: t, dir: t.TempDir(), net: fakenet.NewGossip(1), adapt: adapt, hosts: map[string]*host{}}
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(w.log.tail())
		}
		for _, name := range w.names {
			w.kill(name)
		}
		time.Sleep(time.Hour) // A bubble must not end before its last timeouts have expired.
	})
	var err error
	w.sealedRoot, err = bootstrap.Found(bootstrap.Founding{
		Config: w.config("voter-1"), Cluster: "test", Passphrase: []byte(passphrase), Disk: identity.OS, Now: w.now, Rand: rand.Reader,
	})
	check(t, err)
	return w
}

// start returns when every voter has a vote and every worker has a session with the leader.
func start(t *testing.T, voters, workers int, adapt ...func(*config.Config)) (context.Context, *world) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	t.Cleanup(cancel)
	w := found(t, adapt...)
	w.open("voter-1")
	first := w.leader()
	w.op = w.caller(w.operatorDir(), true)
	for i := 2; i <= voters; i++ {
		w.add(fmt.Sprintf("voter-%d", i))
	}
	poll.True(t, "all voters have a vote", func() bool { return len(first.commit.Voters()) == voters })
	for i := 1; i <= workers; i++ {
		n := w.add(fmt.Sprintf("worker-%d", i))
		poll.True(t, "the worker has a session", func() bool { return first.Connected(ctx, n.Name()) })
	}
	return ctx, w
}

// add lets a node join in the role with which its name begins, and starts it.
func (w *world) add(name string) *Node {
	w.t.Helper()
	k, _ := w.newToken(&rppv1.CreateTokenRequest{Role: kindOf(name)})
	j, c := w.joining(k, name), w.config(name)
	j.Data, j.APIAddress, j.GossipAddress = c.Node.Data, c.Listen.API, c.Listen.Gossip
	check(w.t, join(w.t.Context(), j))
	return w.open(name)
}

func (w *world) now() time.Time          { return time.Now().Add(time.Duration(w.ahead.Load())) }
func (w *world) data(name string) string { return filepath.Join(w.dir, name) }
func (w *world) operatorDir() string     { return datadir.OperatorDir(w.data("voter-1")) }
func (w *world) node(name string) *Node  { return w.hosts[name].node }

// config returns the configuration of a node, and gives a new node its host.
func (w *world) config(name string) config.Config {
	if w.hosts[name] == nil {
		w.hosts[name] = &host{api: w.net.Transport(), gossip: w.net.Transport()}
		w.names = append(w.names, name)
	}
	c := config.Default()
	c.Node.Name, c.Node.Data = name, w.data(name)
	c.Listen = config.Listen{API: w.hosts[name].api.Address(), Gossip: w.hosts[name].gossip.Address()}
	c.Store.Ballast, c.Store.Cache = 1<<20, 8<<20
	c.Limits.WaitForWorker, c.Limits.QueueWait = config.Duration(time.Hour), config.Duration(time.Hour)
	for _, adapt := range w.adapt {
		adapt(&c)
	}
	return c
}

func (w *world) tryOpen(name string) (err error) {
	h := w.hosts[name]
	h.disk = cmp.Or(h.disk, fakedisk.New())
	c := Config{
		Config: w.config(name), Version: "test", Build: "test", Now: w.now, Rand: rand.Reader, Disk: identity.OS,
		Log:  slog.New(slog.NewTextHandler(&w.log, &slog.HandlerOptions{Level: slog.LevelDebug})).With("node", name),
		Dial: w.dialer(), Gossip: w.net.Again(h.gossip), Stores: h.disk,
		Listen: func(string) (net.Listener, error) { return limitedListener{listen(w.net.Again(h.api)), &w.intake}, nil },
		Device: func(context.Context, int) (worker.Device, error) {
			return cmp.Or[worker.Device](w.device, standIn{w, name + "/0"}), nil
		},
		Reference: func(context.Context) (worker.Device, error) { return standIn{w, "reference"}, nil },
	}
	h.limitPackets(&c)
	if strings.HasPrefix(name, "worker") {
		c.Devices = 1
	}
	if w.startWith != nil {
		w.startWith(&c)
	}
	h.node, err = Open(w.t.Context(), c)
	return err
}

func (w *world) open(name string) *Node {
	w.t.Helper()
	check(w.t, w.tryOpen(name))
	return w.node(name)
}

func (w *world) kill(name string) { w.end(name, (*Node).Kill) }
func (w *world) stop(name string) { w.end(name, (*Node).Close) }

func (w *world) end(name string, how func(*Node) error) {
	if h := w.hosts[name]; h.node != nil {
		if err := how(h.node); err != nil {
			w.t.Errorf("stopping %s: %v", name, err)
		}
		h.node = nil
	}
}

// leader waits until a node leads and has become a member.
func (w *world) leader() (n *Node) {
	w.t.Helper()
	poll.True(w.t, "a leader", func() bool {
		return slices.ContainsFunc(w.names, func(name string) (member bool) {
			if n = w.node(name); n != nil && n.Leading() {
				n.machine.View(func(s *fsm.State) { _, member = s.Member(n.ID()) })
			}
			return member
		})
	})
	return n
}

func (w *world) status() *rppv1.StatusResponse {
	w.t.Helper()
	s, err := w.leader().ClusterStatus(w.t.Context())
	check(w.t, err)
	return s
}

// audited counts the records of an action in a node's audit log.
func (w *world) audited(n *Node, action string) (count int) {
	w.t.Helper()
	records, err := n.Audit().Scan(1, int(n.Audit().Head().Sequence))
	check(w.t, err)
	for _, r := range records {
		if r.Action == action {
			count++
		}
	}
	return count
}

func (w *world) newToken(req *rppv1.CreateTokenRequest) (k identity.Token, id string) {
	w.t.Helper()
	resp, err := w.op.Cluster.CreateToken(w.t.Context(), req)
	check(w.t, err)
	k, err = identity.ParseToken(resp.Token)
	check(w.t, err)
	return k, resp.Id
}

// joining describes a newcomer with its own directory, and with an address at which nothing listens.
func (w *world) joining(k identity.Token, name string) bootstrap.Joining {
	at := w.net.Transport().Address()
	w.net.Kill(at)
	return bootstrap.Joining{
		Token: k, Data: filepath.Join(w.t.TempDir(), "data"), Name: name, APIAddress: at, GossipAddress: at,
		Version: "test", Disk: identity.OS, Now: w.now, Rand: rand.Reader, Dial: w.dialer(),
	}
}

func join(ctx context.Context, j bootstrap.Joining) error {
	_, err := bootstrap.Join(ctx, j)
	return err
}

// validator lets a validator of a tenant join, in the directory w.data(tenant).
func (w *world) validator(tenant string) *caller.Caller {
	w.t.Helper()
	k, _ := w.newToken(&rppv1.CreateTokenRequest{Role: "validator", Tenant: tenant})
	j := w.joining(k, "")
	j.Data = w.data(tenant)
	check(w.t, join(w.t.Context(), j))
	return w.caller(j.Data, true)
}

// callAt calls the nodes at those addresses, or any voter, and does not wait for a busy cluster.
func (w *world) callAt(dir string, addresses ...string) *caller.Caller {
	return w.caller(dir, false, addresses...)
}

func (w *world) caller(dir string, waitOnOverload bool, addresses ...string) *caller.Caller {
	w.t.Helper()
	c, err := caller.Open(caller.Options{
		Dir: dir, Addresses: addresses, WaitOnOverload: waitOnOverload, Disk: identity.OS, Now: w.now, Rand: rand.Reader, Dial: w.dialer(),
	})
	check(w.t, err)
	w.t.Cleanup(c.Close)
	return c
}

// setDelay makes each message take between shortest and longest.
func (w *world) setDelay(shortest, longest time.Duration) {
	w.delay.Store(int64(longest))
	w.net.Delay(shortest, longest)
}

// dialer connects from a new address of the network.
func (w *world) dialer() func(context.Context, string) (net.Conn, error) {
	from := w.net.Transport()
	return func(_ context.Context, to string) (net.Conn, error) {
		c, err := from.DialTimeout(to, time.Duration(w.delay.Load()))
		if err != nil {
			return nil, &net.OpError{Op: "dial", Err: err}
		}
		return limitedConn{c, &w.rate}, nil
	}
}

// limitedConn receives at a limited rate.
type limitedConn struct {
	net.Conn
	rate *atomic.Int64
}

func (c limitedConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if rate := c.rate.Load(); rate > 0 {
		time.Sleep(time.Duration(n) * time.Second / time.Duration(rate))
	}
	return n, err
}

// limitedListener accepts connections that receive at a limited rate.
type limitedListener struct {
	net.Listener
	rate *atomic.Int64
}

func (l limitedListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return limitedConn{c, l.rate}, nil
}

// listener accepts the streams of a transport.
type listener struct {
	*fakenet.GossipTransport
	closed <-chan struct{}
	close  func()
}

func listen(t *fakenet.GossipTransport) net.Listener {
	ctx, cancel := context.WithCancel(context.Background())
	return &listener{t, ctx.Done(), cancel}
}

func (l *listener) Addr() net.Addr { return address(l.Address()) }
func (l *listener) Close() error   { l.close(); return l.Shutdown() }

func (l *listener) Accept() (net.Conn, error) {
	select {
	case c := <-l.StreamCh():
		return c, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

// journal keeps what all nodes log.
type journal struct {
	mu   sync.Mutex
	text strings.Builder // guarded by mu
}

func (j *journal) Write(b []byte) (int, error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.text.Write(b)
}

func (j *journal) String() string {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.text.String()
}

func (j *journal) count(text string) int { return strings.Count(j.String(), text) }

func (j *journal) tail() string {
	text := j.String()
	return text[max(0, len(text)-4096):]
}
