package node

import (
	"context"
	"crypto/rand"
	"crypto/x509"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/config"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/bootstrap"
	"rpp-node/cluster/test/poll"
)

const day = 24 * time.Hour

// life is a cluster whose clock jumps, with those who come back to it and those who must not.
type life struct {
	*world
	ctx     context.Context
	root    *identity.CA
	members []string // the nodes that are members, voters first
	joins   int
	// copyTime is how long a new voter needs for the proofs on a slow link.
	copyTime time.Duration

	tenants map[string]string // directories of validators
	ghosts  []*ghost

	lockouts, expired, revoked, recovered int
	failures                              []string
}

func newLife(t *testing.T, voters, workers int, adapt ...func(*config.Config)) *life {
	l := &life{tenants: map[string]string{}}
	t.Cleanup(func() { // The log of the nodes is long, so the failures are repeated after it.
		for _, failure := range l.failures {
			t.Log(failure)
		}
	})
	adapt = append(adapt, func(c *config.Config) { c.Limits.WaitForWorker = config.Duration(7 * day) })
	_, l.world = start(t, voters, workers, adapt...)
	var cancel context.CancelFunc
	l.ctx, cancel = context.WithTimeout(t.Context(), 6*time.Hour)
	t.Cleanup(cancel)
	l.members = slices.Clone(l.names)
	sealed, err := identity.ParseSealedRoot(l.sealedRoot)
	check(t, err)
	l.root, err = sealed.Open([]byte(passphrase), l.now, rand.Reader)
	check(t, err)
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

func (l *life) voters() (list []string) {
	for _, name := range l.members {
		if name[0] == 'v' {
			list = append(list, name)
		}
	}
	return list
}

func (l *life) calling(dir string) caller.Options {
	var addresses []string
	for _, name := range l.voters() {
		if n := l.node(name); n != nil {
			addresses = append(addresses, n.APIAddress())
		}
	}
	return caller.Options{Dir: dir, Addresses: addresses, WaitOnOverload: true, Disk: identity.OS, Now: l.now, Rand: rand.Reader, Dial: l.dialer()}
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

func (l *life) token(role, tenant string) identity.Token {
	return l.requestToken(&rppv1.CreateTokenRequest{Role: role, Tenant: tenant})
}

func (l *life) requestToken(request *rppv1.CreateTokenRequest) (k identity.Token) {
	l.asOperator("making a token", func(ctx context.Context, o *caller.Caller) error {
		resp, err := o.Cluster.CreateToken(ctx, request)
		if err == nil {
			k, err = identity.ParseToken(resp.Token)
		}
		return err
	})
	return k
}

// joinAs joins with a fresh token.
func (l *life) joinAs(role, tenant, name, dir string) {
	l.t.Helper()
	j := bootstrap.Joining{
		Token: l.token(role, tenant), Data: dir, Name: name, Version: "test", Disk: identity.OS, Now: l.now, Rand: rand.Reader, Dial: l.dialer(),
	}
	if name != "" {
		k := l.config(name)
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
		l.members = append([]string{name}, l.members...)
	} else {
		l.members = append(l.members, name)
	}
	return name
}

func (l *life) start(names ...string) {
	for _, name := range names {
		if err := l.tryOpen(name); err != nil {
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
	dir := filepath.Join(l.dir, fmt.Sprintf("%s-%d", tenant, l.joins))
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
	ctx, cancel := context.WithTimeout(l.ctx, 40*time.Second+l.copyTime)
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
func (l *life) leading() *Node {
	for _, name := range l.members {
		if n := l.node(name); n != nil && n.Leading() {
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
	for _, name := range l.members {
		if l.node(name) == nil {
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
		if id := l.node(name).Identity(); id.Ended(l.now()) {
			return fmt.Errorf("%s has a certificate that ended at %s", name, id.NotAfter)
		}
	}
	return nil
}
