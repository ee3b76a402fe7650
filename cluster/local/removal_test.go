package local

import (
	"context"
	"crypto/rand"
	"errors"
	"testing"
	"time"

	"connectrpc.com/connect"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/test/poll"
)

// An operator's certificate that was made with a stolen issuer belongs to no member.
func TestRemovalOfAVoterClosesConnectionsUnderItsIssuer(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("starts a cluster")
	}
	l := newLife(t)
	const stolen = "voter-3"
	l.asOperator("moving the leadership", func(ctx context.Context, o *caller.Caller) error { return l.unseat(ctx, o, stolen) })
	l.settled()
	key, err := identity.NewKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	csr, err := identity.NewCSR(key)
	if err != nil {
		t.Fatal(err)
	}
	chain, err := l.issuer(stolen).Issue(csr, identity.Grant{Role: identity.Operator})
	if err != nil {
		t.Fatal(err)
	}
	forged, err := identity.NewCredential("test", key, chain, l.roots())
	if err != nil {
		t.Fatal(err)
	}
	thief, done := l.clientOf(forged)
	defer done()
	list := func() error {
		_, err := thief.Cluster.Members(l.ctx, connect.NewRequest(&rppv1.MembersRequest{}))
		return err
	}
	poll.Until(l.ctx, t, "the forged certificate is accepted before the removal", 40*time.Second, list)

	l.remove(stolen)
	poll.Until(l.ctx, t, "the forged certificate is refused", 40*time.Second, func() error {
		if list() == nil {
			return errors.New("it can still list the members")
		}
		return nil
	})
}

// Without a leader, a restarted voter has only the members of its last snapshot.
func TestRestartedVoterDoesNotRenewARemovedMember(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("starts a cluster")
	}
	l := newLife(t)
	l.settled()
	voter := l.awaitLeader()
	removed := l.haunt("worker-1", l.data("worker-1"), true)
	defer removed.close()
	l.backup() // A backup takes a snapshot.
	l.remove("worker-1")
	for _, name := range l.names {
		l.Kill(name)
	}
	l.start(voter)

	csr, err := identity.NewCSR(removed.c.Key())
	if err != nil {
		t.Fatal(err)
	}
	poll.Until(l.ctx, t, "the voter answers", 40*time.Second, func() error {
		_, err := removed.open.Peer.Renew(l.ctx, connect.NewRequest(&internalv1.RenewRequest{Csr: csr}))
		switch {
		case err == nil:
			t.Error("the voter renewed the certificate of a removed worker")
		case !fault.Is(api.FromError(err), fault.CodeNoLeader):
			return err
		}
		return nil
	})
}
