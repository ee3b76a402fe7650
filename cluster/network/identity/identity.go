package identity

import (
	"crypto/ed25519"
	"crypto/x509"
	"time"

	"rpp-node/cluster/fault"
)

// Identity is who stands behind a certificate. The zero value is nobody: Anonymous.
type Identity struct {
	Cluster  string
	ID       NodeID
	Role     Role
	Tenant   string // of validators only
	Serial   string // hexadecimal, for logs and the audit
	NotAfter time.Time
	// Premature says that the certificate was not valid yet when it was verified.
	Premature bool
	// Issuers is set if the certificate was verified.
	Issuers Lineage
	// Sponsorship is empty, except for a voter that a leader of 0.6.0 or later has admitted.
	Sponsorship Sponsorship
}

// Renewal returns the grant for the holder's next certificate.
func (i Identity) Renewal() Grant {
	return Grant{Role: i.Role, Tenant: i.Tenant, Sponsorship: i.Sponsorship}
}

// URI is the name in the certificate.
func (i Identity) URI() string {
	return name{i.Cluster, i.Role.String(), i.ID, i.Tenant}.String()
}

// Ended says that the certificate has, or is premature: its holder may have it renewed, and nothing else.
func (i Identity) Ended(now time.Time) bool {
	return i.Role != Anonymous && (i.Premature || now.After(i.NotAfter))
}

// CheckRenewalPeriod returns an error if a user's certificate expired more than ReturnMax ago.
// The certificate of a node can be renewed for as long as the node is a member.
func (i Identity) CheckRenewalPeriod(now time.Time) error {
	if i.Role == Anonymous || i.Role.Node() || now.Sub(i.NotAfter) <= ReturnMax {
		return nil
	}
	return unauthenticated("the certificate of %s %s expired at %s, and the renewal period of %d days has passed",
		i.Role, i.ID.Short(), i.NotAfter.Format(time.RFC3339), ReturnMax/(24*time.Hour))
}

func (i Identity) String() string {
	if i.Role == Anonymous {
		return i.Role.String()
	}
	return i.URI()
}

// FromCertificate reads the identity in a leaf certificate of the cluster. It does not
// ask who signed it: see Verifier.
func FromCertificate(c *x509.Certificate, cluster string) (Identity, error) {
	n, err := nameIn(c, cluster)
	if err != nil {
		return Identity{}, err
	}
	role, err := ParseRole(n.kind)
	if err != nil {
		return Identity{}, unauthenticated("a CA certificate (%s) cannot be used as an identity", n.kind)
	}
	key, ok := c.PublicKey.(ed25519.PublicKey)
	if !ok {
		return Identity{}, unauthenticated("the key type is %s, but must be Ed25519", c.PublicKeyAlgorithm)
	}
	if NodeIDOf(key) != n.id {
		return Identity{}, unauthenticated("the ID %s in the certificate does not match its public key", n.id.Short())
	}
	return Identity{
		Cluster: cluster, ID: n.id, Role: role, Tenant: n.tenant, Serial: c.SerialNumber.Text(16), NotAfter: c.NotAfter,
		Sponsorship: sponsorshipIn(c),
	}, nil
}

// nameIn finds the one name of a certificate. The cluster comes first: whoever dialled
// into another cluster wants to hear that, and not what else differs there.
func nameIn(c *x509.Certificate, cluster string) (name, error) {
	if len(c.Raw) > maxCertificateBytes {
		return name{}, unauthenticated("certificate longer than %d bytes", maxCertificateBytes)
	}
	if len(c.URIs) != 1 {
		return name{}, unauthenticated("the certificate has %d URI names, but must have one", len(c.URIs))
	}
	n, err := parseName(c.URIs[0].String())
	if err != nil {
		return name{}, unauthenticated("%w", err)
	}
	if n.cluster != cluster {
		return name{}, fault.New(fault.CodeWrongCluster, "the certificate belongs to cluster %s, but this is cluster %s", n.cluster, cluster)
	}
	return n, nil
}

func unauthenticated(format string, args ...any) error {
	return fault.New(fault.CodeUnauthenticated, format, args...)
}
