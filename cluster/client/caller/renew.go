package caller

import (
	"context"
	"errors"
	"fmt"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/jitter"
	"rpp-node/cluster/internal/base/stretch"
	"rpp-node/cluster/internal/membership/certs"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
)

// Readmit puts a valid operator certificate into a voter's data directory, whatever happened to the previous
// operator. The voter's own certificate authorises the request. o.Dir is not used.
func Readmit(ctx context.Context, data string, o Options) (identity.Identity, error) {
	m, voter, err := asVoter(data, o)
	if err != nil {
		return identity.Identity{}, err
	}
	addresses := o.Addresses
	if len(addresses) == 0 {
		addresses = m.Voters
	}
	http := transport.NewDialer(transport.DialerConfig{
		Base: o.Dial, Credentials: fixed{voter}, Now: o.Now,
		Verifier: identity.NewVerifier(identity.Trust{Cluster: m.Cluster, Roots: voter.Roots(), Now: o.Now}),
	}).HTTPClient(transport.WantRole(identity.Voter))
	defer http.CloseIdleConnections()
	client := api.NewClient(api.ClientConfig{HTTP: http, Addresses: addresses, Rand: jitter.New(o.Rand), Retrying: o.Retrying, StallLimit: o.StallLimit})

	home := datadir.OperatorDir(data)
	dir := identity.OpenDir(o.Disk, datadir.Dir(home).Identity())
	key, err := dir.Key(o.Rand)
	if err != nil {
		return identity.Identity{}, err
	}
	csr, err := identity.NewCSR(key)
	if err != nil {
		return identity.Identity{}, err
	}
	resp, err := client.Peer.AdmitOperator(ctx, &internalv1.AdmitOperatorRequest{Csr: csr})
	if fault.Is(err, fault.CodeRevoked) {
		return identity.Identity{}, fmt.Errorf("the operator in %[1]s was permanently removed from the cluster: to create a new operator, move %[1]s away and renew again: %[2]w", home, err)
	}
	if err != nil {
		return identity.Identity{}, err
	}
	c, err := certs.CredentialOf(m.Cluster, key, resp, voter.Roots())
	if err != nil {
		return identity.Identity{}, err
	}
	if err := dir.Save(c); err != nil {
		return identity.Identity{}, err
	}
	if _, err := datadir.ReadMembership(o.Disk, home); errors.Is(err, datadir.ErrNotMember) {
		own := datadir.Membership{
			Cluster: m.Cluster, Name: "operator", Role: identity.Operator.String(), ChainID: m.ChainID, SecurityFloor: m.SecurityFloor, Voters: addresses,
		}
		return c.Identity(), own.Write(o.Disk, home)
	}
	return c.Identity(), nil
}

// asVoter returns the membership and the credential of the voter in a data directory. If the certificate has
// expired while the node was down, the voter's issuer signs a temporary certificate for this call.
func asVoter(data string, o Options) (*datadir.Membership, *identity.Credential, error) {
	m, err := datadir.ReadMembership(o.Disk, data)
	if err != nil {
		return nil, nil, err
	}
	if m.Role != identity.Voter.String() {
		return nil, nil, fmt.Errorf("%s has the role %s, but only a voter's data directory can restore an operator", data, m.Role)
	}
	dir := identity.OpenDir(o.Disk, datadir.Dir(data).Identity())
	c, err := dir.Load(m.Cluster)
	if err != nil || !c.Invalid(o.Now()) {
		return m, c, err
	}
	issuer, err := dir.LoadIssuer(m.Cluster, o.Now, o.Rand)
	if err != nil {
		return nil, nil, err
	}
	csr, err := identity.NewCSR(c.Key())
	if err != nil {
		return nil, nil, err
	}
	chain, err := issuer.Issue(csr, c.Identity().Renewal())
	if err != nil {
		return nil, nil, err
	}
	c, err = identity.NewCredential(m.Cluster, c.Key(), chain, c.Roots())
	return m, c, err
}

// OpenRenewed is like Open, but first renews a certificate that has expired.
func OpenRenewed(ctx context.Context, o Options) (*Caller, error) { return openRenewed(ctx, o, false) }

// OpenForService is like OpenRenewed, but waits only two seconds for a cluster that is down. The first call then renews
// the certificate. The stored certificate of a read-only identity has usually expired, and must not prevent a start.
func OpenForService(ctx context.Context, o Options) (*Caller, error) {
	limit := api.StallLimit{After: stretch.Timeout(checkTimeout)}
	return openRenewed(api.WithStallLimit(ctx, limit), o, true)
}

func openRenewed(ctx context.Context, o Options, allowsOutage bool) (*Caller, error) {
	c, expired := Open(o)
	if !errors.Is(expired, ErrExpired) {
		return c, expired
	}
	c, err := open(o, true)
	if err != nil {
		return nil, err
	}
	renewed, err := c.renewal.renew(ctx, false)
	switch {
	case err == nil:
		c.Identity, c.Roots = renewed.Identity(), identity.RootKeys(renewed.Roots())
	case !allowsOutage || fault.Of(err).Kind != fault.Unavailable:
		c.Close()
		return nil, fmt.Errorf("%w: %w", expired, err)
	}
	c.renewal.start()
	return c, nil
}

// Renew replaces the certificate in a user's directory by a certificate that expires later. A certificate can be
// renewed until identity.ReturnMax after its expiry.
func Renew(ctx context.Context, o Options) (identity.Identity, error) {
	to, err := open(o, true)
	if err != nil {
		return identity.Identity{}, err
	}
	defer to.Close()
	c, err := to.renewal.renew(ctx, true)
	if err != nil {
		return identity.Identity{}, err
	}
	return c.Identity(), nil
}
