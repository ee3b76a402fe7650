package identity

import (
	"crypto/x509"
	"slices"
	"time"

	"rpp-node/cluster/fault"
)

// Grant is what a certificate is to say beside its key.
type Grant struct {
	Role     Role
	Tenant   string        // of a validator
	Lifetime time.Duration // 0 means the role's default

	Sponsorship Sponsorship // of a voter
}

func (g Grant) lifetime() (time.Duration, error) {
	limit, lifetime := PersonLifetimeMax, PersonLifetimeDefault
	if g.Role.Node() {
		limit, lifetime = NodeLifetimeMax, NodeLifetimeMax
	}
	if g.Lifetime != 0 {
		lifetime = g.Lifetime
	}
	if lifetime <= 0 || lifetime > limit {
		return 0, fault.New(fault.CodeField, "lifetime %s: for the role %s it must be more than 0 and at most %s", lifetime, g.Role, limit)
	}
	return lifetime, nil
}

// Issue signs a certificate for the key of a CSR and returns it with the issuers between
// it and the root, leaf first. Whatever else the CSR asks for is ignored.
func (ca *CA) Issue(csr []byte, g Grant) ([]*x509.Certificate, error) {
	key, err := parseCSR(csr)
	if err != nil {
		return nil, err
	}
	if !g.Role.known() {
		return nil, fault.New(fault.CodeField, "the role %s cannot have a certificate", g.Role)
	}
	if err := checkTenantOf(g.Role, g.Tenant); err != nil {
		return nil, fault.New(fault.CodeField, "%w", err)
	}
	lifetime, err := g.lifetime()
	if err != nil {
		return nil, err
	}
	template, err := ca.template(name{ca.cluster, g.Role.String(), NodeIDOf(key), g.Tenant}, lifetime)
	if err != nil {
		return nil, err
	}
	if template.ExtraExtensions, err = g.Sponsorship.extensions(); err != nil {
		return nil, err
	}
	template.KeyUsage = x509.KeyUsageDigitalSignature
	template.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}
	if g.Role.Node() { // a person's certificate answers no calls
		template.ExtKeyUsage = append(template.ExtKeyUsage, x509.ExtKeyUsageServerAuth)
		template.DNSNames = []string{ServerName(ca.cluster)}
	}
	return ca.signed(template, key)
}

// IssueIssuer signs for the key of a CSR with which the voter owner then issues
// certificates itself. The depth is bounded: at the limit, a CA nearer to the root must do it.
func (ca *CA) IssueIssuer(csr []byte, owner NodeID) ([]*x509.Certificate, error) {
	key, err := parseCSR(csr)
	if err != nil {
		return nil, err
	}
	below := ca.chain[0].MaxPathLen - 1 - len(ca.bridges)
	if below < 0 {
		err := fault.New(fault.CodeIssuer, "this voter's issuer cannot sign another issuer: it is already %d levels below the root", MaxIssuers)
		err.Remedy = "run 'rpp-node cluster finalise' or 'rpp-node root sign', and then repeat the command"
		return nil, err
	}
	template, err := ca.template(name{cluster: ca.cluster, kind: kindIssuer, id: owner}, issuerLifetime)
	if err != nil {
		return nil, err
	}
	signsOthers(template, below)
	if len(ca.chain) > 1 {
		// Voters sign issuers unattended, and an issuer is kept for years, so it must be valid even
		// if this clock is ahead today. What a root signs keeps its date, which is Lineage.SignedMS.
		template.NotBefore = ca.chain[0].NotBefore
	}
	return ca.signed(template, key)
}

func (ca *CA) signed(template *x509.Certificate, key any) ([]*x509.Certificate, error) {
	c, err := sign(template, ca.chain[0], key, ca.key)
	if err != nil {
		return nil, err
	}
	return slices.Concat([]*x509.Certificate{c}, ca.chain[:len(ca.chain)-1], ca.bridges), nil
}
