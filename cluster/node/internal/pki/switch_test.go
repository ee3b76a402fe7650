package pki

import (
	"context"
	"crypto/rand"
	"crypto/x509"
	"io/fs"
	"log/slog"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/internal/membership/certs"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/cluster/state/fsm"
)

// hookedDisk calls a function once, before the next write of a file.
type hookedDisk struct {
	identity.FS
	hooks sync.Map // by file name
}

func (d *hookedDisk) beforeWrite(file string, hook func() error) { d.hooks.Store(file, hook) }

func (d *hookedDisk) WriteAtomic(path string, data []byte, perm fs.FileMode) error {
	if hook, ok := d.hooks.LoadAndDelete(filepath.Base(path)); ok {
		if err := hook.(func() error)(); err != nil {
			return err
		}
	}
	return d.FS.WriteAtomic(path, data, perm)
}

// renewerFunc is a Renewer.
type renewerFunc func(context.Context, []byte) (chain, roots []*x509.Certificate, err error)

func (f renewerFunc) Renew(ctx context.Context, csr []byte) (chain, roots []*x509.Certificate, err error) {
	return f(ctx, csr)
}

// voter is the identity of a running voter whose certificate is due, and whose root has a successor.
type voter struct {
	*Identity
	t             *testing.T
	disk          *hookedDisk
	dir           *identity.Dir
	root, newRoot *identity.CA
}

func (v *voter) check(err error) {
	v.t.Helper()
	if err != nil {
		v.t.Fatal(err)
	}
}

func newVoter(t *testing.T) *voter {
	at := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	v := &voter{t: t, disk: &hookedDisk{FS: identity.OS}}
	s := &self.Self{Disk: v.disk, Now: func() time.Time { return at }, Rand: rand.Reader, Log: slog.New(slog.DiscardHandler)}
	s.Config.Node.Data = t.TempDir()
	membership := datadir.Membership{Cluster: "test", Name: "voter", Role: "voter", ChainID: 1, SecurityFloor: 100}
	v.check(membership.Write(s.Disk, s.Config.Node.Data))
	v.check(s.Load())
	v.Identity = &Identity{Self: s, View: view.New(s, nil)}
	v.dir = identity.OpenDir(v.disk, s.Dir.Identity())
	v.root = must(identity.NewRoot("test", s.Now, s.Rand))
	v.store(v.issuerUnder(v.root), v.root.Chain())
	v.check(v.Open())
	at = at.Add(20 * time.Hour)
	v.newRoot = must(v.root.Succeed())
	return v
}

// issuerUnder has a root sign the voter's issuer.
func (v *voter) issuerUnder(root *identity.CA) *identity.CA {
	s := v.Self
	key := must(identity.NewKey(s.Rand))
	owner := identity.NodeIDOf(certs.PublicKey(must(v.dir.Key(s.Rand))))
	chain := must(root.IssueIssuer(must(identity.NewCSR(key)), owner))
	return must(identity.NewIssuer("test", key, chain, root.Chain(), s.Now, s.Rand))
}

// store writes an issuer into the identity directory, as another process does.
func (v *voter) store(ca *identity.CA, roots []*x509.Certificate) {
	key := must(v.dir.Key(v.Self.Rand))
	chain := must(ca.Issue(must(identity.NewCSR(key)), identity.Grant{Role: identity.Voter}))
	v.check(v.dir.SaveWithIssuer(must(identity.NewCredential("test", key, chain, roots)), ca))
}

func (v *voter) bothRoots() []*x509.Certificate {
	return []*x509.Certificate{v.newRoot.Root(), v.root.Root()}
}

// replaceRoot sends the voter an issuer under the new root, as 'root replace' does.
func (v *voter) replaceRoot() error {
	auth := &Authority{Self: v.Self, Keeper: v.Keeper, Identity: v.Identity, Machine: fsm.NewMachine("test", v.check)}
	request := must(auth.RequestIssuer(v.t.Context(), api.Caller{}, nil))
	return auth.installIssuer(must(v.newRoot.IssueIssuer(request.Csr, identity.NodeID(request.Owner))), v.newRoot.Chain())
}

// wantRoot checks that the voter's issuer and certificate are under a root, both now and after a restart.
func (v *voter) wantRoot(root *identity.CA) {
	v.t.Helper()
	restarted := &Identity{Self: v.Self, View: v.View}
	if err := restarted.Open(); err != nil {
		v.t.Fatalf("the voter cannot restart: %v", err)
	}
	for when, own := range map[string]*Identity{"now": v.Identity, "after a restart": restarted} {
		if !own.Issuer().Root().Equal(root.Root()) {
			v.t.Errorf("%s, the issuer is under another root", when)
		}
		if c := own.Keeper.Current(); !c.Root().Equal(root.Root()) || !slices.ContainsFunc(c.Roots(), v.root.Root().Equal) {
			v.t.Errorf("%s, the certificate is under another root, or the first root is no longer pinned", when)
		}
	}
}

func TestRenewalDuringRootReplacementKeepsTheNewRoot(t *testing.T) {
	v := newVoter(t)
	issued, renewed := make(chan struct{}), make(chan error, 1)
	v.disk.beforeWrite("ca.crt", func() error {
		go func() {
			renewed <- v.Keeper.Renew(t.Context(), renewerFunc(func(ctx context.Context, csr []byte) (chain, roots []*x509.Certificate, err error) {
				defer close(issued)
				return v.Renew(ctx, csr)
			}))
		}()
		<-issued
		return nil
	})
	v.check(v.replaceRoot())
	if err := <-renewed; err != nil {
		t.Errorf("the renewal: %v", err)
	}
	v.wantRoot(v.newRoot)
}

func TestRenewalKeepsTheRootThatAnotherProcessHasStored(t *testing.T) {
	v := newVoter(t)
	v.store(v.issuerUnder(v.newRoot), v.bothRoots())
	v.check(v.Keeper.Renew(t.Context(), v))
	v.check(v.issuerFromDisk())
	v.wantRoot(v.newRoot)
}

func TestOfferThatTheRootHasOvertakenIsDropped(t *testing.T) {
	for name, sign := range map[string]func(*voter){
		"by a call":          func(v *voter) { v.check(v.replaceRoot()) },
		"by another process": func(v *voter) { v.store(v.issuerUnder(v.newRoot), v.bothRoots()) },
	} {
		t.Run(name, func(t *testing.T) {
			v := newVoter(t)
			offered := v.Issuer()
			sign(v)
			v.check(v.replaceIssuer(offered, v.root.Chain()))
			v.wantRoot(v.newRoot)
		})
	}
}

func TestIssuerIsNotStoredWithoutItsRoot(t *testing.T) {
	v := newVoter(t)
	v.disk.beforeWrite("ca.crt", func() error { return syscall.ENOSPC })
	if err := v.replaceRoot(); err == nil {
		t.Error("the root was replaced on a full disk")
	}
	v.wantRoot(v.root)
	if stored := must(v.dir.LoadIssuer("test", v.Self.Now, v.Self.Rand)); !stored.Chain()[0].Equal(v.Issuer().Chain()[0]) {
		t.Error("the new issuer is stored")
	}
}

func TestInterruptedChangeOfTheKeyLeavesAWorkingIssuer(t *testing.T) {
	for _, file := range []string{"intermediate.old", "intermediate.key", "intermediate.crt"} {
		v := newVoter(t)
		for range 2 {
			v.disk.beforeWrite(file, func() error { return syscall.ENOSPC })
			if v.dir.SaveIssuer(v.issuerUnder(v.root)) == nil {
				t.Fatalf("%s was not written", file)
			}
			if stored, err := v.dir.LoadIssuer("test", v.Self.Now, v.Self.Rand); err != nil || !v.holds(stored.IssuerChain()) {
				t.Fatalf("after a failed write of %s, the former issuer is lost: %v", file, err)
			}
		}
	}
}
