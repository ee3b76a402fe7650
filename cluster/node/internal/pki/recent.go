package pki

import (
	"crypto/x509"
	"maps"
	"sync"
	"time"

	"rpp-node/cluster/network/identity"
)

// recentCertificates keeps the certificates that this voter has just issued to users. Every process of a read-only
// identity asks for a renewal, because none of them can store the result. They all get the same certificate, which needs
// no further audit record.
type recentCertificates struct {
	mu    sync.Mutex                   // is held while a certificate is issued, so that concurrent requests share it
	byURI map[string]recentCertificate // has at most one entry for each user
}

type recentCertificate struct {
	issuer   *identity.CA
	chain    []*x509.Certificate
	issuedAt time.Time
}

func (c recentCertificate) isRecent(now time.Time) bool {
	age := now.Sub(c.issuedAt)
	return age >= 0 && age < c.chain[0].NotAfter.Sub(c.issuedAt)/reuseDivisor
}

// improves reports whether the certificate is better than the holder's. A holder that has stored it gets a new one.
func (c recentCertificate) improves(holder identity.Identity) bool {
	return holder.Premature || c.chain[0].NotAfter.After(holder.NotAfter)
}

// reuseOrIssue returns the holder's recent certificate from this issuer. If there is none, it returns the result of issue.
func (r *recentCertificates) reuseOrIssue(holder identity.Identity, issuer *identity.CA, now func() time.Time,
	issue func() ([]*x509.Certificate, error),
) (chain []*x509.Certificate, isNew bool, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	at := now()
	if c := r.byURI[holder.URI()]; c.issuer == issuer && c.isRecent(at) && c.improves(holder) {
		return c.chain, false, nil
	}
	if chain, err = issue(); err != nil {
		return nil, false, err
	}
	if r.byURI == nil {
		r.byURI = map[string]recentCertificate{}
	}
	maps.DeleteFunc(r.byURI, func(_ string, c recentCertificate) bool { return !c.isRecent(at) })
	r.byURI[holder.URI()] = recentCertificate{issuer, chain, at}
	return chain, true, nil
}
