package identity

import (
	"crypto/ed25519"
	"crypto/x509"
	"slices"
)

// RootKeys returns the public keys of root certificates.
func RootKeys(roots []*x509.Certificate) (keys [][ed25519.PublicKeySize]byte) {
	for _, root := range roots {
		if key, ok := root.PublicKey.(ed25519.PublicKey); ok {
			keys = append(keys, [ed25519.PublicKeySize]byte(key))
		}
	}
	return keys
}

// Continues reports whether this root has one of the keys, or has replaced a root that has.
func (ca *CA) Continues(keys [][ed25519.PublicKeySize]byte) bool {
	return slices.ContainsFunc(keys, func(k [ed25519.PublicKeySize]byte) bool {
		key := ed25519.PublicKey(k[:])
		return key.Equal(ca.Root().PublicKey) ||
			slices.ContainsFunc(ca.bridges, func(b *x509.Certificate) bool { return ed25519.Verify(key, b.RawTBSCertificate, b.Signature) })
	})
}
