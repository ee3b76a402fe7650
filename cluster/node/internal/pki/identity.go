package pki

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"sync/atomic"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/membership/certs"
	"rpp-node/cluster/internal/membership/trust"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/monitor/metrics"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/internal/lifecycle"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/cluster/state/fsm"
)

// Identity holds the node's own credentials, and decides which certificates the node accepts.
type Identity struct {
	Self  *self.Self
	Tasks *lifecycle.Group
	View  *view.View

	// Open sets these fields.
	Keeper *identity.Keeper
	Trust  *identity.Verifier

	issuer  atomic.Pointer[identity.CA] // changes only within Keeper.Update
	refresh atomic.Pointer[func(context.Context) bool]

	refreshing  atomic.Pointer[refreshCall] // nil unless a refresh is running
	metStranger atomic.Bool                 // this worker has refused an unknown voter
}

// Open loads the credentials and the trust record from the identity directory, and sets the ID and the key of Self.
func (own *Identity) Open() error {
	s := own.Self
	own.View.LoadTrust()
	dir := identity.OpenDir(s.Disk, s.Dir.Identity())
	c, err := dir.Load(s.Cluster)
	if err != nil {
		return err
	}
	s.Key, s.ID = c.Key(), fsm.NodeID(c.Identity().ID)
	if s.Role == identity.Voter {
		issuer, err := dir.LoadIssuer(s.Cluster, s.Now, s.Rand)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		own.issuer.Store(issuer)
	}
	own.Keeper = identity.NewKeeper(identity.KeeperConfig{Credential: c, Now: s.Now, Rand: s.NewRand(), Log: s.Log, Save: own.save})
	own.Trust = identity.NewVerifier(identity.Trust{Cluster: s.Cluster, Roots: c.Roots(), Now: s.Now, Admit: own.admit})
	if c.Invalid(s.Now()) {
		s.Log.Info("the certificate is not valid according to this node's clock", "valid_from", c.ValidFrom(), "expires", c.Identity().NotAfter)
		if own.Issuer() != nil { // Other nodes have to ask a voter, which the keeper does later.
			if err := own.Keeper.Renew(own.Tasks.Context(), own); err != nil {
				s.Log.Warn("cannot renew the certificate", "error", err)
			}
		}
	}
	return nil
}

func (own *Identity) save(c *identity.Credential) error {
	err := identity.OpenDir(own.Self.Disk, own.Self.Dir.Identity()).SaveRenewed(c)
	if err == nil {
		own.Trust.SetRoots(c.Roots())
	}
	return err
}

// Issuer returns the intermediate CA of a voter, or nil.
func (own *Identity) Issuer() *identity.CA { return own.issuer.Load() }

// Renew issues this voter's certificate with its own issuer.
func (own *Identity) Renew(_ context.Context, csr []byte) (chain, roots []*x509.Certificate, err error) {
	ca := own.Issuer()
	if ca == nil || !ca.Valid(own.Self.Now()) {
		return nil, nil, fault.New(fault.CodeIssuer, "the issuer certificate of this voter has expired, or is not valid yet")
	}
	chain, err = ca.Issue(csr, own.Keeper.Identity().Renewal())
	return chain, []*x509.Certificate{ca.Root()}, err
}

// issuerFromDisk starts to use the issuer in the identity directory, if it differs from the current issuer.
func (own *Identity) issuerFromDisk() error { return own.Keeper.Update(own.loadIssuer) }

// loadIssuer does the work of issuerFromDisk. It must run within Keeper.Update.
func (own *Identity) loadIssuer(old *identity.Credential) (*identity.Credential, error) {
	dir := identity.OpenDir(own.Self.Disk, own.Self.Dir.Identity())
	stored, err := dir.LoadIssuer(own.Self.Cluster, own.Self.Now, own.Self.Rand)
	if errors.Is(err, fs.ErrNotExist) {
		return old, nil
	}
	if err != nil {
		return nil, err
	}
	if used := own.Issuer(); used != nil && stored.Chain()[0].Equal(used.Chain()[0]) {
		return old, nil
	}
	roots, err := dir.Roots()
	if err != nil {
		return nil, err
	}
	return own.useIssuer(old, stored, roots)
}

// issuerChain returns the chain of this voter's issuer, or nil.
func (own *Identity) issuerChain() []*x509.Certificate {
	if ca := own.Issuer(); ca != nil {
		return ca.IssuerChain()
	}
	return nil
}

// holds reports whether this voter uses the issuer with that chain.
func (own *Identity) holds(chain []*x509.Certificate) bool {
	return len(chain) > 0 && slices.EqualFunc(chain, own.issuerChain(), (*x509.Certificate).Equal)
}

// replaceIssuer switches to another issuer, unless the present issuer supersedes it.
func (own *Identity) replaceIssuer(next *identity.CA, roots []*x509.Certificate) error {
	_ = own.issuerFromDisk() // If the stored issuer is invalid, the new issuer repairs it.
	return own.Keeper.Update(func(old *identity.Credential) (*identity.Credential, error) {
		now := own.Self.Now()
		if own.holds(next.IssuerChain()) || identity.Supersedes(own.issuerChain(), next.IssuerChain(), now) {
			return old, nil
		}
		return own.useIssuer(old, next, identity.FollowRoots(old.Roots(), roots, next.Chain()))
	})
}

// pinRoots adds those roots of a trust record that succeed a pinned root.
func (own *Identity) pinRoots(r *trust.Record) error {
	if len(r.Message().Roots) == 0 {
		return nil
	}
	chain, offered, err := certs.ParseAnswer(r.Message().IssuerChain, r.Message().Roots)
	if err != nil {
		return err
	}
	return own.Keeper.Update(func(old *identity.Credential) (*identity.Credential, error) {
		if slices.ContainsFunc(old.Roots(), offered[0].Equal) {
			return old, nil
		}
		c, err := old.Pinning(identity.FollowRoots(old.Roots(), offered, chain))
		if err != nil {
			return nil, err
		}
		return c, own.save(c)
	})
}

// useIssuer switches this voter to a new issuer, and returns the credential that the new issuer gives the voter.
// It must run within Keeper.Update.
func (own *Identity) useIssuer(old *identity.Credential, ca *identity.CA, roots []*x509.Certificate) (*identity.Credential, error) {
	csr, err := identity.NewCSR(old.Key())
	if err != nil {
		return nil, err
	}
	chain, err := ca.Issue(csr, old.Identity().Renewal())
	if err != nil {
		return nil, err
	}
	c, err := identity.NewCredential(own.Self.Cluster, old.Key(), chain, roots)
	if err != nil {
		return nil, err
	}
	if err := identity.OpenDir(own.Self.Disk, own.Self.Dir.Identity()).SaveWithIssuer(c, ca); err != nil {
		return nil, err
	}
	own.issuer.Store(ca)
	own.Trust.SetRoots(roots)
	own.Self.Log.Info("issuer renewed", "expires", ca.NotAfter())
	return c, nil
}

// IssuerFindings gives early warning about the certificates that only the holder of the root key can renew.
func (own *Identity) IssuerFindings() (list []health.Finding) {
	ca := own.Issuer()
	if ca == nil {
		return nil
	}
	for _, c := range []struct {
		what, command string
		end           time.Time
	}{{"top issuer certificate", "sign", ca.Top().NotAfter}, {"root certificate", "replace", ca.Root().NotAfter}} {
		left := c.end.Sub(own.Self.Now())
		if left > rootNotice {
			continue
		}
		level := health.Healthy // only a notice, because there is enough time
		switch {
		case left <= 0:
			level = health.Unhealthy
		case left < rootUrgent:
			level = health.Degraded
		}
		list = append(list, health.Finding{Level: level, Cause: health.Certificate, Reason: fmt.Sprintf(
			"the %s expires on %s, and all certificates under it expire with it: run 'rpp-node root %s' with root.sealed", c.what, c.end.Format(time.DateOnly), c.command)})
	}
	return list
}

// SetGauges sets the gauges for the expiry times of the certificates that this node depends on.
func (own *Identity) SetGauges(m *metrics.Metrics) {
	m.SetCertificateEnd("node", own.Keeper.NotAfter())
	if ca := own.Issuer(); ca != nil {
		m.SetCertificateEnd("issuer", ca.Top().NotAfter)
		m.SetCertificateEnd("root", ca.Root().NotAfter)
	}
}
