package pki

import (
	"context"
	"sync"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/cluster/state/fsm"
)

// spread says how many of the voters have stored an issuer.
type spread struct{ stored, voters int }

// publishIssuer has a majority of the voters store this voter's issuer, and then records it in the log. On a
// follower the second step fails, but the leader then has the issuer and records it.
func (auth *Authority) publishIssuer(ctx context.Context) (spread, error) {
	ca := auth.Identity.Issuer()
	reached, err := auth.offerToVoters(ctx)
	if err != nil || !auth.sharesIssuer() {
		return reached, err
	}
	issuer := fsm.Issuer{
		Chain:    identity.EncodeChain(ca.IssuerChain()),
		Roots:    identity.EncodeChain(auth.Keeper.Current().Roots()),
		SignedMS: identity.SignedAt(ca.Top()).UnixMilli(),
	}
	if _, err := auth.Commit.ProposeAs(ctx, auth.Self.Name, &fsm.SetIssuer{Issuer: issuer}); err != nil {
		return reached, fault.New(fault.CodeNoQuorum, "the issuer is stored, but not recorded yet: %s", fault.Of(err).Message)
	}
	return reached, nil
}

// offerToVoters asks the other voters to fetch this voter's issuer.
func (auth *Authority) offerToVoters(ctx context.Context) (spread, error) {
	ctx, cancel := context.WithTimeout(ctx, offerTimeout)
	defer cancel()
	voters := auth.Commit.Voters()
	answers := make([]error, len(voters))
	var offering sync.WaitGroup
	for i, voter := range voters {
		if voter == auth.Self.ID {
			continue
		}
		c, ok := auth.Peers.Of(voter)
		if !ok {
			answers[i] = view.ErrNoAddress
			continue
		}
		offering.Go(func() { _, answers[i] = c.Peer.OfferIssuer(ctx, &internalv1.OfferIssuerRequest{}) })
	}
	offering.Wait()
	return spreadOf(answers)
}

// spreadOf counts the voters' answers to an offer, and requires a majority.
func spreadOf(answers []error) (spread, error) {
	s := spread{voters: len(answers)}
	for _, err := range answers {
		if err == nil {
			s.stored++
		}
	}
	if s.stored <= s.voters/2 {
		return s, fault.New(fault.CodeNoQuorum, "only %d of %d voters have stored the issuer", s.stored, s.voters)
	}
	return s, nil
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
	// The caller may have been removed, or may have joined so recently that this voter does not know it yet.
	if err := auth.Commit.CatchUp(ctx); err != nil {
		return nil, err
	}
	if !auth.View.Trust().Lists(identity.Identity{ID: caller.ID, Role: identity.Voter}) {
		return nil, fault.New(fault.CodeDenied, "node %s is not a voter", caller.ID.Short())
	}
	roots := identity.EncodeChain(auth.Keeper.Current().Roots())
	if auth.sharesIssuer() {
		return &internalv1.RenewIssuerResponse{Chain: identity.EncodeChain(ca.IssuerChain()), Roots: roots, Key: ca.Seed()}, nil
	}
	chain, err := ca.IssueIssuer(req.Csr, caller.ID)
	return &internalv1.RenewIssuerResponse{Chain: identity.EncodeChain(chain), Roots: roots}, err
}
