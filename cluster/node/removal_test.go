package node

import (
	"context"
	"crypto/rand"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/test/poll"
)

// forgeOperator makes an operator's certificate with a voter's issuer. The certificate belongs to no member.
func (l *life) forgeOperator(voter string) *identity.Credential {
	key, err := identity.NewKey(rand.Reader)
	check(l.t, err)
	csr, err := identity.NewCSR(key)
	check(l.t, err)
	chain, err := l.issuer(voter).Issue(csr, identity.Grant{Role: identity.Operator})
	check(l.t, err)
	forged, err := identity.NewCredential("test", key, chain, l.roots())
	check(l.t, err)
	return forged
}

func TestRemovalOfAVoterClosesConnectionsUnderItsIssuer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLife(t, 3, 1)
		const stolen = "voter-3"
		l.asOperator("moving the leadership", func(ctx context.Context, o *caller.Caller) error { return l.moveLeadershipFrom(ctx, o, stolen) })
		l.settled()
		thief, done := l.clientOf(l.forgeOperator(stolen))
		defer done()
		list := func() error {
			_, err := thief.Cluster.Members(l.ctx, &rppv1.MembersRequest{})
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
	})
}

// Every certificate of a new cluster has the founder's issuer in its chain.
func TestWorkersAcceptMembersAfterTheFounderIsRemoved(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLife(t, 3, 2)
		forged := l.forgeOperator("voter-1")
		poll.Until(l.ctx, t, "the forged certificate is accepted before the removal", 40*time.Second, func() error { return l.serves("worker-2", forged) })

		l.remove("voter-1")
		for _, worker := range []string{"worker-1", "worker-2"} {
			poll.Until(l.ctx, t, worker+" refuses the forged certificate", 40*time.Second, func() error {
				if l.serves(worker, forged) == nil {
					return errors.New("it can still read the status")
				}
				return nil
			})
		}
		for member, dir := range map[string]string{"another worker": l.data("worker-1"), "an operator": l.operatorDir()} {
			poll.Until(l.ctx, t, "a worker accepts "+member, 40*time.Second, func() error { return l.serves("worker-2", l.credential(dir)) })
		}
	})
}

// Without a leader, a restarted voter has only the state of its last snapshot.
func TestRestartedVoterKnowsItsMembers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLife(t, 3, 1)
		l.settled()
		voter := l.awaitLeader()
		removed := l.haunt("worker-1", l.data("worker-1"), true)
		defer removed.close()
		l.backup() // A backup takes a snapshot.
		l.remove("worker-1")
		l.joinAs("auditor", "", "", l.data("auditor"))
		for _, name := range l.members {
			l.kill(name)
		}
		l.start(voter)

		if _, err := caller.Renew(l.ctx, l.calling(l.data("auditor"))); err != nil {
			t.Errorf("a member that the snapshot lacks: %v", err)
		}
		for what, err := range l.attempts(removed, removed.open) {
			if err == nil {
				t.Errorf("the removed worker may %s", what)
			}
		}
	})
}
