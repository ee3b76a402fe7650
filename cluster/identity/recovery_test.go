package identity_test

import (
	"crypto/ed25519"
	"crypto/rand"
	"testing"
	"time"

	"rpp-node/cluster/identity"
)

func TestRootContinuesOnlyItsOwnCluster(t *testing.T) {
	made := func(ca *identity.CA, err error) *identity.CA {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return ca
	}
	root := made(identity.NewRoot("prod", time.Now, rand.Reader))
	successor := made(root.Succeed())
	namesake := made(identity.NewRoot("prod", time.Now, rand.Reader))
	recorded := identity.RootKeys(root.Chain())
	for ca, want := range map[*identity.CA]bool{root: true, successor: true, made(successor.Succeed()): true, namesake: false, made(namesake.Succeed()): false} {
		if got := ca.Continues(recorded); got != want {
			t.Errorf("root %s continues the recorded root: %v, want %v", ca.Root().Subject.CommonName, got, want)
		}
	}
}

// Below the issuer of a lost voter only members count, however recent the certificates are.
func TestLostIssuerCountsAsRemoved(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	recovered := time.Now().Truncate(time.Second)
	now := recovered.Add(-time.Hour)
	clock := func() time.Time { return now }
	root, err := identity.NewRoot("prod", clock, rand.Reader)
	check(err)
	request := func() (ed25519.PrivateKey, []byte) {
		key, err := identity.NewKey(rand.Reader)
		check(err)
		csr, err := identity.NewCSR(key)
		check(err)
		return key, csr
	}
	issuerBelow := func(parent *identity.CA, owner byte) *identity.CA {
		key, csr := request()
		chain, err := parent.IssueIssuer(csr, identity.NodeID{owner})
		check(err)
		ca, err := identity.NewIssuer("prod", key, chain, root.Chain(), clock, rand.Reader)
		check(err)
		return ca
	}
	lost := issuerBelow(root, 1)
	now = recovered.Add(time.Hour)
	for name, c := range map[string]struct {
		issuer           *identity.CA
		member, accepted bool
	}{
		"a stranger below the lost voter":          {lost, false, false},
		"a stranger below a new issuer of it":      {issuerBelow(lost, 2), false, false},
		"a member below the lost voter":            {lost, true, true},
		"anyone below an issuer signed afterwards": {issuerBelow(root, 3), false, true},
	} {
		_, csr := request()
		chain, err := c.issuer.Issue(csr, identity.Grant{Role: identity.Operator})
		check(err)
		_, err = identity.NewVerifier(identity.Trust{
			Cluster: "prod", Roots: root.Chain(), Now: clock,
			Member: func(identity.Identity) bool { return c.member },
			Lost:   func(_ identity.NodeID, signed time.Time) bool { return !signed.After(recovered) },
		}).Client(chain)
		if (err == nil) != c.accepted {
			t.Errorf("%s: %v", name, err)
		}
	}
}
