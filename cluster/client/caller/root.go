package caller

import (
	"context"
	"crypto/x509"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/membership/certs"
	"rpp-node/cluster/network/identity"
)

// RootConsent signs an approval request with the root key. The key does not leave this process.
func RootConsent(ctx context.Context, to *Caller, root *identity.CA, id uint64) ([]byte, error) {
	control, err := to.Control.GetControl(ctx, &rppv1.GetControlRequest{})
	if err != nil {
		return nil, err
	}
	text, err := certs.ConsentText(control, id)
	if err != nil {
		return nil, err
	}
	return root.Consent(text), nil
}

// SignedIssuer names the voter whose issuer the root has signed, and the time when the issuer expires.
type SignedIssuer struct {
	Node     string
	NotAfter time.Time
	// StoredBy of the Voters have stored the issuer. Both are 0 if the numbers are unknown.
	StoredBy, Voters int
}

// signTries limits the attempts to sign an issuer when the leader changes in between.
const signTries = 3

// SignIssuer signs the current leader's issuer with the root key. The key does not leave this process.
func SignIssuer(ctx context.Context, to *Caller, root *identity.CA) (SignedIssuer, error) {
	if root.Cluster() != to.Membership.Cluster {
		return SignedIssuer{}, fault.New(fault.CodeWrongCluster, "the root CA belongs to cluster %s, but this is cluster %s", root.Cluster(), to.Membership.Cluster)
	}
	var err error
	for range signTries {
		var asked *rppv1.RequestIssuerResponse
		if asked, err = to.Cluster.RequestIssuer(ctx, &rppv1.RequestIssuerRequest{}); err != nil {
			return SignedIssuer{}, api.FromError(err)
		}
		if len(asked.Owner) != len(identity.NodeID{}) {
			return SignedIssuer{}, fault.New(fault.CodeField, "owner: invalid length of %d bytes", len(asked.Owner))
		}
		var chain []*x509.Certificate
		if chain, err = root.IssueIssuer(asked.Csr, identity.NodeID(asked.Owner)); err != nil {
			return SignedIssuer{}, err
		}
		var taken *rppv1.TakeIssuerResponse
		taken, err = to.Cluster.TakeIssuer(ctx, &rppv1.TakeIssuerRequest{Chain: identity.EncodeChain(chain), Root: root.Root().Raw})
		if err == nil {
			m := taken
			return SignedIssuer{Node: m.Node, NotAfter: time.UnixMilli(m.NotAfterMs).UTC(), StoredBy: int(m.StoredBy), Voters: int(m.Voters)}, nil
		}
		if !fault.Is(api.FromError(err), fault.CodeIssuer) {
			break
		}
	}
	return SignedIssuer{}, api.FromError(err)
}
