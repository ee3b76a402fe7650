package pki

import (
	"context"
	"crypto/ed25519"
	"crypto/x509"
	"slices"
	"time"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/membership/certs"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/state/fsm"
)

// RootKeys returns the keys of this node's root certificates, the newest first.
func (auth *Authority) RootKeys() []fsm.RootKey {
	return identity.RootKeys(auth.Keeper.Current().Roots())
}

// RecordRoots puts the keys of this node's root certificates into the state, for a backup. If that
// fails, for example before the cluster is finalised, the backup is made without them.
func (auth *Authority) RecordRoots(ctx context.Context) {
	roots := auth.RootKeys()
	var recorded bool
	if auth.Machine.View(func(s *fsm.State) { recorded = slices.Equal(s.Roots(), roots) }); !recorded {
		auth.Commit.Try(ctx, &fsm.RecordRoots{Roots: roots})
	}
}

// RequestIssuer returns a signing request for the next issuer, for the holder of the root key to sign. The
// root key is never sent to a node. The issuer gets a new key, because former voters may have the present key.
func (auth *Authority) RequestIssuer(context.Context, api.Caller, *rppv1.RequestIssuerRequest) (*rppv1.RequestIssuerResponse, error) {
	if ca := auth.Identity.Issuer(); ca != nil { // The new date must be later, and dates have whole seconds.
		age := auth.Self.Now().Sub(identity.SignedAt(ca.Top()))
		time.Sleep(time.Second - max(age, 0))
	}
	key, err := auth.nextIssuerKey()
	if err != nil {
		return nil, err
	}
	csr, err := identity.NewCSR(key)
	return &rppv1.RequestIssuerResponse{Node: auth.Self.Name, Owner: auth.Self.ID[:], Csr: csr}, err
}

// nextIssuerKey returns the same new key until this voter's issuer changes, also after a restart.
func (auth *Authority) nextIssuerKey() (ed25519.PrivateKey, error) {
	h := blake3.NewDeriveKey("rpp-node issuer key 1")
	h.Write(auth.Self.Key.Seed())
	for _, c := range auth.Identity.issuerChain() {
		h.Write(c.Raw)
	}
	return identity.NewKey(h.Digest())
}

// TakeIssuer installs an issuer certificate that the root has signed. The answer says how many voters have it.
func (auth *Authority) TakeIssuer(ctx context.Context, caller api.Caller, req *rppv1.TakeIssuerRequest) (*rppv1.TakeIssuerResponse, error) {
	chain, roots, err := certs.ParseAnswer(req.Chain, [][]byte{req.Root})
	if err != nil {
		return nil, err
	}
	if held := auth.Identity.Issuer(); held == nil || !held.Top().Equal(chain[0]) { // An earlier attempt may have installed it.
		if err := auth.installIssuer(chain, roots); err != nil {
			return nil, err
		}
		auth.Recorder.Record(caller, "issuer.take", auth.Self.Name, "until", chain[0].NotAfter.UTC().Format(time.RFC3339))
	}
	reached, err := auth.publishIssuer(ctx)
	if err != nil {
		return nil, err
	}
	return &rppv1.TakeIssuerResponse{
		Node: auth.Self.Name, NotAfterMs: chain[0].NotAfter.UnixMilli(), Voters: uint32(reached.voters), StoredBy: uint32(reached.stored),
	}, nil
}

func (auth *Authority) installIssuer(chain, offered []*x509.Certificate) error {
	return auth.Keeper.Update(func(old *identity.Credential) (*identity.Credential, error) {
		key, err := auth.nextIssuerKey()
		if err != nil {
			return nil, err
		}
		ca, roots, err := certs.SignedIssuer(auth.Self.Cluster, key, chain, old.Roots(), offered, auth.Self.Now, auth.Self.Rand)
		if err != nil {
			return nil, err
		}
		if err := certs.CheckNewestRoot(ca, roots, auth.Self.Now()); err != nil {
			return nil, err
		}
		if !identity.Supersedes(chain, auth.Identity.issuerChain(), auth.Self.Now()) {
			err := fault.New(fault.CodeIssuer, "the certificate is dated %s, so it is not valid now, or not newer than the present issuer",
				identity.SignedAt(chain[0]).Format(time.RFC3339))
			err.Remedy = "check the clock of the machine that signs, and sign again"
			return nil, err
		}
		if err := auth.checkTokens(chain, old.Roots()); err != nil {
			return nil, err
		}
		return auth.Identity.useIssuer(old, ca, roots)
	})
}

// checkTokens refuses a chain that would invalidate a join token. A token pins the root that was newest at its creation,
// and a chain leads only to its own root and to two predecessors.
func (auth *Authority) checkTokens(chain, roots []*x509.Certificate) error {
	roots = slices.DeleteFunc(slices.Clone(roots), func(root *x509.Certificate) bool { return !identity.LeadsTo(auth.Identity.issuerChain(), root) })
	var tokens []fsm.Token
	auth.Machine.View(func(s *fsm.State) { tokens = s.Tokens() })
	now := auth.Self.Now()
	for _, k := range tokens {
		at := slices.IndexFunc(roots, func(root *x509.Certificate) bool { return identity.SignedAt(root).UnixMilli() <= k.CreatedMS })
		usable := at >= 0 && !k.Spent && now.UnixMilli() < k.ExpiresMS && now.Before(roots[at].NotAfter)
		if usable && !identity.LeadsTo(chain, roots[at]) {
			err := fault.New(fault.CodeIssuer, "token %s pins a root that the new certificate does not lead to", k.ID)
			err.Remedy = "create a new token for its users, revoke this token, and sign again"
			return err
		}
	}
	return nil
}
