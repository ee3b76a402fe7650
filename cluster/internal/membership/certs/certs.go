package certs

import (
	"crypto/ed25519"
	"crypto/x509"
	"fmt"
	"io"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/state/fsm"
)

// ConsentText returns the text that the root signs to approve a request. The text has more than the request's
// number, because a number can be reused after a recovery.
func ConsentText(control *rppv1.GetControlResponse, id uint64) (string, error) {
	for _, r := range control.Requests {
		if r.Id == id {
			return fmt.Sprintf("%d %d %s %s", r.Id, r.UntilMs, r.By, r.Act), nil
		}
	}
	return "", fsm.NoRequestError(id)
}

// KeyOfRequest checks the signature of a certificate signing request (CSR). It returns the Ed25519 public key,
// both raw and as a SubjectPublicKeyInfo.
func KeyOfRequest(der []byte) (ed25519.PublicKey, []byte, error) {
	csr, err := x509.ParseCertificateRequest(der)
	if err == nil {
		err = csr.CheckSignature()
	}
	if err != nil {
		return nil, nil, fault.New(fault.CodeField, "csr: %w", err)
	}
	key, ok := csr.PublicKey.(ed25519.PublicKey)
	if !ok {
		return nil, nil, fault.New(fault.CodeField, "csr: the key has type %T, but must be Ed25519", csr.PublicKey)
	}
	return key, fsm.SPKI(key), nil
}

// PublicKey returns the public key of a private key.
func PublicKey(k ed25519.PrivateKey) ed25519.PublicKey { return k.Public().(ed25519.PublicKey) }

// CredentialOf builds a credential from the cluster's answer. It trusts the pinned roots and their successors.
func CredentialOf(cluster string, key ed25519.PrivateKey, answer interface {
	GetChain() [][]byte
	GetRoots() [][]byte
}, pinned []*x509.Certificate) (*identity.Credential, error) {
	chain, roots, err := ParseAnswer(answer.GetChain(), answer.GetRoots())
	if err != nil {
		return nil, err
	}
	return identity.NewCredential(cluster, key, chain, identity.FollowRoots(pinned, roots, chain))
}

// ParseAnswer parses a certificate chain and the signer's roots. It does not verify them.
func ParseAnswer(chain, roots [][]byte) (c, r []*x509.Certificate, err error) {
	if c, err = identity.ParseChain(chain); err == nil && len(roots) > 0 {
		r, err = identity.ParseChain(roots)
	}
	return c, r, err
}

// IssuerKey returns the key of an issuer in a voter's answer: the shared key if the answer has its seed, and
// otherwise the key that the caller asked to have signed.
func IssuerKey(seed []byte, requested ed25519.PrivateKey) ed25519.PrivateKey {
	if len(seed) != ed25519.SeedSize {
		return requested
	}
	return ed25519.NewKeyFromSeed(seed)
}

// SignedIssuer builds an issuer from a chain that a root has signed, and returns the roots to pin with it. That
// root must be a pinned root or its successor.
func SignedIssuer(cluster string, key ed25519.PrivateKey, chain, pinned, offered []*x509.Certificate, now func() time.Time, random io.Reader) (*identity.CA, []*x509.Certificate, error) {
	if !PublicKey(key).Equal(chain[0].PublicKey) {
		return nil, nil, fault.New(fault.CodeIssuer, "the certificate is for another voter's issuer: the leader may have changed since the certificate was requested")
	}
	roots := identity.FollowRoots(pinned, offered, chain)
	ca, err := identity.NewIssuer(cluster, key, chain, roots, now, random)
	if err != nil {
		return nil, nil, fault.New(fault.CodeWrongCluster, "the certificate is signed by neither this cluster's root CA nor its successor: %w", err)
	}
	return ca, roots, nil
}

// CheckNewestRoot refuses an issuer whose root has been replaced, because it would undo the replacement.
func CheckNewestRoot(issuer *identity.CA, roots []*x509.Certificate, now time.Time) error {
	if newest := roots[0]; issuer.Root().Equal(newest) || now.Before(newest.NotBefore) {
		return nil
	}
	err := fault.New(fault.CodeIssuer, "this root was replaced on %s", identity.SignedAt(roots[0]).Format(time.DateOnly))
	err.Remedy = "sign with the file that 'rpp-node root replace' wrote; if that file is lost, replace this root again"
	return err
}
