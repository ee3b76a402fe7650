package certs

import (
	"crypto/ed25519"
	"crypto/x509"
	"fmt"
	"io"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/identity"
)

// ConsentText is what the root signs of a request. Its number alone could come again after a
// recovery.
func ConsentText(control *rppv1.GetControlResponse, id uint64) (string, error) {
	for _, r := range control.Requests {
		if r.Id == id {
			return fmt.Sprintf("%d %d %s %s", r.Id, r.UntilMs, r.By, r.Act), nil
		}
	}
	return "", fsm.NoRequest(id)
}

// KeyOfRequest is the key that a certificate is asked for. The CSR's signature is checked when it
// is signed.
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
		return nil, nil, fault.New(fault.CodeField, "csr: a key of type %T, want Ed25519", csr.PublicKey)
	}
	return key, fsm.SPKI(key), nil
}

func PublicKey(k ed25519.PrivateKey) ed25519.PublicKey { return k.Public().(ed25519.PublicKey) }

// CredentialOf is the credential that a cluster has answered with to whoever pins some roots.
func CredentialOf(cluster string, key ed25519.PrivateKey, answer interface {
	GetChain() [][]byte
	GetRoots() [][]byte
}, pinned []*x509.Certificate, now time.Time) (*identity.Credential, error) {
	chain, roots, err := ParseAnswer(answer.GetChain(), answer.GetRoots())
	if err != nil {
		return nil, err
	}
	return identity.NewCredential(cluster, key, chain, identity.FollowRoots(pinned, roots, chain, now))
}

// ParseAnswer reads a chain and the roots of whoever signed it. What they are worth is still to
// be checked.
func ParseAnswer(chain, roots [][]byte) (c, r []*x509.Certificate, err error) {
	if c, err = identity.ParseChain(chain); err == nil && len(roots) > 0 {
		r, err = identity.ParseChain(roots)
	}
	return c, r, err
}

// SignedIssuer makes an issuer of what a root has signed, which must be a pinned one or its
// successor, and says which roots to pin with it.
func SignedIssuer(cluster string, key ed25519.PrivateKey, chain, pinned, offered []*x509.Certificate, now func() time.Time, random io.Reader) (*identity.CA, []*x509.Certificate, error) {
	if !PublicKey(key).Equal(chain[0].PublicKey) {
		return nil, nil, fault.New(fault.CodeIssuer, "the certificate is for another voter's issuer: another may lead since it was asked for")
	}
	roots := identity.FollowRoots(pinned, offered, chain, now())
	ca, err := identity.NewIssuer(cluster, key, chain, roots, now, random)
	if err != nil {
		return nil, nil, fault.New(fault.CodeWrongCluster, "the root that has signed is not this cluster's, nor the successor of that: %w", err)
	}
	return ca, roots, nil
}
