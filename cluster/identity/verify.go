package identity

import (
	"bytes"
	"crypto/x509"
	"errors"
	"sync/atomic"
	"time"

	"rpp-node/cluster/fault"
)

// Trust is whom a Verifier believes.
type Trust struct {
	Cluster string
	// Roots are pinned. If there are none, the root is taken from the chain, and must
	// have the digest RootDigest: a node that joins has nothing but its token.
	Roots      []*x509.Certificate
	RootDigest [32]byte

	Now func() time.Time

	// Revoked says that a certificate's holder was removed; nil means nobody was. It is
	// asked on every handshake, by many goroutines.
	Revoked func(NodeID) bool

	// Member says that the cluster knows the holder of a certificate, in its role and
	// tenant. It is asked when a voter that was removed stands above the certificate: whoever
	// has that voter's issuer could have made it, for anybody but those who have joined. Nil
	// means that nobody is known.
	Member func(Identity) bool

	// Lost says that an issuer, which a root signed at that time, belongs to a voter that was
	// lost before a recovery. Such a voter counts as removed. Nil means that none was lost.
	Lost func(owner NodeID, signed time.Time) bool

	// Worker says that a worker is a member now. Pool workers are removed without a
	// revocation, so the certificate of any other worker is refused. Nil accepts every worker.
	Worker func(NodeID) bool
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
	if v.trust.Revoked != nil && v.trust.Revoked(id.ID) {
		return Identity{}, fault.New(fault.CodeRevoked, "%s %s was removed from the cluster", id.Role, id.ID.Short())
	}
	if id.Role == Worker && v.trust.Worker != nil && !v.trust.Worker(id.ID) {
		return Identity{}, fault.New(fault.CodeRetired, "worker %s is not a member of the cluster, as far as this node knows", id.ID.Short())
	}
	// One path whose issuers all count is enough.
	for _, path := range paths {
		if err = v.issuers(id, path[1:]); err == nil {
			return id, nil
		}
	}
	return Identity{}, err
}

// issuers checks the path above the leaf: issuers of the cluster, then its root.
func (v *Verifier) issuers(id Identity, path []*x509.Certificate) error {
	for i, c := range path {
		n, err := nameIn(c, v.trust.Cluster)
		if err != nil {
			return err
		}
		want := kindIssuer
		if i == len(path)-1 {
			want = kindRoot
		}
		if n.kind != want {
			return unauthenticated("the certificate is signed by a CA of kind %s, but must be signed by kind %s", n.kind, want)
		}
		if want == kindIssuer && v.removed(n.id, c, path[i+1]) && (v.trust.Member == nil || !v.trust.Member(id)) {
			return fault.New(fault.CodeRevoked, "%s %s is not a member, and its certificate was issued under removed voter %s", id.Role, id.ID.Short(), n.id.Short())
		}
	}
	return nil
}

// removed reports whether the owner of an issuer was removed or lost. Only a root's signature has
// a date that the owner cannot choose.
func (v *Verifier) removed(owner NodeID, issuer, parent *x509.Certificate) bool {
	if v.trust.Revoked != nil && v.trust.Revoked(owner) {
		return true
	}
	// A root has the same kind of subject as a bridge.
	return v.trust.Lost != nil && !isBridge(issuer) && isBridge(parent) && v.trust.Lost(owner, issuer.NotBefore.Add(backdate))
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
