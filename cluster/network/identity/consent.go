package identity

import (
	"crypto/ed25519"
	"crypto/x509"
	"slices"
	"time"
)

// consentDomain keeps a consent from being a certificate, which the same key signs: no DER
// sequence begins like this.
const consentDomain = "rpp-consent-1\x00"

// Consent is the signature by which a root's holder agrees to what a text says.
func (c *CA) Consent(text string) []byte { return ed25519.Sign(c.key, []byte(consentDomain+text)) }

// Consents says whether one of the roots that have not ended has signed a text so.
func Consents(roots []*x509.Certificate, text string, signature []byte, now time.Time) bool {
	return slices.ContainsFunc(roots, func(root *x509.Certificate) bool {
		key, ok := root.PublicKey.(ed25519.PublicKey)
		return ok && !now.After(root.NotAfter) && ed25519.Verify(key, []byte(consentDomain+text), signature)
	})
}
