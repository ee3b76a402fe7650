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

// WithPredecessors returns this root's certificate, followed by a certificate for each of the keys that belongs to
// a root that it has replaced. A recovered voter pins them all, so that it accepts the members that have not renewed
// since a replacement. Old backups have only the keys of those roots, so this root signs new certificates for them.
func (ca *CA) WithPredecessors(keys [][ed25519.PublicKeySize]byte) ([]*x509.Certificate, error) {
	roots := []*x509.Certificate{ca.Root()}
	for _, bridge := range ca.bridges {
		at := slices.IndexFunc(keys, func(k [ed25519.PublicKeySize]byte) bool {
			return ed25519.Verify(k[:], bridge.RawTBSCertificate, bridge.Signature)
		})
		if at < 0 {
			continue
		}
		key := ed25519.PublicKey(keys[at][:])
		template, err := ca.template(name{cluster: ca.cluster, kind: kindRoot, id: NodeIDOf(key)}, rootLifetime)
		if err != nil {
			return nil, err
		}
		template.NotAfter = bridge.NotAfter // A bridge expires with the root that signed it.
		template.NotBefore = bridge.NotAfter.Add(-rootLifetime - backdate)
		template.SubjectKeyId = bridge.AuthorityKeyId
		signsOthers(template, MaxIssuers)
		former, err := sign(template, ca.Root(), key, ca.key)
		if err != nil {
			return nil, err
		}
		roots = append(roots, former)
	}
	return roots, nil
}
