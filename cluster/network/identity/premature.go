package identity

import (
	"crypto/x509"
	"time"
)

// A certificate that was issued by a clock that was ahead is premature once the clock is right:
// it is not valid yet. It is treated like an expired one. Its holder may renew it, and nothing else.

// validFrom is when the last certificate of a chain becomes valid.
func validFrom(chain []*x509.Certificate) (from time.Time) {
	for _, c := range chain {
		if c.NotBefore.After(from) {
			from = c.NotBefore
		}
	}
	return from
}

// ValidFrom is when the certificate and all of its issuers are valid.
func (c *Credential) ValidFrom() time.Time { return validFrom(c.chain) }

// Premature reports whether the certificate, or one of its issuers, is not valid yet.
func (c *Credential) Premature(now time.Time) bool { return now.Before(c.ValidFrom()) }

// Invalid reports whether the certificate is expired or premature.
func (c *Credential) Invalid(now time.Time) bool { return c.identity.Ended(now) || c.Premature(now) }

// Valid reports whether the certificates that the CA issues now are valid now.
func (ca *CA) Valid(now time.Time) bool { return isValid(ca.chain, now) }

// premature verifies a chain as of the time when it becomes valid.
func (v *Verifier) premature(chain []*x509.Certificate) (Identity, error) {
	id, err := v.verify(chain, x509.ExtKeyUsageClientAuth, validFrom(chain))
	id.Premature = err == nil
	return id, err
}
