package identity_test

import (
	"crypto/x509"
	"testing"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
)

// Who comes back after a certificate's end is let in to renew it: a node always, a person for
// a month.
func TestReturning(t *testing.T) {
	root := newRoot(t, "alpha", 1)
	day := 24 * time.Hour
	for _, c := range []struct {
		role  identity.Role
		after time.Duration // of the certificate's end
		good  bool
	}{
		{identity.Worker, -time.Second, true},
		{identity.Worker, 700 * day, true},
		{identity.Voter, 5000 * day, true},
		{identity.Operator, 0, true},
		{identity.Operator, 30 * day, true},
		{identity.Operator, 30*day + time.Second, false},
		{identity.Auditor, 365 * day, false},
	} {
		chain := must(subIssuer(t, root, 2, at(epoch)).Issue(newCSR(t, 3), identity.Grant{Role: c.role}))(t)
		cfg := trust(root.Root())
		cfg.Now = at(chain[0].NotAfter.Add(c.after))
		v := identity.NewVerifier(cfg)
		id, err := v.Returning(chain)
		if (err == nil) != c.good {
			t.Errorf("%s %v after the end: %v", c.role, c.after, err)
		}
		if ended := c.after > 0; c.good && id.Ended(cfg.Now()) != ended {
			t.Errorf("%s %v after the end: Ended is %v", c.role, c.after, !ended)
		}
		if _, err := v.Client(chain); c.after > 0 && err == nil {
			t.Errorf("%s %v after the end: taken as if it had not ended", c.role, c.after)
		}
		cfg.Admit = func(identity.Identity) error { return fault.New(fault.CodeRevoked, "removed") }
		if _, err := identity.NewVerifier(cfg).Returning(chain); err == nil {
			t.Errorf("%s %v after the end: removed, and taken", c.role, c.after)
		}
	}
}

func TestTokenPinsTheRoot(t *testing.T) {
	root, other := newRoot(t, "alpha", 1), newRoot(t, "alpha", 2)
	voter := subIssuer(t, root, 3, at(epoch))
	chain := must(voter.Issue(newCSR(t, 4), identity.Grant{Role: identity.Voter}))(t)
	pinned := func(ca *identity.CA) *identity.Verifier {
		return identity.NewVerifier(identity.Trust{Cluster: "alpha", RootDigest: identity.RootDigest(ca.Root()), Now: at(epoch)})
	}
	withRoot := append(chain[:len(chain):len(chain)], root.Root())
	must(pinned(root).Server(withRoot))(t)
	for name, c := range map[string]struct {
		v     *identity.Verifier
		chain []*x509.Certificate
	}{
		"another root pinned":      {pinned(other), withRoot},
		"no root in the chain":     {pinned(root), chain},
		"nothing pinned":           {identity.NewVerifier(identity.Trust{Cluster: "alpha", Now: at(epoch)}), withRoot},
		"the pinned one unrelated": {pinned(other), append(chain[:len(chain):len(chain)], other.Root())},
	} {
		if _, err := c.v.Server(c.chain); !fault.Is(err, fault.CodeUnauthenticated) {
			t.Errorf("%s: %v, want %s", name, err, fault.CodeUnauthenticated)
		}
	}
}

func TestVerifierLimits(t *testing.T) {
	root := newRoot(t, "alpha", 1)
	v := identity.NewVerifier(trust(root.Root()))
	leaf := must(root.Issue(newCSR(t, 2), identity.Grant{Role: identity.Worker}))(t)[0]
	long := []*x509.Certificate{leaf}
	for range 6 {
		long = append(long, root.Root())
	}
	for name, chain := range map[string][]*x509.Certificate{"none": nil, "too many": long} {
		if _, err := v.Client(chain); !fault.Is(err, fault.CodeUnauthenticated) {
			t.Errorf("%s: %v", name, err)
		}
	}
	if _, err := identity.ParseChain(make([][]byte, 7)); err == nil {
		t.Error("ParseChain took 7 certificates")
	}
	if _, err := identity.ParseChain([][]byte{make([]byte, 3<<10)}); err == nil {
		t.Error("ParseChain took 3 KiB for a certificate")
	}
	if got := must(identity.ParseChain(identity.EncodeChain([]*x509.Certificate{leaf})))(t); !got[0].Equal(leaf) {
		t.Error("a chain changed over the wire")
	}
}

func TestClockSkew(t *testing.T) {
	root := newRoot(t, "alpha", 1)
	chain := must(root.Issue(newCSR(t, 2), identity.Grant{Role: identity.Worker}))(t)
	for offset, ok := range map[time.Duration]bool{
		-5 * time.Minute:             true,
		-5*time.Minute - time.Second: false,
		24 * time.Hour:               true,
		24*time.Hour + time.Second:   false,
	} {
		cfg := trust(root.Root())
		cfg.Now = at(epoch.Add(offset))
		if _, err := identity.NewVerifier(cfg).Client(chain); (err == nil) != ok {
			t.Errorf("%s off: %v", offset, err)
		}
	}
}
