package identity_test

import (
	"crypto/rand"
	"crypto/x509"
	"testing"
	"time"

	"rpp-node/cluster/network/identity"
)

func TestSupersedes(t *testing.T) {
	now := epoch
	clock := func() time.Time { return now }
	root := must(identity.NewRoot("alpha", clock, rand.Reader))(t)
	issuerAt := func(parent *identity.CA, after time.Duration) *identity.CA {
		now = epoch.Add(after)
		return subIssuer(t, parent, 2, clock)
	}
	const year = 365 * 24 * time.Hour
	first := issuerAt(root, 0)
	later := issuerAt(root, year)
	// The chains are in the order of preference.
	chains := [][]*x509.Certificate{
		issuerAt(must(root.Succeed())(t), year+time.Second).IssuerChain(),
		later.IssuerChain(),
		issuerAt(later, year+time.Hour).IssuerChain(),
		first.IssuerChain(),
		issuerAt(first, year+time.Hour).IssuerChain(),
		issuerAt(root, 3*year).IssuerChain(), // not valid yet
	}
	for i, a := range chains {
		for j, b := range chains {
			if got := identity.Supersedes(a, b, epoch.Add(year+time.Hour)); got != (i < j) {
				t.Errorf("chain %d supersedes chain %d: %t", i, j, got)
			}
		}
	}
	if !identity.Supersedes(first.IssuerChain(), nil, epoch) || identity.Supersedes(first.IssuerChain(), nil, epoch.Add(3*year)) {
		t.Error("exactly the valid issuers must supersede a missing issuer")
	}
}
