package identity

import (
	"crypto/ed25519"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"slices"
	"time"
)

// Credential is what a node or a person proves itself with. It is immutable.
type Credential struct {
	key      ed25519.PrivateKey
	chain    []*x509.Certificate // leaf first, without the root
	roots    []*x509.Certificate
	identity Identity
	tls      *tls.Certificate
}

// NewCredential checks that key, chain (leaf first, the root left out) and roots belong
// together in the cluster. It may have expired: whoever uses it will be told.
func NewCredential(cluster string, key ed25519.PrivateKey, chain, roots []*x509.Certificate) (*Credential, error) {
	if len(chain) == 0 {
		return nil, unauthenticated("no certificate")
	}
	if len(roots) == 0 || len(roots) > maxRootCount {
		return nil, unauthenticated("got %d root certificates, but expected 1 to %d", len(roots), maxRootCount)
	}
	// At its last second, a certificate is as valid as it ever was: no issuer ends earlier.
	lastSecond := func() time.Time { return chain[0].NotAfter }
	id, err := NewVerifier(Trust{Cluster: cluster, Roots: roots, Now: lastSecond}).Client(chain)
	if err != nil {
		return nil, err
	}
	if NodeIDOf(key.Public().(ed25519.PublicKey)) != id.ID {
		return nil, unauthenticated("the certificate does not match the private key")
	}
	c := &Credential{key: key, chain: chain, roots: roots, identity: id}
	presented := []*x509.Certificate{c.Root()}
	if id.Role == Voter { // A stored join token may pin an earlier root.
		presented = slices.DeleteFunc(slices.Clone(roots), func(root *x509.Certificate) bool { return !LeadsTo(chain, root) })
	}
	c.tls = c.withRoots(presented...)
	return c, nil
}

// withRoots returns the certificate for a handshake, with as many of the roots as a verifier accepts.
func (c *Credential) withRoots(roots ...*x509.Certificate) *tls.Certificate {
	chain := slices.Concat(c.chain, roots)
	return &tls.Certificate{Certificate: EncodeChain(chain[:min(len(chain), maxChainCount)]), PrivateKey: c.key, Leaf: chain[0]}
}

// RootProtocol returns the ALPN entry with which a joining member asks for the root that its token pins.
func RootProtocol(digest [32]byte) string { return fmt.Sprintf("rpp-root/%x", digest) }

// certificateFor returns the certificate for a client that offers these ALPN entries.
func (c *Credential) certificateFor(protocols []string) *tls.Certificate {
	for _, root := range c.roots[1:] {
		if slices.Contains(protocols, RootProtocol(RootDigest(root))) {
			return c.withRoots(root)
		}
	}
	return c.tls
}

// Root is the newest root that signed in the chain. It goes along in handshakes for those
// who have only its digest, from a join token.
func (c *Credential) Root() *x509.Certificate { return rootOf(c.chain, c.roots) }

// Pinning returns the same credential with other roots.
func (c *Credential) Pinning(roots []*x509.Certificate) (*Credential, error) {
	return NewCredential(c.identity.Cluster, c.key, c.chain, roots)
}

// Identity is who holds it.
func (c *Credential) Identity() Identity { return c.identity }

// RenewalTime is when the last third of the certificate's lifetime begins.
func (c *Credential) RenewalTime() time.Time { return c.identity.NotAfter.Add(-c.lifetime() / 3) }

func (c *Credential) lifetime() time.Duration {
	return c.identity.NotAfter.Sub(c.chain[0].NotBefore.Add(backdate))
}

// Roots are the roots that it trusts.
func (c *Credential) Roots() []*x509.Certificate { return c.roots }

// Key is the private key; for signing, not for showing.
func (c *Credential) Key() ed25519.PrivateKey { return c.key }

// Certificate is the credential as package tls wants it.
func (c *Credential) Certificate() *tls.Certificate { return c.tls }

// Format keeps the key out of logs.
func (c *Credential) Format(f fmt.State, _ rune) { fmt.Fprintf(f, "credential of %s", c.identity) }
