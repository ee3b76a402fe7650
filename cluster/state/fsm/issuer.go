package fsm

import (
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
)

// IssuerVersion is the log version (the version of the Raft commands) from which all voters use one issuer.
const IssuerVersion = 8

const (
	maxCertificates     = 4
	maxCertificateBytes = 2 << 10
)

// Issuer holds the public part of the cluster's intermediate certificate authority, with which the voters sign the
// members' certificates. Certificates are in DER, and are never modified.
type Issuer struct {
	Chain    [][]byte // the issuer's certificate first, without the root
	Roots    [][]byte // all roots that the cluster trusts, newest first
	SignedMS int64    // when a root signed the chain
}

func (i *Issuer) serialize(w *wire.Coder) {
	certificate := func(der *[]byte) { w.Bytes(der, maxCertificateBytes, "certificate") }
	wire.List(w, &i.Chain, maxCertificates, "issuer chain", certificate)
	wire.List(w, &i.Roots, maxCertificates, "roots", certificate)
	w.Millis(&i.SignedMS, "signed")
}

// Issuer returns the cluster's issuer. It is zero until a leader has recorded an issuer.
func (s *State) Issuer() Issuer { return s.issuer }

// SetIssuer records the cluster's issuer and roots. The leader proposes it when a majority of the voters has stored
// the issuer's key.
type SetIssuer struct {
	Header
	Issuer
}

func (*SetIssuer) kind() kind { return kindSetIssuer }

func (c *SetIssuer) apply(t *transition) *fault.Error {
	if len(c.Chain) == 0 || len(c.Roots) == 0 {
		return fault.New(fault.CodeField, "issuer chain, roots: must not be empty")
	}
	t.issuer = c.Issuer
	t.result.TrustChanged = true
	return nil
}
