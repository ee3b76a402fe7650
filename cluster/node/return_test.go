package node

import (
	"context"
	"errors"
	"path/filepath"
	"testing"
	"testing/synctest"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/test/poll"
	"rpp-node/prover/platform/testenv"
)

// After a hundred days without power every certificate has ended. The nodes come back by
// themselves, the operator by the word of a voter, which the audit log keeps; an operator who
// was removed does not.
func TestBackAfterAHundredDays(t *testing.T) {
	testenv.Long(t)
	synctest.Test(t, func(t *testing.T) {
		l := newLife(t, 3, 1)
		home, away := l.data("voter-1"), l.data("voter-2")
		l.off(100 * day)
		l.settled()
		if _, err := caller.Renew(l.ctx, l.calling(datadir.OperatorDir(home))); !errors.Is(err, caller.ErrExpired) {
			t.Errorf("the operator's certificate ended 93 days ago: %v", err)
		}
		if _, err := caller.Readmit(l.ctx, l.data("worker-1"), l.calling("")); err == nil {
			t.Error("a worker's directory makes operators")
		}
		members := func(dir string) error {
			c, err := caller.Open(l.calling(dir))
			if err != nil {
				return err
			}
			defer c.Close()
			_, err = c.Cluster.ListTokens(l.ctx, &rppv1.ListTokensRequest{})
			return err
		}
		for _, data := range []string{home, away} { // one had an operator, the other gets one
			i, err := caller.Readmit(l.ctx, data, l.calling(""))
			if err != nil {
				t.Fatal(err)
			}
			if err := members(datadir.OperatorDir(data)); err != nil || i.Role != identity.Operator {
				t.Errorf("%s: %v is let in: %v", data, i, err)
			}
		}
		if count := l.audited(l.leading(), "operator.admit"); count != 2 {
			t.Errorf("the audit log has %d operators, want 2", count)
		}
		c, err := identity.OpenDir(identity.OS, filepath.Join(datadir.OperatorDir(away), "identity")).Load("test")
		if err != nil {
			t.Fatal(err)
		}
		o, err := caller.Open(l.calling(datadir.OperatorDir(home)))
		if err != nil {
			t.Fatal(err)
		}
		defer o.Close()
		if _, err := o.Cluster.Remove(l.ctx, &rppv1.RemoveRequest{Node: c.Identity().ID.String()}); err != nil {
			t.Fatal(api.FromError(err))
		}
		if _, err := caller.Readmit(l.ctx, away, l.calling("")); !fault.Is(err, fault.CodeRevoked) {
			t.Errorf("an operator who was removed: %v", err)
		}
	})
}

// A voter starts with the members of its last snapshot, which here has no other voter.
func TestRestartedVoterRenewsItsIssuerFromVotersThatItsSnapshotLacks(t *testing.T) {
	testenv.Long(t)
	synctest.Test(t, func(t *testing.T) {
		l := newLife(t, 1, 0)
		const founder = "voter-1"
		l.backup() // A backup takes a snapshot.
		for range 2 {
			l.newcomer("voter")
			l.settled()
		}
		l.jump(400 * day)
		l.settled()
		l.stop(founder)
		var signed caller.SignedIssuer
		l.asOperator("signing the leader's issuer", func(ctx context.Context, o *caller.Caller) (err error) {
			signed, err = caller.SignIssuer(ctx, o, l.root)
			return err
		})

		l.start(founder)
		poll.True(l.t, "the founder has renewed its issuer", func() bool { return l.issuer(founder).NotAfter().Equal(signed.NotAfter) })
	})
}
