package pki

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"sync/atomic"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/health"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/internal/lifecycle"
	"rpp-node/cluster/metrics"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/view"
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

	refreshing atomic.Pointer[refreshCall] // nil unless a refresh is running
}

// Open loads the credentials from the identity directory, and sets the ID and the key of Self.
func (own *Identity) Open() error {
	s := own.Self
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
	own.Trust = identity.NewVerifier(identity.Trust{
		Cluster: s.Cluster, Roots: c.Roots(), Now: s.Now,
		Revoked: own.View.Revoked, Lost: own.View.LostIssuer, Member: own.isMember, Worker: own.isWorker,
	})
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
	chain, err = ca.Issue(csr, identity.Grant{Role: own.Self.Role})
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

// replaceIssuer switches from the issuer held to a better issuer. It fails if the root has signed another issuer in
// the meantime, because that issuer may be better still.
func (own *Identity) replaceIssuer(held, better *identity.CA, roots []*x509.Certificate) error {
	_ = own.issuerFromDisk() // If the stored issuer is invalid, the new issuer repairs it.
	return own.Keeper.Update(func(old *identity.Credential) (*identity.Credential, error) {
		if own.Issuer() != held {
			return nil, fault.New(fault.CodeIssuer, "the issuer certificate has changed while the other voters were asked")
		}
		return own.useIssuer(old, better, identity.FollowRoots(old.Roots(), roots, better.Chain(), own.Self.Now()))
	})
}

// useIssuer switches this voter to a new issuer, and returns the credential that the new issuer gives the voter.
// It must run within Keeper.Update.
func (own *Identity) useIssuer(old *identity.Credential, ca *identity.CA, roots []*x509.Certificate) (*identity.Credential, error) {
	csr, err := identity.NewCSR(old.Key())
	if err != nil {
		return nil, err
	}
	chain, err := ca.Issue(csr, identity.Grant{Role: identity.Voter})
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
	own.Self.Log.Info("issuer renewed", "expires", ca.NotAfter(), "issuers_above", ca.Depth()-1)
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
	if ca.Under(own.View.Revoked) {
		list = append(list, health.Finding{Level: health.Healthy, Cause: health.Certificate, Reason: "the certificate chain of this voter's issuer includes a removed voter: run 'rpp-node root sign' with root.sealed"})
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
