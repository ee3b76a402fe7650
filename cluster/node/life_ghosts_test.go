package node

import (
	"context"
	"errors"
	mathrand "math/rand"
	"net"
	"path/filepath"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
)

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
	l.t.Cleanup(g.close)
	_, _ = g.open.Cluster.Members(l.ctx, &rppv1.MembersRequest{}) // opens the connection
	l.ghosts = append(l.ghosts, g)
	return g
}

// clientOf calls the leader with a credential.
func (l *life) clientOf(c *identity.Credential) (*api.Client, func()) {
	return l.clientAt(l.leading(), c)
}

// clientAt calls a node with a credential. It believes every certificate of the cluster,
// and stays on the connection that it has.
func (l *life) clientAt(n *Node, c *identity.Credential) (*api.Client, func()) {
	still := l.now()
	d := transport.NewDialer(transport.DialerConfig{
		Base: l.dialer(), Credentials: frozen{c}, Now: func() time.Time { return still },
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
	_, tries["list members"] = c.Cluster.Members(ctx, &rppv1.MembersRequest{})
	id := g.c.Identity()
	switch id.Role {
	case identity.Operator:
		_, tries["make a token"] = c.Cluster.CreateToken(ctx, &rppv1.CreateTokenRequest{Role: "operator"})
	case identity.Validator:
		_, tries["list jobs"] = c.Jobs.List(ctx, &rppv1.ListRequest{})
	default:
		_, tries["report"] = c.Peer.Report(ctx, &internalv1.ReportRequest{})
	}
	if g.removed || !id.Role.Node() && l.now().Sub(id.NotAfter) > identity.ReturnMax {
		csr, err := identity.NewCSR(g.c.Key())
		if err != nil {
			l.fatal(err)
		}
		_, tries["renew"] = c.Peer.Renew(ctx, &internalv1.RenewRequest{Csr: csr})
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
		Base: l.dialer(), Credentials: frozen{c},
		Verifier: identity.NewVerifier(identity.Trust{Cluster: "test", Roots: l.roots(), Now: l.now}),
	})
	conn, err := d.Dial(ctx, n.APIAddress(), transport.ProtocolRaft, nil)
	if err != nil {
		return err
	}
	defer conn.Close()
	conn.SetReadDeadline(time.Now().Add(5 * time.Second))
	_, err = conn.Read(make([]byte, 1))
	if late := net.Error(nil); errors.As(err, &late) && late.Timeout() {
		return nil // it is kept
	}
	return err
}
