package pki

import (
	"crypto/rand"
	"strings"
	"testing"
	"time"

	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/view"
)

// Health reports the root and the top issuer a year before they expire. The health level gets worse only when
// little time is left.
func TestEndsAreToldAYearAhead(t *testing.T) {
	const day = 24 * time.Hour
	at := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	now := func() time.Time { return at }
	root, err := identity.NewRoot("test", now, rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	rootEnd := root.Root().NotAfter
	at = rootEnd.Add(-1125 * day) // so that the issuer, which lasts two years, expires 395 days before the root
	key, err := identity.NewKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	csr, err := identity.NewCSR(key)
	if err != nil {
		t.Fatal(err)
	}
	chain, err := root.IssueIssuer(csr, identity.NodeID{1})
	if err != nil {
		t.Fatal(err)
	}
	issuer, err := identity.NewCA("test", key, append(chain, root.Root()), now, rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	issuerEnd := issuer.NotAfter()

	n := &Identity{Self: &self.Self{Now: now}, View: view.New(nil, nil)}
	if f := n.IssuerFindings(); len(f) != 0 {
		t.Errorf("a worker, which has no issuer: %v", f)
	}
	n.issuer.Store(issuer)
	const sign, replace = "rpp-node root sign", "rpp-node root replace"
	for _, c := range []struct {
		at    time.Time
		told  []string // the commands, in order
		level health.Level
	}{
		{issuerEnd.Add(-366 * day), nil, health.Healthy},
		{issuerEnd.Add(-364 * day), []string{sign}, health.Healthy},
		{issuerEnd.Add(-61 * day), []string{sign}, health.Healthy},
		{issuerEnd.Add(-59 * day), []string{sign}, health.Degraded},
		{issuerEnd.Add(time.Minute), []string{sign}, health.Unhealthy},
		{rootEnd.Add(-364 * day), []string{sign, replace}, health.Unhealthy},
	} {
		at = c.at
		found := n.IssuerFindings()
		level := health.Healthy
		for i, f := range found {
			level = max(level, f.Level)
			if i >= len(c.told) || !strings.Contains(f.Reason, c.told[i]) {
				t.Errorf("%s: told %q", at.Format(time.DateOnly), f.Reason)
			}
		}
		if len(found) != len(c.told) || level != c.level {
			t.Errorf("%s: %d findings, %v, want %d, %v", at.Format(time.DateOnly), len(found), level, len(c.told), c.level)
		}
	}
}
