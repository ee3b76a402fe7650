package identity_test

import (
	"crypto/x509"
	"slices"
	"testing"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
)

// leafOf is a worker's chain, signed by a voter's issuer below a root.
func leafOf(t testing.TB, root *identity.CA, seed byte) []*x509.Certificate {
	t.Helper()
	key, owner := newKey(t, seed)
	chain := must(root.IssueIssuer(must(identity.NewCSR(key))(t), owner))(t)
	issuer := must(identity.NewIssuer(root.Cluster(), key, chain, root.Chain(), at(epoch), seeded(seed)))
	return must(issuer(t).Issue(newCSR(t, seed+1), identity.Grant{Role: identity.Worker}))(t)
}

// Whoever pins a root believes in what its successors sign, and the other way round.
func TestRootSucceeds(t *testing.T) {
	first := newRoot(t, "alpha", 1)
	second := must(first.Succeed())(t)
	third := must(second.Succeed())(t)
	fourth := must(third.Succeed())(t)
	for i, c := range []struct {
		name  string
		chain []*x509.Certificate
		pins  *identity.CA
		good  bool
	}{
		{"its own", leafOf(t, second, 10), second, true},
		{"the successor's", leafOf(t, second, 20), first, true},
		{"the third's", leafOf(t, third, 30), first, true},
		{"the fourth's, by the second", leafOf(t, fourth, 40), second, true},
		{"the fourth's, by the first", leafOf(t, fourth, 50), first, false}, // two bridges are kept
		{"the first's, by its successor alone", leafOf(t, first, 60), second, false},
		{"a stranger's", leafOf(t, must(newRoot(t, "alpha", 9).Succeed())(t), 70), first, false},
	} {
		_, err := identity.NewVerifier(trust(c.pins.Root())).Client(c.chain)
		if (err == nil) != c.good {
			t.Errorf("%d %s: %v", i, c.name, err)
		}
	}
	if _, err := subIssuer(t, first, 5, at(epoch)).Succeed(); !fault.Is(err, fault.CodeIssuer) {
		t.Errorf("an issuer was succeeded: %v", err)
	}
}

// A sealed root brings along what makes the holders of former roots believe it.
func TestSealedSuccessor(t *testing.T) {
	first := newRoot(t, "alpha", 1)
	sealed := must(must(must(first.Succeed())(t).Succeed())(t).Seal([]byte("correct horse battery")))(t)
	s := must(identity.ParseSealedRoot(sealed))(t)
	root := must(s.Open([]byte("correct horse battery"), at(epoch), seeded(3)))(t)
	if !root.Root().Equal(s.Certificate()) {
		t.Error("another root came out")
	}
	if _, err := identity.NewVerifier(trust(first.Root())).Client(leafOf(t, root, 10)); err != nil {
		t.Error(err)
	}
}

func TestFollowRoots(t *testing.T) {
	first := newRoot(t, "alpha", 1)
	second := must(first.Succeed())(t)
	third := must(second.Succeed())(t)
	stranger := must(newRoot(t, "alpha", 9).Succeed())(t)
	list := func(cas ...*identity.CA) (roots []*x509.Certificate) {
		for _, ca := range cas {
			roots = append(roots, ca.Root())
		}
		return roots
	}
	for _, c := range []struct {
		name          string
		pins, offered []*x509.Certificate
		chain         []*x509.Certificate
		want          []*x509.Certificate
	}{
		{"a successor", list(first), list(second, first), leafOf(t, second, 10), list(second, first)},
		{"two at once", list(first), list(third, second, first), leafOf(t, third, 20), list(third, second, first)},
		{"no bridge", list(first), list(second), leafOf(t, first, 30), list(first)},
		{"a stranger", list(first), list(stranger), leafOf(t, stranger, 40), list(first)},
		{"nothing", list(first), nil, nil, list(first)},
	} {
		got := identity.FollowRoots(c.pins, c.offered, c.chain)
		if !slices.EqualFunc(got, c.want, (*x509.Certificate).Equal) {
			t.Errorf("%s: %d roots", c.name, len(got))
		}
	}
}

// A voter cannot make a root of its issuer, which would outlive its removal.
func TestIssuerIsNoSuccessor(t *testing.T) {
	root := newRoot(t, "alpha", 1)
	key, owner := newKey(t, 10)
	chain := must(root.IssueIssuer(must(identity.NewCSR(key))(t), owner))(t)
	own := must(x509.ParseCertificate(must(x509.CreateCertificate(nil, chain[0], chain[0], key.Public(), key))(t)))(t)
	if got := identity.FollowRoots(root.Chain(), []*x509.Certificate{own}, chain); !slices.Equal(got, root.Chain()) {
		t.Errorf("%d roots are pinned, first %s", len(got), got[0].Subject)
	}
}
