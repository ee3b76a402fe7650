package pki

import (
	"context"
	"slices"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/internal/certs"
)

// RecordRoots puts the keys of this node's root certificates into the state, for a backup. If that
// fails, for example before the cluster is finalised, the backup is made without them.
func (auth *Authority) RecordRoots(ctx context.Context) {
	roots := identity.RootKeys(auth.Keeper.Current().Roots())
	var recorded bool
	if auth.Machine.View(func(s *fsm.State) { recorded = slices.Equal(s.Roots(), roots) }); !recorded {
		auth.Commit.Try(ctx, &fsm.RecordRoots{Roots: roots})
	}
}

// RequestIssuer returns a signing request for this voter's issuer, for the holder of the root key to sign. The
// root key is never sent to a node.
func (auth *Authority) RequestIssuer(context.Context, api.Caller, *rppv1.RequestIssuerRequest) (*rppv1.RequestIssuerResponse, error) {
	key, err := identity.OpenDir(auth.Self.Disk, auth.Self.Dir.Identity()).IssuerKey(auth.Self.Rand)
	if err != nil {
		return nil, err
	}
	csr, err := identity.NewCSR(key)
	return &rppv1.RequestIssuerResponse{Node: auth.Self.Name, Owner: auth.Self.ID[:], Csr: csr}, err
}

// TakeIssuer installs an issuer certificate that the root has signed. It is now the best issuer, so the other
// voters renew their issuers from it.
func (auth *Authority) TakeIssuer(_ context.Context, caller api.Caller, req *rppv1.TakeIssuerRequest) (*rppv1.TakeIssuerResponse, error) {
	chain, roots, err := certs.ParseAnswer(req.Chain, [][]byte{req.Root})
	if err != nil {
		return nil, err
	}
	key, err := identity.OpenDir(auth.Self.Disk, auth.Self.Dir.Identity()).IssuerKey(auth.Self.Rand)
	if err != nil {
		return nil, err
	}
	var ca *identity.CA
	err = auth.Keeper.Update(func(old *identity.Credential) (*identity.Credential, error) {
		ca, roots, err = certs.SignedIssuer(auth.Self.Cluster, key, chain, old.Roots(), roots, auth.Self.Now, auth.Self.Rand)
		if err != nil {
			return nil, err
		}
		return auth.Identity.useIssuer(old, ca, roots)
	})
	if err != nil {
		return nil, err
	}
	auth.Recorder.Record(caller, "issuer.take", auth.Self.Name, "until", ca.NotAfter().UTC().Format(time.RFC3339))
	return &rppv1.TakeIssuerResponse{Node: auth.Self.Name, NotAfterMs: ca.NotAfter().UnixMilli()}, nil
}
