package identity

import (
	"crypto/x509"
	"time"
)

// Lineage describes the issuers between a certificate and its root.
type Lineage struct {
	// Owners names the voter for which each issuer was signed. Only the first Depth entries are set.
	Owners [MaxIssuers]NodeID
	Depth  int
	// SignedMS is when a root signed the top issuer. No voter can choose that date.
	SignedMS int64
}

// lineageOf checks the path above a certificate: issuers of the cluster, then its root.
func lineageOf(path []*x509.Certificate, cluster string) (Lineage, error) {
	if len(path) == 0 || len(path) > MaxIssuers+1 {
		return Lineage{}, unauthenticated("the certificate has %d CAs above it, but must have 1 to %d", len(path), MaxIssuers+1)
	}
	issuers := withoutBridges(path[:len(path)-1])
	l := Lineage{Depth: len(issuers)}
	for i, c := range path {
		n, err := nameIn(c, cluster)
		if err != nil {
			return Lineage{}, err
		}
		want := kindIssuer
		if i == len(path)-1 {
			want = kindRoot
		}
		if n.kind != want {
			return Lineage{}, unauthenticated("the certificate is signed by a CA of kind %s, but must be signed by kind %s", n.kind, want)
		}
		if i < len(issuers) {
			l.Owners[i] = n.id
			l.SignedMS = SignedAt(c).UnixMilli()
		}
	}
	return l, nil
}

// withoutBridges cuts the bridges from a chain that has no root. It begins at the top, because a voter could
// sign a certificate that looks like a bridge.
func withoutBridges(chain []*x509.Certificate) []*x509.Certificate {
	for len(chain) > 0 && isBridge(chain[len(chain)-1]) {
		chain = chain[:len(chain)-1]
	}
	return chain
}

// SignedAt returns the time on the signer's clock, in whole seconds.
func SignedAt(c *x509.Certificate) time.Time { return c.NotBefore.Add(backdate) }

// IssuerChain returns an issuer's chain without the root.
func (ca *CA) IssuerChain() []*x509.Certificate { return ca.chain[:len(ca.chain)-1] }

// Top is the certificate in an issuer's chain that only the root's holder can renew.
func (ca *CA) Top() *x509.Certificate {
	return ca.chain[max(len(withoutBridges(ca.IssuerChain()))-1, 0)]
}

// Supersedes reports whether the issuer with chain a should replace the issuer with chain b, which may be empty.
// A valid issuer supersedes an invalid issuer, then the root's later signature counts, and then the shorter chain.
func Supersedes(a, b []*x509.Certificate, now time.Time) bool {
	a, b = withoutBridges(a), withoutBridges(b)
	if valid := isValid(a, now); !valid || !isValid(b, now) {
		return valid
	}
	if order := a[len(a)-1].NotBefore.Compare(b[len(b)-1].NotBefore); order != 0 {
		return order > 0
	}
	return len(a) < len(b)
}

func isValid(chain []*x509.Certificate, now time.Time) bool {
	return len(chain) > 0 && !now.Before(validFrom(chain)) && now.Before(chain[0].NotAfter)
}
