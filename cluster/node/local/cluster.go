package local

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/config"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
	"rpp-node/cluster/node"
	"rpp-node/cluster/node/bootstrap"
	"rpp-node/cluster/worker"
)

// Options say what cluster to run.
type Options struct {
	Dir     string // everything is kept below it
	Cluster string // id
	Voters  int
	Workers int
	// Adapt changes a node's configuration before it starts; nil leaves it.
	Adapt   func(name string, c *config.Config)
	Version string
	Build   string
	Log     func(name string) *slog.Logger
	// Device makes a worker's device of that index.
	Device    func(ctx context.Context, node string, index int) (worker.Device, error)
	Reference func(ctx context.Context) (worker.Device, error)
	// MemoryBytes is the memory of the machine, as in node.Config.
	MemoryBytes int64
	Progress    func(what string)
	// Peers are where voters may be that have moved.
	Peers []string
	// Dial connects a node to an address; nil is TCP. What the nodes say to each other goes
	// through it, but for gossip.
	Dial func(ctx context.Context, node, address string) (net.Conn, error)
	// Now is the clock of all nodes and of who calls them; nil is the machine's.
	Now func() time.Time
	// UserLifetime is the lifetime of users' renewed certificates, as in node.Config.
	UserLifetime time.Duration
}

// Cluster is a running cluster.
type Cluster struct {
	opt   Options
	mu    sync.Mutex
	nodes map[string]*node.Node // guarded by mu; those that run
	names []string              // of all, voters first

	sealed []byte      // the root, if this founded the cluster
	claims []io.Closer // guarded by mu; on ports, which nodes may come back to after Close too
}

// passphrase seals the root of a cluster that nobody is to recover.
var passphrase = []byte("a cluster in one process")

// Start founds a cluster, or goes on with the one that Dir holds, has every node join that
// has not yet, and returns when all voters vote and all workers are connected. Nodes that
// Dir holds beyond Voters and Workers start too: without them there might be no majority.
func Start(ctx context.Context, o Options) (*Cluster, error) {
	if o.Progress == nil {
		o.Progress = func(string) {}
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	if o.Dial == nil {
		o.Dial = dialTCP
	}
	c := &Cluster{opt: o, nodes: map[string]*node.Node{}}
	members, err := c.name()
	if err != nil {
		return nil, err
	}
	if err := c.start(ctx, members); err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

func dialTCP(ctx context.Context, _, address string) (net.Conn, error) {
	return transport.TCP(ctx, address)
}

// name names all nodes, those that Dir holds included, and returns the ones that are
// members already.
func (c *Cluster) name() (members []string, err error) {
	all := func(kind string, wanted int) (count int, err error) {
		for ; ; count++ {
			name := fmt.Sprintf("%s-%d", kind, count+1)
			switch _, err := datadir.ReadMembership(identity.OS, filepath.Join(c.opt.Dir, name)); {
			case err == nil:
				members = append(members, name)
			case !errors.Is(err, datadir.ErrNotMember):
				return count, fmt.Errorf("%s: %w", name, err)
			case count >= wanted:
				return count, nil
			}
			c.names = append(c.names, name)
		}
	}
	if c.opt.Voters, err = all("voter", c.opt.Voters); err == nil {
		c.opt.Workers, err = all("worker", c.opt.Workers)
	}
	return members, err
}

func (c *Cluster) start(ctx context.Context, members []string) error {
	founding := len(members) == 0
	if founding {
		first := c.names[0]
		c.opt.Progress("founding the cluster with " + first)
		if err := c.found(first); err != nil {
			return err
		}
		members = []string{first}
	}
	for _, name := range members {
		if err := c.Restart(ctx, name); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	var known []*rppv1.Member
	if err := c.await(ctx, "a leader", func(s *rppv1.StatusResponse) bool {
		known = s.Members
		return s.Leader != "" && len(s.Members) > 0
	}); err != nil {
		return err
	}
	if founding {
		if err := c.enableCircuits(ctx); err != nil {
			return err
		}
	}
	for _, name := range slices.Clone(c.names) {
		if slices.Contains(members, name) {
			if !slices.ContainsFunc(known, func(m *rppv1.Member) bool { return m.Name == name }) {
				c.leaveOut(name)
			}
			continue
		}
		c.opt.Progress(name + " joins")
		if err := c.join(ctx, name); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		if err := c.Restart(ctx, name); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return c.AwaitAll(ctx)
}

// AwaitAll waits until all voters vote and all workers are connected.
func (c *Cluster) AwaitAll(ctx context.Context) error {
	return c.await(ctx, "all voters to have a vote and all workers to connect", func(s *rppv1.StatusResponse) bool {
		voting, working, leader := 0, 0, c.Node(s.Node)
		for _, m := range s.Members {
			if m.RaftState == "leader" || m.RaftState == "follower" {
				voting++
			}
			if m.Role == identity.Worker.String() && leader != nil && leader.Connected(ctx, m.Name) {
				working++
			}
		}
		return voting == c.opt.Voters && working == c.opt.Workers
	})
}

// leaveOut ends a node that has been removed from the cluster: its certificate is void.
func (c *Cluster) leaveOut(name string) {
	c.opt.Progress(name + " was removed from the cluster and no longer runs")
	c.Kill(name)
	c.names = slices.DeleteFunc(c.names, func(n string) bool { return n == name })
	if name[0] == 'w' {
		c.opt.Workers--
	} else {
		c.opt.Voters--
	}
}

// found founds the cluster with its first voter.
func (c *Cluster) found(first string) error {
	k := c.config(first)
	if err := c.keepPorts(first, &k); err != nil {
		return err
	}
	var err error
	c.sealed, err = bootstrap.Found(bootstrap.Founding{
		Config: k, Cluster: c.opt.Cluster, Passphrase: passphrase, Disk: identity.OS, Now: c.opt.Now, Rand: rand.Reader,
	})
	return err
}

// enableCircuits lets tenants register their own circuits, and keeps the default floors.
func (c *Cluster) enableCircuits(ctx context.Context) error {
	o, err := c.Operator()
	if err != nil {
		return err
	}
	defer o.Close()
	list, err := o.Circuits.List(ctx, &rppv1.ListCircuitsRequest{})
	if err == nil {
		list.Settings.Enabled = true
		_, err = o.Circuits.Configure(ctx, &rppv1.ConfigureCircuitsRequest{Settings: list.Settings})
	}
	if err != nil {
		return fmt.Errorf("enabling registered circuits: %w", err)
	}
	return nil
}

// config is a node's configuration: ports that are free, and what Adapt says.
func (c *Cluster) config(name string) config.Config {
	k := config.Default()
	k.Node.Name, k.Node.Data = name, filepath.Join(c.opt.Dir, name)
	k.Listen = config.Listen{API: "127.0.0.1:0", Gossip: "127.0.0.1:0", HTTP: "127.0.0.1:0"}
	k.Store.Ballast, k.Store.Cache = 1<<20, 8<<20
	if c.opt.Adapt != nil {
		c.opt.Adapt(name, &k)
	}
	return k
}

// await waits until a status is as wanted.
func (c *Cluster) await(ctx context.Context, what string, ok func(*rppv1.StatusResponse) bool) error {
	for {
		if n := c.Leader(); n != nil {
			if s, err := n.ClusterStatus(ctx); err == nil && ok(s) {
				return nil
			}
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("waiting for %s: %w", what, ctx.Err())
		case <-time.After(20 * time.Millisecond):
		}
	}
}

// Leader is the node that leads, nil during an election.
func (c *Cluster) Leader() *node.Node {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, name := range c.names {
		if n := c.nodes[name]; n != nil && n.Leading() {
			return n
		}
	}
	return nil
}

// Node is a node that runs, nil if it does not.
func (c *Cluster) Node(name string) *node.Node {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.nodes[name]
}

// Names lists all nodes, voters first, whether they run or not.
func (c *Cluster) Names() []string { return c.names }

// Addresses lists where the APIs of the voters that run are.
func (c *Cluster) Addresses() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	var list []string
	for _, name := range c.names[:c.opt.Voters] {
		if n := c.nodes[name]; n != nil {
			list = append(list, n.APIAddress())
		}
	}
	return list
}

// Close ends every node, all at the same time: none has to wait for another to notice.
func (c *Cluster) Close() error {
	all := make([]error, len(c.names))
	var ending sync.WaitGroup
	for i, name := range c.names {
		ending.Go(func() { all[i] = c.Kill(name) })
	}
	ending.Wait()
	return errors.Join(all...)
}

// Kill ends a node without a farewell, Stop as an operator would.
func (c *Cluster) Kill(name string) error { return c.end(name, (*node.Node).Kill) }
func (c *Cluster) Stop(name string) error { return c.end(name, (*node.Node).Close) }

func (c *Cluster) end(name string, how func(*node.Node) error) error {
	c.mu.Lock()
	n := c.nodes[name]
	delete(c.nodes, name)
	c.mu.Unlock()
	if n == nil {
		return nil
	}
	return how(n)
}

// Restart starts a node from its directory.
func (c *Cluster) Restart(ctx context.Context, name string) error {
	k := c.config(name)
	if err := c.keepPorts(name, &k); err != nil {
		return err
	}
	devices := 0
	if k.Devices.Count > 0 {
		devices = k.Devices.Count
	} else if k.Devices.Count < 0 && name[0] == 'w' {
		devices = 1
	}
	n, err := node.Open(ctx, node.Config{
		Config: k, Version: c.opt.Version, Build: c.opt.Build, Log: c.opt.Log(name), Now: c.opt.Now, Rand: rand.Reader,
		Disk: identity.OS, Listen: listen, Devices: devices, Peers: c.opt.Peers, Reference: c.opt.Reference, MemoryBytes: c.opt.MemoryBytes,
		UserLifetime: c.opt.UserLifetime,
		Dial:         func(ctx context.Context, address string) (net.Conn, error) { return c.opt.Dial(ctx, name, address) },
		Device:       func(ctx context.Context, i int) (worker.Device, error) { return c.opt.Device(ctx, name, i) },
	})
	if err != nil {
		return err
	}
	c.mu.Lock()
	c.nodes[name] = n
	c.mu.Unlock()
	return nil
}

// join has a node join with a fresh token.
func (c *Cluster) join(ctx context.Context, name string) error {
	role := identity.Voter
	if name[0] == 'w' {
		role = identity.Worker
	}
	k := c.config(name)
	if err := c.keepPorts(name, &k); err != nil {
		return err
	}
	t, err := c.token(ctx, role, "")
	if err != nil {
		return err
	}
	_, err = bootstrap.Join(ctx, bootstrap.Joining{
		Token: t, Data: k.Node.Data, Name: name, APIAddress: k.Listen.API, GossipAddress: k.Listen.Gossip,
		Version: c.opt.Version, Disk: identity.OS, Now: c.opt.Now, Rand: rand.Reader, Dial: transport.TCP,
	})
	return err
}

// Operator calls the cluster as its first operator.
func (c *Cluster) Operator() (*caller.Caller, error) {
	return c.caller(datadir.OperatorDir(filepath.Join(c.opt.Dir, c.names[0])))
}

func (c *Cluster) caller(dir string) (*caller.Caller, error) {
	return caller.Open(caller.Options{
		Dir: dir, Addresses: c.Addresses(), WaitOnOverload: true, Disk: identity.OS, Now: c.opt.Now, Rand: rand.Reader, Dial: transport.TCP,
	})
}

// Validator has a validator of a tenant join, unless it has, and calls the cluster as it.
func (c *Cluster) Validator(ctx context.Context, tenant string) (*caller.Caller, error) {
	dir := filepath.Join(c.opt.Dir, "validator-"+tenant)
	if _, err := datadir.ReadMembership(identity.OS, dir); !errors.Is(err, datadir.ErrNotMember) {
		if err != nil {
			return nil, err
		}
		return c.caller(dir)
	}
	t, err := c.token(ctx, identity.Validator, tenant)
	if err != nil {
		return nil, err
	}
	_, err = bootstrap.Join(ctx, bootstrap.Joining{
		Token: t, Data: dir, Version: c.opt.Version, Disk: identity.OS, Now: c.opt.Now, Rand: rand.Reader, Dial: transport.TCP,
	})
	if err != nil {
		return nil, err
	}
	return c.caller(dir)
}

// token makes a join token as the operator.
func (c *Cluster) token(ctx context.Context, role identity.Role, tenant string) (identity.Token, error) {
	o, err := c.Operator()
	if err != nil {
		return identity.Token{}, err
	}
	defer o.Close()
	var resp *rppv1.CreateTokenResponse
	err = despiteElections(func() (err error) { // A token that is created twice does no harm, and expires.
		if resp, err = o.Cluster.CreateToken(ctx, &rppv1.CreateTokenRequest{Role: role.String(), Tenant: tenant}); err != nil {
			return api.FromError(err)
		}
		return nil
	})
	if err != nil {
		return identity.Token{}, err
	}
	return identity.ParseToken(resp.Token)
}
