package pki

import (
	"context"
	"sync"
	"sync/atomic"

	"connectrpc.com/connect"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/identity"
)

// publishIssuer has a majority of the voters store this voter's issuer, and then records it in the log. On a
// follower the second step fails, but the leader then has the issuer and records it.
func (auth *Authority) publishIssuer(ctx context.Context) error {
	ca := auth.Identity.Issuer()
	if err := auth.offerToVoters(ctx); err != nil || !auth.sharesIssuer() {
		return err
	}
	issuer := fsm.Issuer{
		Chain:    identity.EncodeChain(ca.IssuerChain()),
		Roots:    identity.EncodeChain(auth.Keeper.Current().Roots()),
		SignedMS: identity.SignedAt(ca.Top()).UnixMilli(),
	}
	if _, err := auth.Commit.ProposeAs(ctx, auth.Self.Name, &fsm.SetIssuer{Issuer: issuer}); err != nil {
		return fault.New(fault.CodeNoQuorum, "the issuer is stored, but not recorded yet: %s", fault.Of(err).Message)
	}
	return nil
}

// offerToVoters counts a voter of an earlier release as if it had the issuer. Such a voter asks within a day.
func (auth *Authority) offerToVoters(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, offerTimeout)
	defer cancel()
	voters := auth.Commit.Voters()
	var stored atomic.Int64
	var offering sync.WaitGroup
	for _, voter := range voters {
		if voter == auth.Self.ID {
			stored.Add(1)
		} else if c, ok := auth.Peers.Of(voter); ok {
			offering.Go(func() {
				_, err := c.Peer.OfferIssuer(ctx, connect.NewRequest(&internalv1.OfferIssuerRequest{}))
				if err == nil || fault.Is(err, fault.CodeVersion) {
					stored.Add(1)
				}
			})
		}
	}
	offering.Wait()
	if int(stored.Load()) <= len(voters)/2 {
		return fault.New(fault.CodeNoQuorum, "only %d of %d voters have stored the issuer", stored.Load(), len(voters))
	}
	return nil
}

// OfferIssuer implements the call of PeerService.
func (auth *Authority) OfferIssuer(ctx context.Context, caller api.Caller, _ *internalv1.OfferIssuerRequest) (*internalv1.OfferIssuerResponse, error) {
	ca, roots, err := auth.fetchIssuer(ctx, fsm.NodeID(caller.ID))
	if err != nil {
		return nil, api.FromError(err)
	}
	if !ca.Valid(auth.Self.Now()) {
		return nil, fault.New(fault.CodeIssuer, "the issuer is not valid according to the clock of %s", auth.Self.Name)
	}
	return &internalv1.OfferIssuerResponse{}, auth.Identity.replaceIssuer(ca, roots)
}

// RenewIssuer implements the call of PeerService.
func (auth *Authority) RenewIssuer(ctx context.Context, caller api.Caller, req *internalv1.RenewIssuerRequest) (*internalv1.RenewIssuerResponse, error) {
	ca := auth.Identity.Issuer()
	if ca == nil {
		return nil, fault.New(fault.CodeIssuer, "node %s cannot issue certificates", auth.Self.Name)
	}
	// The caller may have been removed, and the owner may have joined so recently that only the caller knows about it.
	if err := auth.Commit.CatchUp(ctx); err != nil {
		return nil, err
	}
	owner := caller.ID
	if len(req.Owner) > 0 {
		owner = identity.NodeID(req.Owner)
	}
	for _, id := range []identity.NodeID{caller.ID, owner} {
		if !auth.View.Trust().Lists(identity.Identity{ID: id, Role: identity.Voter}) {
			return nil, fault.New(fault.CodeDenied, "node %s is not a voter", id.Short())
		}
	}
	roots := identity.EncodeChain(auth.Keeper.Current().Roots())
	if auth.sharesIssuer() && owner == caller.ID {
		return &internalv1.RenewIssuerResponse{Chain: identity.EncodeChain(ca.IssuerChain()), Roots: roots, Key: ca.Seed()}, nil
	}
	chain, err := ca.IssueIssuer(req.Csr, owner)
	return &internalv1.RenewIssuerResponse{Chain: identity.EncodeChain(chain), Roots: roots}, err
}

// IssuerFor signs a joining voter's own issuer, as clusters do before log version 8. If this voter's certificate chain
// is too long for that, it asks the other voters to sign.
func (auth *Authority) IssuerFor(ctx context.Context, id fsm.NodeID, csr []byte) ([][]byte, error) {
	chain, err := auth.Identity.Issuer().IssueIssuer(csr, identity.NodeID(id))
	if err == nil {
		return identity.EncodeChain(chain), nil
	}
	if !fault.Is(err, fault.CodeIssuer) {
		return nil, err
	}
	for _, m := range auth.View.OtherVoters() {
		c, ok := auth.Peers.Of(m.ID)
		if m.ID == id || !ok {
			continue
		}
		ctx, cancel := context.WithTimeout(ctx, issuerPatience)
		resp, failed := c.Peer.RenewIssuer(ctx, connect.NewRequest(&internalv1.RenewIssuerRequest{Csr: csr, Owner: id[:]}))
		cancel()
		if failed == nil {
			return resp.Msg.Chain, nil
		}
	}
	return nil, err
}
