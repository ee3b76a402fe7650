package identity

import (
	"bytes"
	"crypto/x509"
	"errors"
	"sync/atomic"
	"time"
)

// Trust is whom a Verifier believes.
type Trust struct {
	Cluster string
	// Roots are pinned. If there are none, the root is taken from the chain, and must
	// have the digest RootDigest: a node that joins has nothing but its token.
	Roots      []*x509.Certificate
	RootDigest [32]byte

	Now func() time.Time

	// Admit returns an error if the holder of a valid certificate has no access. Every handshake calls it,
	// concurrently. If it is nil, every holder has access.
	Admit func(Identity) error
}

// Verifier decides whether a chain of certificates makes an identity of the cluster.
// Safe for concurrent use.
type Verifier struct {
	trust Trust
	roots atomic.Pointer[x509.CertPool] // nil: pinned by digest
}

// NewVerifier verifies by trust.
func NewVerifier(t Trust) *Verifier {
	v := &Verifier{trust: t}
	if len(t.Roots) > 0 {
		v.SetRoots(t.Roots)
	}
	return v
}

// SetRoots replaces the pinned roots: see FollowRoots.
func (v *Verifier) SetRoots(roots []*x509.Certificate) {
	pool := x509.NewCertPool()
	for _, c := range roots {
		pool.AddCert(c)
	}
	v.roots.Store(pool)
}

// Client verifies who calls: the chain has the leaf first.
func (v *Verifier) Client(chain []*x509.Certificate) (Identity, error) {
	return v.verify(chain, x509.ExtKeyUsageClientAuth, v.trust.Now())
}

// Server verifies who answers: a node, never a person.
func (v *Verifier) Server(chain []*x509.Certificate) (Identity, error) {
	return v.verify(chain, x509.ExtKeyUsageServerAuth, v.trust.Now())
}

// Returning verifies who calls with a certificate that may have ended: of a node however
// long ago, of a person up to ReturnMax ago. Such a caller may have its certificate renewed
// and nothing else, which is for who asks here to see to: Identity.Ended tells. Everything
// that was true in the certificate's last second must have been, and a holder that was
// removed since is refused. A premature certificate is treated in the same way.
func (v *Verifier) Returning(chain []*x509.Certificate) (Identity, error) {
	now := v.trust.Now()
	if len(chain) == 0 || !now.After(chain[0].NotAfter) {
		id, err := v.Client(chain)
		if err != nil && now.Before(validFrom(chain)) {
			return v.premature(chain)
		}
		return id, err
	}
	id, err := v.verify(chain, x509.ExtKeyUsageClientAuth, chain[0].NotAfter)
	if err != nil {
		return Identity{}, err
	}
	if err := id.CheckRenewalPeriod(now); err != nil {
		return Identity{}, err
	}
	return id, nil
}

func (v *Verifier) verify(chain []*x509.Certificate, usage x509.ExtKeyUsage, at time.Time) (Identity, error) {
	if len(chain) == 0 {
		return Identity{}, unauthenticated("no certificate")
	}
	if len(chain) > maxChainCount {
		return Identity{}, unauthenticated("the chain has %d certificates, but the limit is %d", len(chain), maxChainCount)
	}
	id, err := FromCertificate(chain[0], v.trust.Cluster)
	if err != nil {
		return Identity{}, err
	}
	roots := v.roots.Load()
	if roots == nil {
		if roots = v.pinned(chain); roots == nil {
			return Identity{}, unauthenticated("the certificate chain does not contain the root that the token names")
		}
	}
	between := x509.NewCertPool()
	for _, c := range chain[1:] {
		if len(c.Raw) > maxCertificateBytes {
			return Identity{}, unauthenticated("certificate longer than %d bytes", maxCertificateBytes)
		}
		between.AddCert(c)
	}
	paths, err := chain[0].Verify(x509.VerifyOptions{
		Roots:         roots,
		Intermediates: between,
		CurrentTime:   at,
		KeyUsages:     []x509.ExtKeyUsage{usage},
	})
	if err != nil {
		return Identity{}, v.explain(id, err)
	}
	for _, path := range paths { // A replaced root gives several paths through the same issuers.
		if id.Issuers, err = lineageOf(path[1:], v.trust.Cluster); err == nil {
			break
		}
	}
	if err == nil && v.trust.Admit != nil {
		err = v.trust.Admit(id)
	}
	if err != nil {
		return Identity{}, err
	}
	return id, nil
}

// pinned finds the root of the token in the chain that the server presented.
func (v *Verifier) pinned(chain []*x509.Certificate) *x509.CertPool {
	for _, c := range chain[1:] {
		if RootDigest(c) == v.trust.RootDigest && bytes.Equal(c.RawIssuer, c.RawSubject) && c.IsCA {
			pool := x509.NewCertPool()
			pool.AddCert(c)
			return pool
		}
	}
	return nil
}

func (v *Verifier) explain(id Identity, err error) error {
	var invalid x509.CertificateInvalidError
	if errors.As(err, &invalid) && invalid.Reason == x509.Expired {
		return unauthenticated("certificate of %s %s: %s; check both clocks", id.Role, id.ID.Short(), invalid.Detail)
	}
	return unauthenticated("certificate of %s %s: %w", id.Role, id.ID.Short(), err)
}
