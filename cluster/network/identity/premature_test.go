package identity

import (
	"crypto/rand"
	"log/slog"
	"testing"
	"time"

	"rpp-node/cluster/fault"
)

func TestCertificateFromTheFuture(t *testing.T) {
	present := time.Now()
	now := present
	clock := func() time.Time { return now }
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	root, err := NewRoot("test", clock, rand.Reader)
	check(err)
	key, err := NewKey(rand.Reader)
	check(err)
	csr, err := NewCSR(key)
	check(err)

	founderKey, err := NewKey(rand.Reader)
	check(err)
	founderCSR, err := NewCSR(founderKey)
	check(err)
	chain, err := root.IssueIssuer(founderCSR, NodeID{2})
	check(err)
	founder, err := NewIssuer("test", founderKey, chain, root.Chain(), clock, rand.Reader)
	check(err)

	now = present.Add(48 * time.Hour)
	chain, err = founder.IssueIssuer(csr, NodeID{1})
	check(err)
	issuer, err := NewIssuer("test", key, chain, root.Chain(), clock, rand.Reader)
	check(err)
	future, err := issuer.Issue(csr, Grant{Role: Worker})
	check(err)
	held, err := NewCredential("test", key, future, root.Chain())
	check(err)

	now = present
	if !issuer.Valid(now) || !held.Invalid(now) {
		t.Errorf("the issuer is valid: %v; the certificate is invalid: %v", issuer.Valid(now), held.Invalid(now))
	}
	removed := false
	v := NewVerifier(Trust{Cluster: "test", Roots: root.Chain(), Now: clock, Admit: func(Identity) error {
		if removed {
			return fault.New(fault.CodeRevoked, "removed")
		}
		return nil
	}})
	if _, err := v.Client(future); err == nil {
		t.Error("a premature certificate is accepted for calls")
	}
	if id, err := v.Returning(future); err != nil || !id.Ended(now) {
		t.Errorf("a premature certificate must be good for renewal only: %+v, %v", id, err)
	}
	removed = true
	if _, err := v.Returning(future); err == nil {
		t.Error("a removed member may renew a premature certificate")
	}

	k := NewKeeper(KeeperConfig{Credential: held, Now: clock, Log: slog.New(slog.DiscardHandler)})
	if _, err := k.Answered(future, root.Chain()); err == nil {
		t.Error("one premature certificate replaces another")
	}
	valid, err := issuer.Issue(csr, Grant{Role: Worker})
	check(err)
	if _, err := k.Answered(valid, root.Chain()); err != nil {
		t.Errorf("a valid certificate that expires sooner is refused: %v", err)
	}
}
