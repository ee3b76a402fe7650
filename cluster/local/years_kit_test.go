package local

import (
	"context"
	"crypto/rand"
	"crypto/x509"
	"errors"
	"fmt"
	mathrand "math/rand"
	"net"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"connectrpc.com/connect"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/bootstrap"
	"rpp-node/cluster/caller"
	"rpp-node/cluster/config"
	"rpp-node/cluster/datadir"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/node"
	"rpp-node/cluster/test/poll"
	"rpp-node/cluster/transport"
)

const day = 24 * time.Hour

// life is a cluster whose clock jumps, with those who come back to it and those who must not.
type life struct {
	*world
	ctx   context.Context
	t     *testing.T
	ahead atomic.Int64 // of the machine's clock
	root  *identity.CA
	names []string // nodes that are members, voters first
	joins int

	tenants map[string]string // directories of validators
	ghosts  []*ghost

	lockouts, expired, revoked, recovered int
	failures                              []string
}

func newLife(t *testing.T, change ...func(*Options)) *life {
	l := &life{t: t, tenants: map[string]string{}}
	t.Cleanup(func() { // The log of the nodes is long, so the failures are repeated after it.
		for _, failure := range l.failures {
			t.Log(failure)
		}
	})
	useClock := func(o *Options) { o.Now = l.now }
	_, l.world = start(t, 3, 1, append(change, useClock)...)
	var cancel context.CancelFunc
	l.ctx, cancel = context.WithTimeout(t.Context(), 25*time.Minute) // a life is long
	t.Cleanup(cancel)
	l.names = slices.Clone(l.world.names)
	t.Cleanup(func() { // the world knows those that it began with
		for _, name := range l.names {
			l.Kill(name)
		}
	})
	s, err := identity.ParseSealedRoot(l.sealed)
	if err != nil {
		t.Fatal(err)
	}
	if l.root, err = s.Open(passphrase, l.now, rand.Reader); err != nil {
		t.Fatal(err)
	}
	return l
}

// roots are those that the voters pin today.
func (l *life) roots() []*x509.Certificate {
	list, err := identity.OpenDir(identity.OS, filepath.Join(l.data(l.voters()[0]), "identity")).Roots()
	if err != nil {
		l.fatal(err)
	}
	return list
}

func (l *life) now() time.Time { return time.Now().Add(time.Duration(l.ahead.Load())) }

// fail reports a failure with the cluster's date.
func (l *life) fail(format string, args ...any) {
	l.t.Helper()
	failure := l.now().Format(time.DateOnly) + ": " + fmt.Sprintf(format, args...)
	l.failures = append(l.failures, failure)
	l.t.Error(failure)
}

// fatal is like fail, but ends the test.
func (l *life) fatal(err error) {
	l.t.Helper()
	l.fail("%v", err)
	l.t.FailNow()
}

// until ends the test unless try succeeds within the time that a few elections take.
func (l *life) until(what string, try func() error) {
	l.t.Helper()
	if err := poll.Retry(l.ctx, 40*time.Second, try); err != nil {
		l.fatal(fmt.Errorf("waiting for %q: %w", what, err))
	}
}

// lockedOut counts somebody honest who does not get back in by the documented way.
func (l *life) lockedOut(who string, err error) {
	l.lockouts++
	l.fail("%s is locked out: %v", who, err)
}

func (l *life) data(name string) string { return filepath.Join(l.opt.Dir, name) }

func (l *life) voters() (list []string) {
	for _, name := range l.names {
		if name[0] == 'v' {
			list = append(list, name)
		}
	}
	return list
}

func (l *life) calling(dir string) caller.Options {
	var addresses []string
	for _, name := range l.voters() {
		if n := l.Node(name); n != nil {
			addresses = append(addresses, n.APIAddress())
		}
	}
	return caller.Options{Dir: dir, Addresses: addresses, Patient: true, Disk: identity.OS, Now: l.now, Rand: rand.Reader, Dial: transport.TCP}
}

// person calls as whoever is in a directory, as the commands do: a certificate that has ended
// is renewed first.
func (l *life) person(dir string) (*caller.Caller, error) {
	c, err := caller.Open(l.calling(dir))
	if errors.Is(err, caller.ErrExpired) {
		ctx, cancel := context.WithTimeout(l.ctx, 20*time.Second)
		defer cancel()
		if _, err = caller.Renew(ctx, l.calling(dir)); err == nil {
			c, err = caller.Open(l.calling(dir))
		}
	}
	return c, err
}

// operator is the operator of a voter's machine, brought back by the voter if need be.
func (l *life) operator() *caller.Caller {
	home := l.data(l.voters()[0])
	c, err := l.person(datadir.OperatorDir(home))
	if err != nil {
		ctx, cancel := context.WithTimeout(l.ctx, 20*time.Second)
		defer cancel()
		if _, err = caller.Readmit(ctx, home, l.calling("")); err == nil {
			c, err = l.person(datadir.OperatorDir(home))
		}
	}
	if err != nil {
		l.lockedOut("the operator of "+home, err)
		l.t.FailNow()
	}
	return c
}

// asOperator makes a call that has to succeed, within what an election takes.
func (l *life) asOperator(what string, do func(context.Context, *caller.Caller) error) {
	l.t.Helper()
	o := l.operator()
	defer o.Close()
	ctx, cancel := context.WithTimeout(l.ctx, 40*time.Second)
	defer cancel()
	for {
		err := do(ctx, o)
		if err == nil {
			return
		}
		select {
		case <-ctx.Done():
			l.lockedOut("the operator, "+what, api.FromError(err))
			return
		case <-time.After(100 * time.Millisecond):
		}
	}
}

func (l *life) token(role, tenant string) (k identity.Token) {
	l.asOperator("making a token", func(ctx context.Context, o *caller.Caller) error {
		resp, err := o.Cluster.CreateToken(ctx, connect.NewRequest(&rppv1.CreateTokenRequest{Role: role, Tenant: tenant}))
		if err == nil {
			k, err = identity.ParseToken(resp.Msg.Token)
		}
		return err
	})
	return k
}

// joinAs joins with a fresh token.
func (l *life) joinAs(role, tenant, name, dir string) {
	l.t.Helper()
	j := bootstrap.Joining{
		Token: l.token(role, tenant), Data: dir, Name: name, Version: "test", Disk: identity.OS, Now: l.now, Rand: rand.Reader, Dial: transport.TCP,
	}
	if name != "" {
		k := config.Config{}
		if err := l.keepPorts(name, &k); err != nil {
			l.fatal(err)
		}
		j.APIAddress, j.GossipAddress = k.Listen.API, k.Listen.Gossip
	}
	if _, err := bootstrap.Join(l.ctx, j); err != nil {
		l.lockedOut("newcomer "+name+tenant, err)
	}
}

// newcomer is a node that joins and starts.
func (l *life) newcomer(role string) string {
	l.joins++
	name := fmt.Sprintf("%s-%d", role, 10+l.joins)
	l.joinAs(role, "", name, l.data(name))
	l.start(name)
	if role == "voter" {
		l.names = append([]string{name}, l.names...)
	} else {
		l.names = append(l.names, name)
	}
	return name
}

func (l *life) start(names ...string) {
	for _, name := range names {
		if err := l.Restart(l.ctx, name); err != nil {
			l.lockedOut(name, err)
		}
	}
}

// validator calls for a tenant. One that was away for too long joins again, with a token.
func (l *life) validator(tenant string) *caller.Caller {
	if dir := l.tenants[tenant]; dir != "" {
		if c, err := l.person(dir); err == nil {
			return c
		} else if !errors.Is(err, caller.ErrExpired) {
			l.lockedOut("the validator of "+tenant, err)
		}
	}
	l.joins++
	dir := filepath.Join(l.opt.Dir, fmt.Sprintf("%s-%d", tenant, l.joins))
	l.joinAs("validator", tenant, "", dir)
	l.tenants[tenant] = dir
	c, err := l.person(dir)
	if err != nil {
		l.lockedOut("the validator of "+tenant, err)
		l.t.FailNow()
	}
	return c
}

// settled waits until every member that runs is back: voters vote, workers have sessions, and
// all have certificates that count.
func (l *life) settled() {
	l.t.Helper()
	ctx, cancel := context.WithTimeout(l.ctx, 40*time.Second)
	defer cancel()
	for {
		err := l.missing(ctx)
		if err == nil {
			return
		}
		select {
		case <-ctx.Done():
			l.lockedOut("a node", err)
			l.t.FailNow()
		case <-time.After(50 * time.Millisecond):
		}
	}
}

// leading is the node that leads, among those that are members today.
func (l *life) leading() *node.Node {
	for _, name := range l.names {
		if n := l.Node(name); n != nil && n.Leading() {
			return n
		}
	}
	return nil
}

// awaitLeader returns the name of the leader among the current members. The expiry of certificates can cause an election.
func (l *life) awaitLeader() (name string) {
	l.t.Helper()
	l.until("a node leads", func() error {
		n := l.leading()
		if n == nil {
			return errors.New("there is no leader")
		}
		name = n.Name()
		return nil
	})
	return name
}

func (l *life) missing(ctx context.Context) error {
	n := l.leading()
	if n == nil {
		return errors.New("nobody leads")
	}
	s, err := n.ClusterStatus(ctx)
	if err != nil {
		return err
	}
	for _, name := range l.names {
		if l.Node(name) == nil {
			continue
		}
		i := slices.IndexFunc(s.Members, func(m *rppv1.Member) bool { return m.Name == name })
		switch {
		case i < 0:
			return fmt.Errorf("%s is no member", name)
		case name[0] == 'v' && s.Members[i].RaftState != "leader" && s.Members[i].RaftState != "follower":
			return fmt.Errorf("%s does not vote: %q", name, s.Members[i].RaftState)
		case name[0] == 'w' && len(s.Members[i].Devices) == 0:
			return fmt.Errorf("%s has no session", name)
		}
		// A node saves a new certificate before it uses that certificate, so the file is not enough.
		if id := l.Node(name).Identity(); id.Ended(l.now()) {
			return fmt.Errorf("%s has a certificate that ended at %s", name, id.NotAfter)
		}
	}
	return nil
}

// ghost is somebody whose certificate counts no more. It has a connection that it opened when
// it did, and makes new ones.
type ghost struct {
	name    string
	c       *identity.Credential
	removed bool
	open    *api.Client
	close   func()
}

type frozen struct{ *identity.Credential }

// haunt keeps what a member has today, to try it when it should not count any more.
func (l *life) haunt(name, dir string, removed bool) *ghost {
	c, err := identity.OpenDir(identity.OS, filepath.Join(dir, "identity")).Load("test")
	if err != nil {
		l.fatal(err)
	}
	g := &ghost{name: name, c: c, removed: removed}
	g.open, g.close = l.clientOf(c)
	_, _ = g.open.Cluster.Members(l.ctx, connect.NewRequest(&rppv1.MembersRequest{})) // opens the connection
	l.ghosts = append(l.ghosts, g)
	return g
}

// clientOf calls the leader with a credential.
func (l *life) clientOf(c *identity.Credential) (*api.Client, func()) {
	return l.clientAt(l.leading(), c)
}

// clientAt calls a node with a credential. It believes every certificate of the cluster,
// and stays on the connection that it has.
func (l *life) clientAt(n *node.Node, c *identity.Credential) (*api.Client, func()) {
	still := l.now()
	d := transport.NewDialer(transport.DialerConfig{
		Base: transport.TCP, Credentials: frozen{c}, Now: func() time.Time { return still },
		Verifier: identity.NewVerifier(identity.Trust{Cluster: "test", Roots: l.roots(), Now: l.now}),
	})
	h := d.HTTPClient(nil)
	var addresses []string
	if n != nil {
		addresses = []string{n.APIAddress()}
	}
	return api.NewClient(api.ClientConfig{HTTP: h, Addresses: addresses, Rand: mathrand.New(mathrand.NewSource(1)), Once: true}), h.CloseIdleConnections
}

// probe has every ghost try what it could do once, over its old connection and a new one.
func (l *life) probe() {
	l.t.Helper()
	kept := l.ghosts[:0]
	for _, g := range l.ghosts {
		if !g.removed && !g.c.Identity().Ended(l.now()) {
			kept = append(kept, g)
			continue // it counts
		}
		fresh, done := l.clientOf(g.c)
		for how, c := range map[string]*api.Client{"its old connection": g.open, "a new connection": fresh} {
			for what, err := range l.attempts(g, c) {
				if err != nil {
					continue
				}
				if g.removed {
					l.revoked++
				} else {
					l.expired++
				}
				l.fail("%s, whose certificate ended at %s (removed: %v), may %s over %s", g.name, g.c.Identity().NotAfter.Format(time.DateOnly), g.removed, what, how)
			}
		}
		done()
		if g.removed && len(kept) < 12 {
			kept = append(kept, g) // for good
		} else {
			g.close()
		}
	}
	l.ghosts = kept
}

// attempts are calls of all kinds that the role had a right to, and a renewal where that must
// fail too.
func (l *life) attempts(g *ghost, c *api.Client) map[string]error {
	ctx, cancel := context.WithTimeout(l.ctx, 10*time.Second)
	defer cancel()
	tries := map[string]error{}
	_, tries["list members"] = c.Cluster.Members(ctx, connect.NewRequest(&rppv1.MembersRequest{}))
	id := g.c.Identity()
	switch id.Role {
	case identity.Operator:
		_, tries["make a token"] = c.Cluster.CreateToken(ctx, connect.NewRequest(&rppv1.CreateTokenRequest{Role: "operator"}))
	case identity.Validator:
		_, tries["list jobs"] = c.Jobs.List(ctx, connect.NewRequest(&rppv1.ListRequest{}))
	default:
		_, tries["report"] = c.Peer.Report(ctx, connect.NewRequest(&internalv1.ReportRequest{}))
	}
	if g.removed || !id.Role.Node() && l.now().Sub(id.NotAfter) > identity.ReturnMax {
		csr, err := identity.NewCSR(g.c.Key())
		if err != nil {
			l.fatal(err)
		}
		_, tries["renew"] = c.Peer.Renew(ctx, connect.NewRequest(&internalv1.RenewRequest{Csr: csr}))
	}
	if id.Role == identity.Voter {
		tries["speak Raft"] = l.raftAs(ctx, g.c)
	}
	return tries
}

// raftAs opens a connection for Raft, which the other side closes if it does not believe.
func (l *life) raftAs(ctx context.Context, c *identity.Credential) error {
	n := l.leading()
	if n == nil {
		return errors.New("nobody leads")
	}
	d := transport.NewDialer(transport.DialerConfig{
		Base: transport.TCP, Credentials: frozen{c},
		Verifier: identity.NewVerifier(identity.Trust{Cluster: "test", Roots: l.roots(), Now: l.now}),
	})
	conn, err := d.Dial(ctx, n.APIAddress(), transport.ProtocolRaft, nil)
	if err != nil {
		return err
	}
	defer conn.Close()
	conn.SetReadDeadline(time.Now().Add(5 * time.Second)) // A busy machine needs time to refuse the connection.
	_, err = conn.Read(make([]byte, 1))
	if late := net.Error(nil); errors.As(err, &late) && late.Timeout() {
		return nil // it is kept
	}
	return err
}
